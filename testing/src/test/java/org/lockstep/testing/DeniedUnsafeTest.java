package org.lockstep.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.Main;
import org.lockstep.server.doctor.Doctor;

/** A JVM that denies memory access through sun.misc.Unsafe. */
@Tag("slow")
class DeniedUnsafeTest {
    @TempDir
    private Path directory;

    public static void main(String[] arguments) {
        LockstepServer.start().close();
    }

    @Tag("release")
    @Test
    void aTestServerNamesTheFlag() throws Exception {
        assertNamesTheFlag(DeniedUnsafeTest.class, 1, "Cannot start the test server: ");
    }

    @Test
    void aServerProcessNamesTheFlag() throws Exception {
        assertNamesTheFlag(Main.class, 2, "lockstep: ");
    }

    /** The doctor and the offline tools notice it only when they load LMDB. */
    @Tag("release")
    @Test
    void theDoctorNamesTheFlag() throws Exception {
        Files.writeString(
                directory.resolve("zoo.cfg"),
                "dataDir=" + directory + "\nclientPort=0\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\n");
        assertNamesTheFlag(Doctor.class, 1, "FAIL +libraries +");
    }

    private void assertNamesTheFlag(Class<?> main, int exitCode, String prefix) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--sun-misc-unsafe-memory-access=deny",
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                main.getName(),
                directory.resolve("zoo.cfg").toString());
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(exitCode, process.waitFor(), output);
        assertTrue(output.matches("(?s).*" + prefix + "[^\n]*--sun-misc-unsafe-memory-access=allow.*"), output);
    }
}
