package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.compat.admin.ScriptRunner.Running;

/** bin/lockstep and its aliases as processes. The terminal test needs script(1) from util-linux. */
@Tag("slow")
@Tag("scripts")
class LockstepScriptTest {
    @RegisterExtension
    static final ServerExtension SERVER = ServerExtension.embedded();

    private static final String ARROW_UP = "\033OA";

    @TempDir
    private Path directory;

    @Tag("release")
    @Test
    void everyAliasPrintsItsOwnHelp() throws Exception {
        for (String name :
                List.of("Backup", "Restore", "Import", "Export", "Members", "Migrate", "Status", "Top", "Cli")) {
            String script = "zk" + name + ".sh";
            Run help = new ScriptRunner(directory, script).run("--help");
            assertEquals(new Run(0, help.out(), ""), help);
            assertTrue(help.out().contains("Usage: " + script + " "), help.out());
        }
    }

    @Test
    void otherScriptsGetTheirArguments() throws Exception {
        ScriptRunner lockstep = new ScriptRunner(directory, "lockstep");
        assertEquals(lockstep.run("version"), lockstep.run("server", "version"));
        Run ensemble = lockstep.run("ensemble", "stop", directory.toString());
        assertTrue(ensemble.err().contains("there is no ensemble in " + directory), ensemble.toString());
        Run doctor = lockstep.run("doctor", "--config", directory.toString(), "other.cfg");
        assertTrue(doctor.err().contains(directory.resolve("other.cfg").toString()), doctor.toString());
    }

    @Test
    void zkCliHasAPromptTabCompletionAndHistoryOnATerminal() throws Exception {
        String root = SERVER.newRoot("terminal");
        create(root + "/queue", "");
        try (Running shell = new ScriptRunner(directory, "zkCli.sh")
                .startOnTerminal("terminal", "-waitforconnection", "-server", SERVER.connectString() + root)) {
            awaitPrompt(shell, 0);
            type(shell, "create -s /qu\t");
            Await.until("the completed path", () -> shell.said().contains("/queue"));
            type(shell, "\r");
            awaitPrompt(shell, 1);
            type(shell, ARROW_UP + "\r");
            awaitPrompt(shell, 2);
            type(shell, "quit\r");
            Run run = shell.await();
            assertEquals(0, run.code(), run.toString());
            assertEquals(2, run.out().split("Created /queue", -1).length - 1, run.out());
        }
    }

    @Test
    void zkCliPrintsNoPromptForPipedInput() throws Exception {
        String root = SERVER.newRoot("piped");
        create(root + "/a", "hello");
        try (Running shell = new ScriptRunner(directory, "zkCli.sh")
                .start("piped", "-waitforconnection", "--server", SERVER.connectString() + root)) {
            type(shell, "get /a\nset /a !!\\n\n");
            shell.process().getOutputStream().close();
            Run run = shell.await();
            assertEquals(0, run.code(), run.toString());
            assertTrue(run.out().lines().anyMatch("hello"::equals), run.out());
            assertFalse(run.out().contains("[zk:") || run.out().contains("\033"), run.out());
            assertEquals(
                    "!!\\n", new String(SERVER.client().getData(root + "/a", false, null), StandardCharsets.UTF_8));
        }
    }

    private static void create(String path, String data) throws Exception {
        SERVER.client()
                .create(
                        path,
                        data.getBytes(StandardCharsets.UTF_8),
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT);
    }

    private static void awaitPrompt(Running shell, int number) throws Exception {
        Await.until("prompt " + number, () -> shell.said().contains("(CONNECTED) " + number + "] "));
    }

    private static void type(Running shell, String keys) throws IOException {
        shell.process().getOutputStream().write(keys.getBytes(StandardCharsets.UTF_8));
        shell.process().getOutputStream().flush();
    }
}
