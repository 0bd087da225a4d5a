package org.lockstep.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(LockstepExtension.class)
class LockstepServerTest {
    @Test
    void aServerForATest(LockstepServer server) throws Exception {
        try (Client client = new Client(server.connectString())) {
            client.create("/a");
            server.restart();
            assertTrue(client.has("/a"));
        }
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void serversDoNotMeet(LockstepServer server) throws Exception {
        try (LockstepServer other = LockstepServer.start(); Client client = new Client(other.connectString())) {
            assertNotEquals(server.port(), other.port());
            client.create("/other");
            try (Client first = new Client(server.connectString())) {
                assertEquals(false, first.has("/other"));
            }
        }
    }

    @Test
    void givenDataIsKept(@TempDir Path directory) throws Exception {
        int port;
        try (LockstepServer server = LockstepServer.start(directory, 0, new Properties());
                Client client = new Client(server.connectString())) {
            port = server.port();
            client.create("/kept");
        }
        assertTrue(Files.exists(directory.resolve("lockstep-3")));
        try (LockstepServer server = LockstepServer.start(directory, port, new Properties());
                Client client = new Client(server.connectString())) {
            assertEquals(port, server.port());
            assertTrue(client.has("/kept"));
        }
    }
}
