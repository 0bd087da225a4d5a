package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which stages CI leaves out, in a copy of the sources that is its own last release. */
@Tag("slow")
class CiPlanTest {
    private static final String COMMIT =
            "git -c user.name=test -c user.email=test@localhost -c commit.gpgSign=false commit -qam";

    @TempDir
    static Path copy;

    @BeforeAll
    static void release() throws Exception {
        String copySources = Commands.changeDirectory(Build.ROOT) + " && . .ci/common.sh && copy_sources \"$0\"";
        Commands.succeed(List.of("bash", "-c", copySources, copy.toString()));
        run("git init -q && git add --all && " + COMMIT + " release");
        run("echo \"| $(git rev-parse HEAD) |\" >docs/reference/releases.md && " + COMMIT + " table && git tag start");
    }

    @BeforeEach
    void reset() throws Exception {
        run("git reset -q --hard start && git clean -qfd");
    }

    @Test
    void aChangeToTheServerLeavesOutEveryStageThatHasInputs() throws Exception {
        String plan = run("echo >>server/main/src/main/java/org/lockstep/server/Main.java && .ci/stage --plan");
        assertEquals(
                List.of("planted-bugs", "scripts", "bench", "rdma", "platform-install"),
                stages(plan, " is left out. Unchanged since release "));
    }

    @Test
    void aStageRunsForACommittedAnUncommittedOrANewInput() throws Exception {
        assertEquals(List.of("rdma"), runAfter("echo >>rdma/pom.xml && " + COMMIT + " change"));
        assertEquals(List.of("bench", "rdma"), runAfter("echo >>tools/bench/pom.xml"));
        assertEquals(List.of("planted-bugs", "bench", "rdma"), runAfter("touch simulation/new"));
    }

    @Test
    void aStageRunsForItsOwnTests() throws Exception {
        assertEquals(List.of("scripts"), runAfter("printf '@Tag(\"%s\")' scripts >compat-tests/NewTest.java"));
    }

    @Test
    void anInputThatIsGoneIsAnError() throws Exception {
        String output = run("git mv simulation simulators && ! .ci/stage --plan");
        assertTrue(output.contains("an input of the stage planted-bugs is gone"), output);
    }

    @Test
    void everyStageRunsWithoutTheHistory() throws Exception {
        String plan = run("echo '| 0123456789 |' >docs/reference/releases.md && .ci/stage --plan");
        assertTrue(plan.startsWith("All stages run"), plan);
    }

    private static List<String> runAfter(String change) throws Exception {
        return stages(run(change + " && .ci/stage --plan"), " runs. Changed since release ");
    }

    private static List<String> stages(String plan, String verdict) {
        return plan.lines()
                .filter(line -> line.contains(verdict))
                .map(line -> line.substring(0, line.indexOf(verdict)))
                .toList();
    }

    /** A failure in the copy must not be added to those of the CI run that this test is a part of. */
    private static String run(String commands) throws Exception {
        return Commands.succeed(
                List.of("env", "-u", "CI_FAILURES", "bash", "-c", Commands.changeDirectory(copy) + " && " + commands));
    }
}
