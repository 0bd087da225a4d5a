package org.lockstep.rdma;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code native/build.sh}, which Maven runs, on machines that lack something. */
class BridgeBuildTest {
    @TempDir
    Path directory;

    @Test
    void withoutACompilerTheBuildWarnsAndDropsAnOutdatedBridge() throws Exception {
        Path library = Files.createFile(directory.resolve("liblockstep-rdma.so"));
        Files.setLastModifiedTime(library, FileTime.fromMillis(0));

        String output = build("no-such-compiler", "optional", 0);

        assertTrue(output.startsWith("[WARNING] Building without the RDMA bridge"), output);
        assertFalse(Files.exists(library));
    }

    @Test
    void aRequiredBridgeFailsTheBuild() throws Exception {
        String output = build("no-such-compiler", "required", 1);
        assertTrue(output.startsWith("[ERROR] The RDMA bridge cannot be built"), output);
    }

    @Test
    @Tag("slow")
    void missingHeadersAreNamed() throws Exception {
        String output = build("gcc -nostdinc", "optional", 0);
        assertTrue(output.contains("Install librdmacm-dev and libibverbs-dev"), output);
    }

    private String build(String compiler, String need, int expectedExitCode) throws Exception {
        ProcessBuilder script = new ProcessBuilder(
                "/bin/sh", "native/build.sh", System.getProperty("java.home"), need, directory.toString());
        script.environment().put("CC", compiler);
        Process process = script.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(expectedExitCode, process.waitFor(), output);
        return output;
    }
}
