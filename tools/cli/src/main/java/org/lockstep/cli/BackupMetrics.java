package org.lockstep.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Serves the metric of a rotating backup to Prometheus. */
@NullMarked
final class BackupMetrics implements AutoCloseable {
    private static final String NAME = "lockstep_backup_restorable_timestamp_seconds";
    private static final int THREADS = 4;

    private final HttpServer server;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);

    BackupMetrics(InetSocketAddress address, LongSupplier restorableMillis) throws IOException {
        // By default, the JDK's server takes any number of connections, and waits forever for an unfinished request.
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "5");
        System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", "100");
        server = HttpServer.create(address, 0);
        server.setExecutor(threads);
        server.createContext("/metrics", exchange -> respond(exchange, restorableMillis.getAsLong()));
        server.start();
    }

    private static void respond(HttpExchange exchange, long millis) throws IOException {
        String text = "# HELP " + NAME + " Time of the newest restorable moment; 0 if there is none\n"
                + "# TYPE " + NAME + " gauge\n"
                + NAME + " " + TimeUnit.MILLISECONDS.toSeconds(millis) + "\n";
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
