package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.wire.door.FreePorts;

/** bin/zkMembers.sh: takes a server out of an ensemble that runs, and adds it again. */
@Tag("slow")
class ZkMembersScriptTest {
    private static final int REFUSED = 17;
    private static final int USAGE = 2;

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws Exception {
        new ScriptRunner(directory, "zkEnsemble.sh").run("stop", directory.resolve("three").toString());
    }

    @Test
    void aServerGoesAndComesBack() throws Exception {
        int port = FreePorts.next();
        Run start = new ScriptRunner(directory, "zkEnsemble.sh").run("start", "-n", "3", "-p", Integer.toString(port), "-s",
                "reconfigEnabled=true", "-s", "DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=",
                "-s", "lagTimeout=off", "-s", "failureTimeout=6000", directory.resolve("three").toString());
        assertEquals(0, start.code(), start.toString());
        Path password = Files.writeString(Files.createFile(directory.resolve("password"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))), "secret\n");
        String to = "127.0.0.1:" + port;

        String three = members("list", "--to", to);
        String third = three.lines().filter(line -> line.startsWith("server.3=")).findFirst().orElseThrow();
        String two = members("remove", "3", "--to", to, "--password-file", password.toString());
        assertTrue(!two.contains("server.3=") && two.contains("server.2="), two);
        String again = members("add", third, "--to", to, "--password-file", password.toString());
        assertEquals(three.replaceAll("version=.*", ""), again.replaceAll("version=.*", ""));

        Files.writeString(password, "wrong\n");
        ScriptRunner script = new ScriptRunner(directory, "zkMembers.sh");
        Run stranger = script.run("remove", "3", "--to", to, "--password-file", password.toString());
        assertEquals(REFUSED, stranger.code());
        assertTrue(stranger.toString().contains("rejected the super user's password"), stranger.toString());
        assertEquals(USAGE, script.run("remove", "--to", to).code());
    }

    private String members(String command, String... arguments) throws Exception {
        Run run = new ScriptRunner(directory, "zkMembers.sh").run(command, arguments);
        assertEquals(0, run.code(), run.toString());
        return run.out();
    }
}
