package org.lockstep.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.ConnectLoop;
import org.lockstep.bench.load.Meter;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.servers.Jvm;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.servers.TlsPorts;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.ServerProcess;

/** The generator over TLS: what it counts must be what the server did. */
@Tag("slow")
@Tag("bench")
@Tag("release")
class TlsLoadTest {
    private static final int TIMEOUT_MILLIS = (int) PATIENCE.toMillis();
    private static final int CLIENTS = 30;
    private static final int REQUESTS = 300;

    @TempDir
    static Path directory;

    private static TlsPorts ports;
    private static ServerProcess server;

    @BeforeAll
    static void start() throws Exception {
        ports = new TlsPorts(directory);
        Jvm jvm = CommandLines.comparison(List.of("--server-heap", "256")).jvm(Side.LOCKSTEP).with(ports);
        server = Side.LOCKSTEP.stopped(directory, "durable", jvm).start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void requestsLongerThanARecordAndThanTheSocketTakesAtOnce() throws IOException {
        BenchResult result = Bench.run(BenchOptions.of(ports.addresses(), Op.MIX).withTls(true).withKeys(20, 50_000)
                .withTimes(PATIENCE.toSeconds(), 0).withCount(REQUESTS).withQuiet(true), System.err);
        assertEquals(REQUESTS, result.requests());
        assertEquals(Map.of(), result.errorsByCode());
        try (BenchClient client = new BenchClient(new InetSocketAddress(server.host(), server.port()), TIMEOUT_MILLIS)) {
            assertEquals(20, client.countChildren("/zkbench"));
        }
    }

    @Test
    void aCrowdComesAndGoes() throws IOException {
        long before = sessions();
        BenchOptions storm = BenchOptions.of(ports.addresses(), Op.CONNECT).withShape(CLIENTS, 1).withTls(true);
        try (ConnectLoop crowd = new ConnectLoop(storm, new Meter(storm))) {
            crowd.arrive();
            assertEquals(before + CLIENTS, sessions());
        }
        assertEquals(before, sessions());
    }

    private static long sessions() throws IOException {
        return Long.parseLong(FourLetterWord.monitor(server.host(), server.port(), TIMEOUT_MILLIS).get("zk_global_sessions"));
    }
}
