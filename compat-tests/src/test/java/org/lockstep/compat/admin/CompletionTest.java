package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.lockstep.cli.Lockstep;
import picocli.CommandLine;

/** What bash offers behind the names of the scripts. */
class CompletionTest {
    /** Presses the tab key behind the last of {@code words}; the first is the script. */
    private static Set<String> complete(String... words) throws Exception {
        String script = ". \"$0\"/completion.bash; COMP_WORDS=(\"$@\"); COMP_CWORD=$(($# - 1)); "
                + "_lockstep \"$1\"; echo \"${COMPREPLY[@]}\"";
        String[] line = new String[words.length + 4];
        line[0] = "bash";
        line[1] = "-c";
        line[2] = script;
        line[3] = ScriptRunner.BIN.toString();
        System.arraycopy(words, 0, line, 4, words.length);
        Process bash = new ProcessBuilder(line).redirectErrorStream(true).start();
        String said = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8).trim();
        assertEquals(0, bash.waitFor(), said);
        return new TreeSet<>(Set.of(said.split(" ")));
    }

    @Test
    void everyCommandOfTheServerScriptIsOffered() throws Exception {
        Matcher usage = Pattern.compile("COMMANDS=\\(([a-z -]+)\\)").matcher(Files.readString(ScriptRunner.BIN.resolve("zkServer.sh")));
        assertTrue(usage.find());
        Set<String> commands = new TreeSet<>(Set.of(usage.group(1).split(" ")));
        commands.add("--config");
        assertEquals(commands, complete("zkServer.sh", ""));
        assertEquals(Set.of("start", "start-foreground", "status", "stop"),
                complete("/opt/lockstep/bin/zkServer.sh", "--config", "/etc", "st"));
        assertEquals(Set.of(""), complete("zkServer.sh", "start", ""), "a file");
    }

    @Test
    void everyCommandAndOptionOfLockstepIsOffered() throws Exception {
        CommandLine lockstep = Lockstep.commandLine();
        assertEquals(lockstep.getSubcommands().keySet(), complete("lockstep", ""));
        for (String command : Set.of("status", "top", "events", "sessions", "history", "doctor", "members", "backup", "restore", "recover", "migrate", "import",
                "export", "rdma-test")) {
            Set<String> options = new TreeSet<>(lockstep.getSubcommands().get(command).getCommandSpec().optionsMap().keySet());
            options.removeAll(Set.of("-h", "-V", "--version"));
            assertEquals(options, complete("lockstep", command, "-"), command);
        }
        assertEquals(complete("zkServer.sh", "st"), complete("lockstep", "server", "st"));
        assertEquals(complete("lockstep", "recover", "-"), complete("zkServer.sh", "recover", "-"));
        assertEquals(Set.of(""), complete("zkRestore.sh", ""), "a file");
    }

    @Test
    void otherScripts() throws Exception {
        assertEquals(Set.of("status", "start", "stop"), complete("zkEnsemble.sh", "st"));
        assertEquals(Set.of("json", "roles", "table"), complete("zkStatus.sh", "-o", ""));
        assertEquals(Set.of("cancel", "cutover"), complete("zkMigrate.sh", "c"));
        assertEquals(Set.of("list"), complete("zkMembers.sh", "--server", "zk1", "l"));
        assertEquals(Set.of("get", "getAcl", "getAllChildrenNumber", "getEphemerals"),
                complete("zkCli.sh", "-server", "a:1", "get"));
    }
}
