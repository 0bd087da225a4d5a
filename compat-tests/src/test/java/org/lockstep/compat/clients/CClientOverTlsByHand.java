package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No part of the normal run, as Debian builds the C client without TLS; docs/HACKING.md says how to get one with. */
class CClientOverTlsByHand {
    @Test
    void createsANode(@TempDir Path directory) throws Exception {
        String program = System.getProperty("c.client.tls");
        assertNotNull(program, "name the program: -Dc.client.tls=FILE");
        try (TlsServer server = new TlsServer(directory, "pem", settings -> { })) {
            String key = server.keys.keyFile("c", server.keys.client("CN=c"), "pem").toString();
            String files = String.join(",", server.keys.trustFile("pem").toString(), key, key, "no-password");
            String said = OtherLanguagesTest.run(directory, program, "-h", "127.0.0.1:" + server.securePort, "-s", files,
                    "-c", "create /over-tls");
            assertTrue(said.contains("[/over-tls]: rc = 0"), said);
        }
    }
}
