package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packages as an operator gets them, on machines that are thrown away (scratch-machine.sh); needs root. */
class PackagesTest {
    private static final Path HERE = Path.of(System.getProperty("basedir", System.getProperty("user.dir")));
    private static final Path SCRIPTS = HERE.resolve("src/test/scripts");
    private static final long MAX_TARBALL_BYTES = 25_000_000;

    @TempDir
    Path directory;

    @Test
    void theDebianPackageServesAndLeavesNothing() throws Exception {
        String said = onScratchMachine("debian.sh", built("*.deb"));
        assertTrue(said.contains("READY=1 STATUS=serves ZooKeeper clients on "), said);
        assertTrue(said.contains("Created /hello\nworld\nMode: standalone\n"), said);
        assertTrue(said.endsWith("== nothing is left\n"), said);
    }

    @Test
    void theImageHonoursTheOfficialOnesVariables() throws Exception {
        String said = onScratchMachine("image.sh", built("*.tar.gz"), HERE.resolve("src/docker/docker-entrypoint.sh"));
        for (String line : List.of("Created /hello", "dataDir=/data/lockstep-3", "tickTime=1500", "maxSessionTimeout=50000", "fsyncPolicy=no-sync",
                "live: HTTP/1.1 200 OK", "ready: HTTP/1.1 200 OK",
                "server.1=zoo1:2888:3888;2181", "server.2=zoo2:2888:3888;2181",
                "server.2=127.0.0.1:2988:3988:participant;0.0.0.0:2181", "one voter cannot be left: 17")) {
            assertTrue(said.lines().anyMatch(line::equals), line + " is not in:\n" + said);
        }
    }

    @Test
    void theTarballIsSmall() throws IOException {
        long bytes = Files.size(built("*.tar.gz"));
        assertTrue(bytes <= MAX_TARBALL_BYTES, bytes + " bytes");
    }

    private static Path built(String pattern) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(HERE.resolve("target"), "lockstep" + pattern)) {
            return found.iterator().next();
        }
    }

    private String onScratchMachine(String script, Path... files) throws Exception {
        List<String> command = new ArrayList<>(List.of(SCRIPTS.resolve("scratch-machine.sh").toString(),
                SCRIPTS.resolve(script).toString()));
        Arrays.stream(files).map(Path::toString).forEach(command::add);
        Path out = directory.resolve("out");
        Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(out.toFile()).start();
        try {
            assertTrue(process.waitFor(20, TimeUnit.MINUTES), () -> "does not end: " + read(out));
        } finally {
            process.destroyForcibly();
        }
        assertEquals(0, process.exitValue(), () -> read(out));
        return read(out);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
