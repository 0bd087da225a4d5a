package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class ConfigChangeTest {
    private static ServerConfig read(String... lines) throws ConfigException {
        Properties file = new Properties();
        file.setProperty("dataDir", "/data");
        file.setProperty("clientPort", "2181");
        for (String line : lines) {
            file.setProperty(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
        }
        return ConfigReader.read("zoo.cfg", file, new Properties());
    }

    @Test
    void nothingIsSaidOfWhatIsTheSame() throws ConfigException {
        assertEquals(List.of(), read("maxClientCnxns=60").changeTo(read()).lines());
    }

    @Test
    void liveSettingsTakeEffectAndTheOthersStay() throws ConfigException {
        ConfigChange change = read("4lw.commands.whitelist=stat").changeTo(read("maxClientCnxns=7", "fsyncPolicy=no-sync",
            "4lw.commands.whitelist=ruok,mntr", "skipACL=yes"));
        assertEquals(List.of("maxClientCnxns is now 7, was 60", "fsyncPolicy is now no-sync, was durable",
            "skipACL stays no: yes needs a restart", "4lw.commands.whitelist is now ruok,mntr, was stat",
            "skipACL=yes: ACL checks are off, so every client has full access (in an ensemble, once all voters have this setting)"), change.lines());
        assertEquals(7, change.config().maxClientCnxns());
        assertTrue(change.config().fourLetterWordEnabled("mntr"));
        assertFalse(change.config().fourLetterWordEnabled("stat"));
        assertFalse(change.config().skipAcl());
        assertTrue(change.config().fsyncPolicy().isLazy());
    }

    @Test
    void sessionTimeoutsFollowTheTickTimeThatStays() throws ConfigException {
        ServerConfig running = read("tickTime=2000");
        for (String limit : List.of("maxClientCnxns=60", "maxSessionTimeout=-1")) {
            ConfigChange change = running.changeTo(read("tickTime=500", limit));
            assertEquals(List.of("tickTime stays 2000: 500 needs a restart"), change.lines());
            assertEquals(4000, change.config().minSessionTimeoutMillis());
            assertEquals(40_000, change.config().maxSessionTimeoutMillis());
        }
        assertEquals(10_000, running.changeTo(read("tickTime=500", "maxSessionTimeout=10000")).config().maxSessionTimeoutMillis());
        assertEquals(40_000, read("tickTime=2000", "maxSessionTimeout=9000").changeTo(read("tickTime=500")).config()
            .maxSessionTimeoutMillis());
    }

    @Test
    void aDefaultSessionTimeoutNeverCrossesAGivenOne() throws ConfigException {
        ServerConfig running = read("tickTime=2000");
        assertEquals(1500, running.changeTo(read("tickTime=500", "maxSessionTimeout=1500")).config().minSessionTimeoutMillis());
        assertEquals(50_000, running.changeTo(read("tickTime=5000", "minSessionTimeout=50000")).config().maxSessionTimeoutMillis());
    }

    @Test
    void credentialsAreNotShown() throws ConfigException {
        ConfigChange change = read("DigestAuthenticationProvider.superDigest=super:a")
            .changeTo(read("DigestAuthenticationProvider.superDigest=super:b"));
        assertEquals("super:b", change.config().superDigest());
        assertFalse(change.lines().toString().contains("super:"), change.lines().toString());
        assertEquals(1, change.lines().size());
    }

    @Test
    void aSecondChangeIsComparedWithTheFirst() throws ConfigException {
        ServerConfig second = read().changeTo(read("maxCnxns=5")).config();
        assertEquals(List.of("maxCnxns is now 0, was 5"), second.changeTo(read()).lines());
    }
}
