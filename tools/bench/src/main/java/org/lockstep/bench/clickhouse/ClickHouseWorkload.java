package org.lockstep.bench.clickhouse;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.compat.servers.ClickHouseProcess;

/** Statements that make ClickHouse use ZooKeeper. Their results are the same on every server. */
@NullMarked
public enum ClickHouseWorkload {
    KEEPER_MAP("KeeperMap") {
        @Override
        List<String> statements(String name, int size) {
            return List.of(
                    "CREATE TABLE d.%s (k UInt64, v String) ENGINE = KeeperMap('/%1$s') PRIMARY KEY k".formatted(name),
                    "INSERT INTO d.%s SELECT number, toString(number) FROM numbers(%s)".formatted(name, 200 * size),
                    "SELECT v FROM d.%s WHERE k IN (1, 2, 999999999) ORDER BY k".formatted(name),
                    "ALTER TABLE d.%s UPDATE v = 'odd' WHERE k %% 2 = 1".formatted(name),
                    "ALTER TABLE d.%s DELETE WHERE k %% 3 = 0".formatted(name),
                    "SELECT count(), sum(k), countIf(v = 'odd') FROM d.%s".formatted(name),
                    "DROP TABLE d.%s SYNC".formatted(name));
        }
    },
    SERIAL_ID("generateSerialID") {
        @Override
        List<String> statements(String name, int size) {
            List<String> statements = new ArrayList<>();
            for (int i = 0; i < 10 * size; i++) {
                statements.add("SELECT generateSerialID('%s_%s')".formatted(name, i % size));
            }
            return statements;
        }
    },
    REPLICATED_TABLES("replicated tables") {
        @Override
        List<String> statements(String name, int size) {
            List<String> statements = new ArrayList<>();
            for (int i = 0; i < size; i++) {
                String engine = "ReplicatedMergeTree('/t/%s_%s', 'r1')".formatted(name, i);
                statements.add("CREATE TABLE d.%s_%s (k UInt64) ENGINE = %s ORDER BY k".formatted(name, i, engine));
            }
            statements.add("SELECT table, total_replicas, log_max_index, zookeeper_exception"
                    + " FROM system.replicas ORDER BY table");
            for (int i = 0; i < size; i++) {
                statements.add("DROP TABLE d.%s_%s SYNC".formatted(name, i));
            }
            return statements;
        }
    };

    /** Must have run before any workload. */
    public static final String SETUP = "CREATE DATABASE d ENGINE = Atomic";

    final String title;

    ClickHouseWorkload(String title) {
        this.title = title;
    }

    abstract List<String> statements(String name, int size);

    /**
     * Returns the results of the statements that have one.
     *
     * @param name a new name for tables and counters
     * @param size 1 or more
     */
    public List<String> run(ClickHouseProcess clickHouse, String name, int size) throws IOException {
        List<String> results = new ArrayList<>();
        for (String statement : statements(name, size)) {
            results.add(clickHouse.query(statement));
        }
        results.removeIf(String::isEmpty);
        return results;
    }
}
