package org.lockstep.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.lockstep.bench.results.Scoreboard;
import org.lockstep.bench.servers.Column;

class ColumnTableTest {
    @Test
    void aRunReplacesItsColumnsAndKeepsTheOthersWithTheirConditions() {
        ColumnTable first = new ColumnTable(ColumnTopic.CLOUD, "");
        first.put(Column.LOCKSTEP, board(1, "p99", "outdated"), "Run of Monday: all.");
        first.put(Column.APACHE, board(2, "p99"), "Run of Monday: all.");
        first.put(Column.APACHE_NO_SYNC, board(3, "p99"), "Run of Monday: all.");
        ColumnTable second = new ColumnTable(ColumnTopic.CLOUD, first.markdown());
        second.put(Column.LOCKSTEP, board(4, "p50", "p99"), "Run of Friday:\none.");

        String expected = """
                | | Apache ZooKeeper | ZooKeeper, `forceSync=no` | `durable` |
                |---|--:|--:|--:|
                | p50 (ms) | – | – | 4.00 |
                | p99 (ms) | 2.00 | 3.00 | 4.00 |

                - Apache ZooKeeper; ZooKeeper, `forceSync=no`: Run of Monday: all.
                - `durable`: Run of Friday: one.""";
        assertEquals(expected, second.markdown());
        assertEquals(expected, new ColumnTable(ColumnTopic.CLOUD, expected).markdown());
    }

    private static Scoreboard board(double value, String... labels) {
        Scoreboard board = new Scoreboard();
        Stream.of(labels).forEach(label -> board.millis(label).add(false, value));
        return board;
    }
}
