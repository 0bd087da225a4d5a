package org.lockstep.bench.restart;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.support.Periodic;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** A ClickHouse server on loopback, with a client that inserts into a replicated table five times a second. */
@NullMarked
final class ClickHouse implements Closeable {
    static final String PROGRAM = "clickhouse-server";

    private static final int PAUSE_MILLIS = 200;
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final String CONFIG = """
            <yandex>
              <logger><level>warning</level><console>1</console></logger>
              <listen_host>127.0.0.1</listen_host>
              <http_port>%d</http_port>
              <interserver_http_host>127.0.0.1</interserver_http_host>
              <interserver_http_port>%d</interserver_http_port>
              <send_crash_reports><enabled>false</enabled></send_crash_reports>
              <path>./data/</path>
              <mark_cache_size>5368709120</mark_cache_size>
              <zookeeper>%s</zookeeper>
              <profiles><default/></profiles>
              <quotas><default/></quotas>
              <users><default>
                <password/><networks><ip>127.0.0.1</ip></networks><profile>default</profile><quota>default</quota>
              </default></users>
            </yandex>
            """;

    private final int port = FreePorts.next();
    private @Nullable Process process;
    private @Nullable Periodic inserter;

    // The inserter's thread writes these. They are read after it has ended.
    private int inserts;
    private int failedInserts;
    private int readOnlyPeriods;
    private boolean readOnly;

    /** Debian installs the program in /usr/sbin, which only root has on the path. */
    static Optional<Path> find() {
        return Stream.of((System.getenv("PATH") + ":/usr/sbin").split(File.pathSeparator))
                .map(directory -> Path.of(directory, PROGRAM))
                .filter(Files::isExecutable)
                .findFirst();
    }

    void start(Path program, Path directory, List<InetSocketAddress> ensemble) throws IOException {
        String nodes = ensemble.stream()
                .map(server -> "<node><host>%s</host><port>%s</port></node>"
                        .formatted(server.getHostString(), server.getPort()))
                .collect(Collectors.joining());
        Files.createDirectories(directory.resolve("data"));
        Files.writeString(directory.resolve("config.xml"), CONFIG.formatted(port, FreePorts.next(), nodes));
        Path log = directory.resolve("log");
        Process started = new ProcessBuilder(program.toString(), "--config-file=config.xml")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        process = started;
        long deadline = System.nanoTime() + ServerProcess.PATIENCE.toNanos();
        while (!succeeds("SELECT 1")) {
            if (!started.isAlive() || System.nanoTime() - deadline > 0) {
                throw new IOException("ClickHouse does not start:\n" + Files.readString(log));
            }
            Sleep.millis(PAUSE_MILLIS);
        }
        query("CREATE TABLE events (n UInt64) ENGINE = ReplicatedMergeTree('/clickhouse/events', 'one') ORDER BY n");
        inserter = new Periodic("clickhouse-client", PAUSE_MILLIS, this::insert);
    }

    private void insert() throws IOException {
        inserts++;
        if (!succeeds("INSERT INTO events VALUES (" + inserts + ")")) {
            failedInserts++;
        }
        boolean wasReadOnly = readOnly;
        readOnly = query("SELECT is_readonly OR is_session_expired FROM system.replicas")
                .startsWith("1");
        if (readOnly && !wasReadOnly) {
            readOnlyPeriods++;
        }
    }

    private boolean succeeds(String sql) {
        try {
            query(sql);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private String query(String sql) throws IOException {
        HttpURLConnection http = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + "/").toURL().openConnection(Proxy.NO_PROXY);
        byte[] body = sql.getBytes(StandardCharsets.UTF_8);
        http.setReadTimeout(TIMEOUT_MILLIS);
        http.setDoOutput(true);
        http.setRequestProperty("Content-Type", "text/plain");
        try (OutputStream out = http.getOutputStream()) {
            out.write(body);
        }
        boolean failed = http.getResponseCode() != HttpURLConnection.HTTP_OK;
        try (InputStream in = failed ? http.getErrorStream() : http.getInputStream()) {
            String text = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            if (failed) {
                throw new IOException("ClickHouse rejected " + sql + ": " + text);
            }
            return text;
        }
    }

    /** Waits for the insert in flight, and starts no more. */
    void finish() throws IOException {
        if (inserter != null) {
            inserter.close();
        }
    }

    int inserts() {
        return inserts;
    }

    int failedInserts() {
        return failedInserts;
    }

    /** How often the table became read-only, or lost the session that it needs to accept writes. */
    int readOnlyPeriods() {
        return readOnlyPeriods;
    }

    @Override
    public void close() throws IOException {
        try {
            finish();
        } finally {
            if (process != null) {
                process.destroyForcibly().onExit().join();
            }
        }
    }
}
