package testcosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import org.junit.jupiter.api.Test;

class ProcessTreeTest {
    /** Uses half a CPU second. */
    private static final String WORK =
            "until read -ra stat </proc/$BASHPID/stat; ((stat[13] + stat[14] >= 50)); do :; done";

    private final ProcessTree tree = ProcessTree.OF_THIS_JVM;
    private final double before = tree.cpuSeconds();

    @Test
    void countsAChildThatHasEnded() throws Exception {
        assertEquals(0, new ProcessBuilder("bash", "-c", WORK).start().waitFor());
        assertTrue(tree.cpuSeconds() - before >= 0.49);
    }

    @Test
    void countsADaemonAlsoAfterItHasEnded() throws Exception {
        Process parent = new ProcessBuilder(
                        "bash", "-c", "(echo $BASHPID; " + WORK + "; echo worked; exec sleep 600) & read -r")
                .start();
        BufferedReader output = parent.inputReader();
        ProcessHandle daemon =
                ProcessHandle.of(Long.parseLong(output.readLine())).orElseThrow();
        try {
            assertEquals("worked", output.readLine());
            tree.cpuSeconds();
            parent.getOutputStream().close();
            parent.waitFor();
        } finally {
            daemon.destroyForcibly();
        }
        daemon.onExit().get();
        assertTrue(tree.cpuSeconds() - before >= 0.49);
    }
}
