package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.handover.HandoverException;
import org.lockstep.server.handover.Message.Offer;

/** A restart that keeps the clients begins just after a cleanup job has run. */
class HandoverChecksTest {
    private static final int PORT = 2181;

    @TempDir
    private Path dataDir;

    private ServerConfig config;

    @BeforeEach
    void configure() throws ConfigException {
        config = ServerConfig.ofArguments(new String[] {String.valueOf(PORT), dataDir.toString()});
    }

    private static void assertRefused(Executable check) {
        HandoverException refusal = assertThrows(HandoverException.class, check);
        assertFalse(refusal.isUnsupported(), "an ordinary restart must not follow");
        assertTrue(refusal.getMessage().contains("FORMAT was deleted or moved"), refusal.getMessage());
    }

    @Test
    void deletedFilesAreNotCalledDamaged() throws IOException {
        Files.createDirectory(dataDir.resolve("lockstep-3"));
        assertRefused(() -> HandoverChecks.checkConfiguration(config));
    }

    @Test
    void clientsAreNotHandedToAServerThatWouldStartEmpty() {
        Offer offer = new Offer(1, 1, 0, dataDir.toString(), List.of(PORT), 0);
        assertRefused(() -> HandoverChecks.checkOffer(config, offer, 0));
    }
}
