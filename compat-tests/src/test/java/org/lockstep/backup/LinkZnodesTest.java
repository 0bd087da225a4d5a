package org.lockstep.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.backup.Znodes.Change;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.OpCode;

/** What a restore over HTTP reports when the tree is no longer as it has read it. */
class LinkZnodesTest {
    private static final String CAUSE = "; another client may have changed the tree during the restore";

    @Test
    void aConflictIsNamedAndExplained(@TempDir Path directory) throws Exception {
        Properties settings = new Properties();
        settings.setProperty("dataDir", directory.toString());
        settings.setProperty("clientPort", "0");
        settings.setProperty("clientPortAddress", "127.0.0.1");
        settings.setProperty("fsyncPolicy", "no-sync");
        try (LockstepServer server = LockstepServer.start(ServerConfig.of(settings));
                Znodes znodes = new LinkZnodes(new Socket("127.0.0.1", server.clientPort()), "user:secret")) {
            znodes.change(List.of(create(znodes, "/a"), create(znodes, "/a/b")));

            assertEquals("NotEmpty for /a" + CAUSE, failure(znodes, delete("/a", 0)));
            assertEquals("BadVersion for /a/b" + CAUSE, failure(znodes, delete("/a/b", 1)));
            assertEquals("NoNode for /c" + CAUSE, failure(znodes, delete("/c", 0)));
            assertEquals("NodeExists for /a" + CAUSE, failure(znodes, create(znodes, "/a")));
        }
    }

    private static Change create(Znodes znodes, String path) {
        return new Change(OpCode.CREATE, path, null, znodes.acl("/"), 0, 0);
    }

    private static Change delete(String path, int version) {
        return new Change(OpCode.DELETE, path, null, null, 0, version);
    }

    private static String failure(Znodes znodes, Change change) {
        return assertThrows(Znodes.FailedException.class, () -> znodes.change(List.of(change)))
                .getMessage();
    }
}
