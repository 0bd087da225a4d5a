package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.server.config.MembersFile.Members;

class MembersFileTest {
    private static final Members MEMBERS = new Members(
            UUID.randomUUID(),
            List.of(1, 2, 3),
            List.of(new PeerAddress(1, "zk1", 2888), new PeerAddress(3, "fd00::3", 2889)));

    @TempDir
    Path dir;

    private MembersFile besideConfigWith(String lines) throws ConfigException {
        return new MembersFile(dir.resolve("zoo.cfg"), ServerList.read(lines));
    }

    @Test
    void itAppliesUntilTheServerListIsReplaced() throws Exception {
        MembersFile file = besideConfigWith("server.1=zk1:2888:3888");
        assertNull(file.read());
        Files.writeString(file.path(), file.text(MEMBERS));

        assertEquals(MEMBERS, file.read());
        assertEquals(
                MEMBERS,
                besideConfigWith("server.1=zk1:2888:3888:participant;2182").read());
        assertNull(besideConfigWith("server.1=staging1:2888:3888").read());
    }

    @Test
    void anEditThatKeepsAServerKeepsTheEnsemble() throws Exception {
        MembersFile file = besideConfigWith("server.1=0.0.0.0:2888:3888,server.2=zk2:2888:3888");
        Files.writeString(file.path(), file.text(MEMBERS));

        assertEquals(MEMBERS, besideConfigWith("server.2=zk2:2888:3888").read());
        assertNull(besideConfigWith("server.1=0.0.0.0:2888:3888,server.2=staging2:2888:3888")
                .read());
    }

    @Test
    void aLinkLeadsOutOfAReadOnlyDirectory() throws Exception {
        Files.createSymbolicLink(dir.resolve("zoo.cfg.members"), Path.of("state/members"));
        assertEquals(
                dir.resolve("state/members"),
                besideConfigWith("server.1=zk1:2888:3888").path());
    }

    @Test
    void aDamagedFileIsAnError() throws Exception {
        MembersFile file = besideConfigWith("server.1=zk1:2888:3888");
        String text = file.text(MEMBERS);
        for (String damaged : List.of("", text.substring(0, text.length() - 3), text.replace("=zk1:2888", "=zk1"))) {
            Files.writeString(file.path(), damaged);
            assertThrows(IOException.class, file::read);
        }
    }
}
