package org.lockstep.server.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class Base64IntrinsicTest {
    /** Loads the TLS code, and then keeps the JDK's decoder busy with valid input. */
    static final class Decoding {
        public static void main(String[] arguments) throws Exception {
            Class.forName(Contexts.class.getName());
            for (int i = 0; i < 50_000; i++) {
                decode();
            }
        }

        private static void decode() {
            Base64.getDecoder().decode("AAAAAAAA".repeat(2));
        }
    }

    @Test
    void aJvmWithoutTheFlagDoesNotUseTheIntrinsicOnceTlsIsLoaded(@TempDir Path directory) throws Exception {
        Process java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + Files.createDirectory(directory.resolve("with space")),
                        "-Xbatch",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:+PrintIntrinsics",
                        "-XX:CompileCommand=compileonly,java.util.Base64*::*",
                        "-XX:CompileCommand=compileonly,*Decoding::*",
                        "-XX:CompileCommand=compileonly,java.lang.String::repeat",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Decoding.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(java.getInputStream().readAllBytes(), UTF_8);

        assertEquals(0, java.waitFor(), output);
        assertFalse(output.contains("Cannot turn off"), output);
        assertFalse(output.lines().anyMatch(line -> line.matches(".*decodeBlock.*\\(intrinsic\\).*")), output);
        assertTrue(output.contains("(intrinsic)"), "The JVM did not report its intrinsics: " + output);
    }
}
