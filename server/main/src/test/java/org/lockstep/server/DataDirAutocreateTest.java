package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.serving.TestServer;

class DataDirAutocreateTest {
    @Test
    void aMissingDirectoryIsNotMadeWhenThatIsForbidden(@TempDir Path parent) throws Exception {
        Path missing = parent.resolve("not-mounted");
        ServerConfig config = TestServer.config(missing, "datadir.autocreate", "false");
        StartException e = assertThrows(StartException.class, () -> LockstepServer.start(config));
        assertEquals(ExitCode.UNABLE_TO_ACCESS_DATADIR, e.exitCode());
        assertTrue(e.getMessage().contains(missing.toString()), e.getMessage());
        assertFalse(Files.exists(missing));
    }
}
