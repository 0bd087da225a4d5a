package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reload asks for a restart only where one would change something, and quotes values as zoo.cfg has them. */
class ReloadAdviceTest {
    private static final long VERSION = 0x200000005L;
    private static final String THREE = lines(1, 2, 3);
    private static final String FIVE = lines(1, 2, 3, 4, 5);

    @TempDir
    private Path dir;

    private static String lines(int... ids) {
        StringBuilder lines = new StringBuilder();
        for (int id : ids) {
            lines.append("server." + id + "=zk" + id + ":2888:3888;2181\n");
        }
        return lines.toString();
    }

    private ServerConfig read(String text) throws Exception {
        Files.writeString(dir.resolve("myid"), "1");
        return ConfigReader.readFile(
                Files.writeString(dir.resolve("zoo.cfg"), "dataDir=" + dir + "\n" + text), System.getProperties());
    }

    private ServerConfig readDynamic(String lines) throws Exception {
        return read("reconfigEnabled=true\ndynamicConfigFile=" + Files.writeString(dir.resolve("first"), lines));
    }

    private static ServerConfig reconfigured(ServerConfig config, String lines, long version) throws Exception {
        return config.with(config.ensemble().with(ServerList.read(lines), version));
    }

    private ServerConfig rewritten(ServerConfig started, String lines) throws Exception {
        Path zooCfg = dir.resolve("zoo.cfg");
        DynamicConfigFile.of(started, zooCfg, directory -> {}).update(ServerList.read(lines), VERSION);
        return ConfigReader.readFile(zooCfg, System.getProperties());
    }

    @Test
    void theServersOwnRewriteIsNoChange() throws Exception {
        for (String own : List.of("=zk1", "=0.0.0.0")) {
            ServerConfig started = readDynamic(THREE.replace("=zk1", own));
            ServerConfig file = rewritten(started, FIVE);
            ConfigChange change = reconfigured(started, FIVE, VERSION).changeTo(file);
            assertEquals(List.of(), change.lines());
            assertEquals(List.of(), change.config().changeTo(file).lines());
            assertEquals(file.text(Setting.DYNAMIC_CONFIG_FILE), change.config().text(Setting.DYNAMIC_CONFIG_FILE));
        }
    }

    @Test
    void aRemovedServerKeepsItsLastRewrite() throws Exception {
        ServerConfig started = readDynamic(THREE);
        ServerConfig removed = reconfigured(started, lines(2, 3, 4), VERSION + 1);
        assertEquals(List.of(), removed.changeTo(rewritten(started, FIVE)).lines());
    }

    @Test
    void linesThatAreUntouchedOrFollowAReconfigAreNoChange() throws Exception {
        ServerConfig running = reconfigured(read(THREE), FIVE, VERSION);
        assertEquals(List.of(), running.changeTo(read(THREE)).lines());
        assertEquals(List.of(), running.changeTo(read(FIVE)).lines());
    }

    @Test
    void anEditedListIsComparedWithTheMembershipLineByLine() throws Exception {
        ServerConfig running = reconfigured(read(THREE), FIVE, VERSION);
        assertEquals(
                List.of(
                        "server.2 stays zk2:2888:3888:participant;0.0.0.0:2181:"
                                + " new:2888:3888:participant;0.0.0.0:2181 needs a rolling restart",
                        "server.5 stays zk5:2888:3888:participant;0.0.0.0:2181: unset needs a rolling restart",
                        "server.6 stays unset: zk6:2888:3888:participant;0.0.0.0:2181 needs a rolling restart"),
                running.changeTo(read(lines(1, 2, 3, 4, 6).replace("zk2", "new")))
                        .lines());
    }

    @Test
    void whatARestartWouldChangeIsStillReported() throws Exception {
        assertEquals(
                List.of("minView stays 2: 3 needs a restart"),
                read(THREE).changeTo(read(THREE + "minView=3")).lines());
        assertEquals(
                List.of("minView stays 3: 2 needs a restart", "bootstrap.expect stays 2: 3 needs a restart"),
                read(THREE + "minView=3\nbootstrap.expect=2")
                        .changeTo(read(THREE))
                        .lines());
        ServerConfig started = readDynamic(THREE);
        String moved = THREE.replaceFirst("2181", "2182");
        assertEquals(
                List.of("clientPort stays 2181: 2182 needs a restart"),
                reconfigured(started, moved, VERSION)
                        .changeTo(rewritten(started, moved))
                        .lines());
    }

    @Test
    void defaultsThatOnlyAnEnsembleHasAreNotListed() throws Exception {
        List<String> lines = read("clientPort=2181").changeTo(read(THREE)).lines();
        assertEquals(
                List.of("server.1", "server.2", "server.3"),
                lines.stream()
                        .filter(line -> line.contains("restart"))
                        .map(line -> line.split(" ")[0])
                        .toList());
    }

    @Test
    void theTlsPortComesAndGoesOnlyWithARestart() throws Exception {
        ServerConfig plain = read("clientPort=2181");
        ServerConfig secure = read("clientPort=2181\nsecureClientPort=2281\nssl.clientAuth=none\nssl.keyStore.location="
                + Files.writeString(dir.resolve("key.pem"), "-"));

        ConfigChange removal = secure.changeTo(plain);
        assertEquals(secure.tls(), removal.config().tls());
        assertEquals(List.of("secureClientPort stays 2281: 0 needs a restart"), removal.lines());
        assertEquals(plain.tls(), plain.changeTo(secure).config().tls());
    }

    @Test
    void aNewSecretInTheSameFileIsNamedAsAChange() throws Exception {
        Path secret = Files.writeString(dir.resolve("secret"), "a".repeat(16));
        String text = "clientPort=2181\nsessionSecretFile=" + secret;
        ServerConfig running = read(text);
        Files.writeString(secret, "b".repeat(16));
        assertEquals(
                List.of("sessionSecretFile has changed, which needs a restart"),
                running.changeTo(read(text)).lines());
    }

    @Test
    void anUnreadableFileIsReportedWithoutAClassName() {
        String message = assertThrows(ConfigException.class, () -> ConfigReader.readFile(dir, System.getProperties()))
                .getMessage();
        assertFalse(message.contains("java."), message);
    }
}
