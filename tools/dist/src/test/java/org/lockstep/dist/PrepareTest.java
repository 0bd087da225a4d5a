package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The class archives and the AOT cache that {@code zkServer.sh prepare} writes into an installation. */
@Tag("slow")
@Tag("scripts")
class PrepareTest {
    @TempDir
    private Path home;

    @Tag("release")
    @Test
    void theClassesOfAnEnsembleAndItsRequestsAreArchived() throws Exception {
        String script = install();
        Commands.succeed(List.of(script, "prepare"));
        assertTrue(
                start(script, "-Xlog:class+load").contains("org.lockstep.server.Main source: shared objects file"),
                "the archive is not used");
        String archived = start(script, "-XX:+PrintSharedArchiveAndExit");
        for (String name : List.of("ensemble.tcp.TcpTransport", "frontend.WriteStage", "http.HealthPages")) {
            assertTrue(archived.contains(name), name + " is not archived");
        }
    }

    @Tag("release")
    @Test
    void damagedArchivesAreIgnored() throws Exception {
        String script = install();
        Commands.succeed(List.of(script, "prepare"));
        String archiveName = "/lib/lockstep-server-";
        assertTrue(Commands.succeed(List.of(script, "print-cmd")).contains(archiveName));

        List<Path> archives = find("lib/.*\\.(jsa|aot)");
        assertEquals(2, find("lib/.*\\.jsa").size(), archives.toString());
        for (Path archive : archives) {
            byte[] bytes = Files.readAllBytes(archive);
            Arrays.fill(bytes, bytes.length / 4, bytes.length / 2, (byte) 0);
            Files.delete(archive);
            Files.write(archive, bytes);
        }
        assertFalse(Commands.succeed(List.of(script, "print-cmd")).contains(archiveName));
        // This command reads zoo.cfg in a JVM that would use the tools' archive.
        assertTrue(Commands.succeed(List.of(script, "stop")).contains("no zookeeper to stop"));
    }

    @Test
    @Timeout(300)
    void anInterruptedRunLeavesNoProcessOrScratchFile() throws Exception {
        Process prepare = new ProcessBuilder("env", "TMPDIR=" + home, install(), "prepare").start();
        List<ProcessHandle> trainers = List.of();
        while (trainers.isEmpty()) {
            assertTrue(prepare.isAlive(), "the training has not started");
            Thread.sleep(20);
            trainers = prepare.descendants()
                    .filter(child -> child.info().commandLine().orElse("").contains("TrainingRun"))
                    .toList();
        }
        prepare.toHandle().destroy();
        prepare.waitFor();
        assertFalse(trainers.get(0).isAlive(), "the training goes on");
        assertEquals(List.of(), find("lockstep\\..*|lib/\\.prepare.*"));
    }

    @Test
    @Tag("release")
    @Tag("platform")
    void theSystemdServiceRunsFromTheAotCache() throws Exception {
        String output = Commands.underSystemd("debian-aot.sh", Build.DEB, Build.DIST.resolve("target/test-classes"));
        assertTrue(output.contains("== nothing is left"), output);
    }

    /** Unpacks the tarball, and returns the path of its zkServer.sh. */
    private String install() throws Exception {
        Commands.succeed(
                List.of("tar", "-xf", Build.TARBALL.toString(), "--strip-components=1", "-C", home.toString()));
        return home.resolve("bin/zkServer.sh").toString();
    }

    /** Starts a server that exits at once, because its zoo.cfg is empty. Returns its output. */
    private String start(String script, String jvmFlags) throws Exception {
        String config = Files.writeString(home.resolve("empty.cfg"), "").toString();
        return Commands.run(List.of("env", "JVMFLAGS=" + jvmFlags, script, "start-foreground", config))
                .output();
    }

    private List<Path> find(String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(home)) {
            return files.filter(file -> home.relativize(file).toString().matches(pattern))
                    .toList();
        }
    }
}
