package org.lockstep.server.doctor;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.ServerProcess;

/** {@code status} and {@code doctor} report a session secret that would end sessions. */
@NullMarked
@Tag("slow")
class SessionSecretWarningTest {
    private static final String OLD = "x7Vd0p3m9sLq2aTz";
    private static final String NEW = "Qe4uB8nJ1cWk6yHf";

    @TempDir
    Path directory;

    private Path secretOf(int serverId) {
        return directory.resolve("secret-" + serverId);
    }

    /** The standalone server gets a process, because an embedded one does not know its zoo.cfg. */
    private EnsembleProcesses start(int size) throws Exception {
        for (int id = 0; id <= size; id++) {
            Files.writeString(secretOf(id), OLD);
        }
        return EnsembleProcesses.standaloneOrEnsemble(
                        Kind.LOCKSTEP,
                        size,
                        directory,
                        options -> (size == 1 ? options : InProcessServer.embed(options))
                                .patient()
                                .set(
                                        "sessionSecretFile",
                                        secretOf(options.serverId()).toString())
                                .set("sessionSecretUse", "required"))
                .start();
    }

    @Test
    void aChangedFileIsReportedBeforeTheRestartAndADifferenceAfterIt() throws Exception {
        try (EnsembleProcesses ensemble = start(3)) {
            Operator status = new Operator(ensemble.server(0), "lockstep status");
            Operator doctor = new Operator(ensemble.server(2), "lockstep doctor");
            assertFalse((status.run() + doctor.run()).contains("Sessions can end"));

            Files.writeString(secretOf(3), NEW);
            String changed = "after a restart, the session secret of server 3 would not match the one in use";
            status.sees("Sessions can end: " + changed);
            doctor.sees("warn +sessions +Sessions can end: " + changed);
            new Operator(ensemble.server(0), "lockstep status -o json").sees("\"session_secret\": \"" + changed);

            ensemble.server(2).stop();
            ensemble.server(2).start();
            status.sees("servers 1 and 3 use different session secrets", "servers 2 and 3 use different");
            doctor.sees("servers 1 and 3 use different session secrets");
            Await.logged(ensemble.server(0), "servers 1 and 3 use different session secrets");

            String shown = status.run()
                    + doctor.run()
                    + ensemble.server(2).log()
                    + ensemble.server(2).word("conf");
            assertFalse(shown.contains(OLD) || shown.contains(NEW), shown);
        }
    }

    @Test
    void aStandaloneServerFollowsItsFileAndItsConfiguration() throws Exception {
        try (EnsembleProcesses standalone = start(1)) {
            ServerProcess server = standalone.server(0);
            Operator doctor = new Operator(server, "lockstep doctor");
            Files.delete(secretOf(0));
            new Operator(server, "lockstep status").sees("session secret file of server 1 is missing or invalid");

            Files.writeString(secretOf(0), NEW);
            String first = doctor.run();
            assertTrue(first.contains("would not match the one in use"), first);

            Files.writeString(
                    server.logFile().resolveSibling("zoo.cfg"),
                    "\nsessionSecretAcceptedFile=" + secretOf(1) + "\n",
                    StandardOpenOption.APPEND);
            Await.until("the warning is gone", () -> !server.word("srvr").contains("Session secret"));
        }
    }
}
