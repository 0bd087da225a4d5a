package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.cli.Lockstep;
import org.lockstep.cli.status.Ports;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** What the commands do with a client port and with an admin port. */
@Tag("slow")
class CommandAddressesTest {
    private static final int ADMIN_PORT = FreePorts.next();

    private static ServerProcess server;

    @TempDir
    Path directory;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        server = new LockstepProcess(
                new ServerOptions(data).adminPort(ADMIN_PORT).set("4lw.commands.whitelist", "srvr"));
        server.start();
        AdminHttp.awaitListening(server, ADMIN_PORT);
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "status, standalone",
        "top -n 1, busiest znodes",
        "history /, journal",
        "events, SERVER",
        "sessions -o json, shows_users",
        "backup --to DIR, Saved"
    })
    void commandsThatReadTakeEitherPort(String line, String output) {
        assertRun(0, output, run(line, server.port()));
        assertRun(0, output, run(line, ADMIN_PORT));
    }

    @ParameterizedTest
    @CsvSource({"members, 17", "migrate status, 17", "restore --subtree /app DIR, 1"})
    void commandsThatWriteAskForTheClientPort(String line, int code) {
        assertRun(code, "is an admin port; give the client port", run(line, ADMIN_PORT));
    }

    @Tag("release")
    @Test
    void anotherServersAdminPortIsNotBackedUp(@TempDir Path data, @TempDir Path otherData) throws Exception {
        // Both have the same client port, on different addresses. The admin port at that address is the first's.
        int clientPort = FreePorts.next();
        int adminPort = FreePorts.next();
        ServerOptions other = new ServerOptions(otherData)
                .port(clientPort)
                .adminPort(adminPort)
                .set("admin.serverAddress", "127.0.0.3");
        ServerOptions wanted =
                new ServerOptions(data).host("127.0.0.3").port(clientPort).adminPort(adminPort);
        try (ServerProcess first = new LockstepProcess(other);
                ServerProcess second = new LockstepProcess(wanted)) {
            first.start();
            second.start();
            String address = second.host() + ":" + second.port();
            Await.until("the admin server", () -> Ports.isOpen(second.host() + ":" + adminPort));
            assertRun(1, "may be another server's", run("backup --to DIR", address));
            try (Stream<Path> files = Files.list(directory)) {
                assertFalse(files.findAny().isPresent());
            }
        }
    }

    private static void assertRun(int code, String output, Run run) {
        assertEquals(code, run.code(), run.toString());
        assertTrue(run.toString().contains(output), run.toString());
    }

    private Run run(String line, int port) {
        return run(line, "127.0.0.1:" + port);
    }

    private Run run(String line, String address) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Lockstep.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(Stream.of((line + " --server " + address).split(" "))
                        .map(word -> word.equals("DIR") ? directory.toString() : word)
                        .toArray(String[]::new));
        return new Run(code, out.toString(), err.toString());
    }
}
