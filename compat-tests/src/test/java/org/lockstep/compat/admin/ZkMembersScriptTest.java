package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.compat.clients.Cleanup;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.EnsembleProcesses;

/** bin/zkMembers.sh: takes a server out of an ensemble that runs, and adds it again. */
@Tag("slow")
@Tag("scripts")
class ZkMembersScriptTest {
    private static final int REFUSED = 17;
    private static final int USAGE = 2;

    @TempDir
    Path directory;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    @Test
    void aServerGoesAndComesBack() throws Exception {
        EnsembleProcesses ensemble = new EnsembleProcesses(3, directory, options -> InProcessServer.embed(options).patient()
                .set("reconfigEnabled", "true").set("DigestAuthenticationProvider.superDigest", "super:lK75jTNcA+U9vtVEw5vB51mj/w4="));
        for (int i = 0; i < ensemble.size(); i++) {
            String key = "server." + (i + 1);
            String line = ensemble.options().get(i).config().getProperty(key) + ";" + ensemble.server(i).connectString();
            ensemble.options().forEach(options -> options.set(key, line));
        }
        cleanup.closeLater(ensemble).start();
        Path password = Files.writeString(Files.createFile(directory.resolve("password"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))), "secret\n");
        String to = ensemble.server(0).connectString();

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
