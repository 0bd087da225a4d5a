package org.lockstep.zkfiles;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.AdminHttp;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** A tree of three times the heap passes once through each tool, and stays the same. */
@Tag("slow")
@Tag("release")
class LargeBackupTest {
    private static final int ZNODES = 500_000;
    private static final int HEAP_MEGABYTES = 64;

    /** Other tests turn the optimizing compiler off, but these processes run long enough to need it. */
    private static final String OPTIMIZE = "-XX:TieredStopAtLevel=4";

    @TempDir
    private Path directory;

    private final int adminPort = FreePorts.next();

    @Test
    void importBackupVerifyRestoreAndExportNeedNoHeapForTheTree() throws Exception {
        Path zooKeeper = directory.resolve("zookeeper");
        String expected = GeneratedTree.fingerprint(new GeneratedTree(ZNODES).writeTo(zooKeeper));
        Path backups = directory.resolve("backups");
        try (ServerProcess first = server("first")) {
            run("import", zooKeeper, first.dataDir());
            first.start();
            AdminHttp.awaitListening(first, adminPort);
            run("backup", "--server", ServerProcess.HOST + ":" + adminPort, "--to", backups);
        }
        run("restore", "--verify", backups);
        Path exported = directory.resolve("exported");
        try (ServerProcess second = server("second")) {
            run("restore", snapshotIn(backups), second.dataDir());
            second.start().stop();
            assertTrue(second.log().contains("100 % writing znodes"), second::logTail);
            assertTrue(second.log().contains("Change backup jobs to run lockstep backup"), second::logTail);
            run("export", second.dataDir(), exported);
        }
        assertEquals(expected, GeneratedTree.fingerprint(snapshotIn(exported.resolve("version-2"))));
    }

    private ServerProcess server(String name) throws IOException {
        return new LockstepProcess(new ServerOptions(Files.createDirectories(directory.resolve(name)))
                .heapMegabytes(HEAP_MEGABYTES)
                .jvmFlag(OPTIMIZE)
                .logLevel("INFO")
                .adminPort(adminPort)
                .set("admin.snapshot.ignoreAcls", "true"));
    }

    private void run(String command, Object... arguments) throws Exception {
        ScriptRunner.Run run = new ScriptRunner(Files.createDirectories(directory.resolve("scripts")), "lockstep")
                .jvmFlags("-Xmx" + HEAP_MEGABYTES + "m", OPTIMIZE)
                .run(command, Arrays.stream(arguments).map(String::valueOf).toArray(String[]::new));
        assertEquals(0, run.code(), run::toString);
    }

    private static Path snapshotIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith("snapshot."))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
