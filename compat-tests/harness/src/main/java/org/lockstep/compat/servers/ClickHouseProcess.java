package org.lockstep.compat.servers;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * ClickHouse with its own ZooKeeper client, from the npm package {@code chdb}, in a Node.js process. Zone detection,
 * cloud metadata and crash reports are off, so it connects only to the given servers.
 */
@NullMarked
public final class ClickHouseProcess implements AutoCloseable {
    /** Where {@code .ci/stage --install integration} puts the package, below the top of the source tree. */
    private static final String MODULES = "target/tools/chdb/node_modules";
    /** ClickHouse retries a request that the server cannot parse for ever. */
    private static final int STATEMENT_SECONDS = 120;

    private static final String SCRIPT = """
            const session = new (require('chdb').Session)('data', {connectionArgs: ['--config-file=config.xml']});
            require('readline').createInterface({input: process.stdin}).on('line', sql => {
              let result;
              try {
                result = '+' + session.query(sql, 'CSV');
              } catch (error) {
                result = '-' + error.message;
              }
              require('fs').writeSync(1, result.trim().replaceAll('\\n', ' ') + '\\n');
            });
            """;

    private static final String CONFIG = """
            <clickhouse>
              <zookeeper>
                %s
                <availability_zone_autodetect>false</availability_zone_autodetect>
                %s
              </zookeeper>
              <keeper_map_path_prefix>/maps</keeper_map_path_prefix>
              <send_crash_reports><enabled>false</enabled></send_crash_reports>
              <placement><use_imds>0</use_imds></placement>
            </clickhouse>
            """;

    /** ClickHouse has answered a statement with an error. */
    public static final class StatementException extends IOException {
        private static final long serialVersionUID = 1L;

        StatementException(String message) {
            super(message);
        }
    }

    private final Process process;
    private final Writer statements;
    private final BufferedReader results;
    private final Path log;

    /**
     * @param directory for its data, which is created if necessary
     * @param options more XML elements for the {@code <zookeeper>} section
     */
    public ClickHouseProcess(Path directory, List<InetSocketAddress> servers, String options) throws IOException {
        String nodes = servers.stream()
                .map(server -> "<node><host>" + server.getAddress().getHostAddress() + "</host><port>"
                        + server.getPort() + "</port></node>")
                .collect(Collectors.joining());
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("config.xml"), CONFIG.formatted(nodes, options));
        log = directory.resolve("stderr.log");
        ProcessBuilder builder = new ProcessBuilder("node", "-e", SCRIPT)
                .directory(directory.toFile())
                .redirectError(log.toFile());
        builder.environment().put("NODE_PATH", findModules().toString());
        process = builder.start();
        statements = process.outputWriter(StandardCharsets.UTF_8);
        results = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Looks in the working directory and above it. */
    private static Path findModules() throws IOException {
        for (Path top = Path.of("").toAbsolutePath(); top != null; top = top.getParent()) {
            if (Files.isDirectory(top.resolve(MODULES).resolve("chdb"))) {
                return top.resolve(MODULES);
            }
        }
        throw new IOException("the npm package chdb is not in " + MODULES + "; run .ci/stage --install integration");
    }

    /** Runs a statement of one line. Returns its rows as CSV, separated by spaces. */
    public String query(String sql) throws IOException {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        answered.orTimeout(STATEMENT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(timeout -> process.destroyForcibly().isAlive());
        try {
            statements.write(sql + "\n");
            statements.flush();
            String result = results.readLine();
            if (result == null) {
                throw new IOException("ClickHouse crashed or timed out in " + sql + ": " + Files.readString(log));
            }
            if (!result.startsWith("+")) {
                throw new StatementException(sql + " failed: " + result);
            }
            return result.substring(1);
        } finally {
            answered.complete(true);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
