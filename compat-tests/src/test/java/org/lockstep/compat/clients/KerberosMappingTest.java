package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Properties;
import org.apache.zookeeper.server.auth.KerberosName;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.KerberosRules;
import org.lockstep.server.config.ServerConfig;

/** {@code security.auth_to_local} gives the same names as in ZooKeeper, and refuses the same principals. */
@NullMarked
class KerberosMappingTest {
    private static final String KEY = "security.auth_to_local";
    private static final String LOCAL_REALM = new KerberosName("anybody").getDefaultRealm();
    private static final List<String> NAMES = List.of("alice", "admin", "banana/db1.a.test", "http/web12");
    private static final List<String> REALMS = List.of(LOCAL_REALM, "A.TEST", "B.TEST");

    @AfterEach
    void restore() throws IOException {
        System.clearProperty("zookeeper." + KEY);
        KerberosName.setConfiguration();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DEFAULT",
                "DEFAULTDEFAULT",
                "RULE:[2:$1@$0](.*@A.TEST)s/@A.TEST//DEFAULT",
                "RULE:[1:$1@$0](.*@A.TEST)s/@.*//RULE:[2:$1@$0](.*@B.TEST)s/@.*/-b/DEFAULT",
                "RULE:[2:$1]s/a/b/gRULE:[1:$1]s/a/b/",
                "RULE:[1:$1](admin)DEFAULT",
                "RULE:[1:$1]RULE:[2:$2]",
                " \tRULE:[2:$1;$2](^.*;web\\d+$)s/^(.*);.*$/$1-web/\n\n DEFAULT \n",
                "RULE:[1:with blank]",
                "RULE:[1:$1@$0] DEFAULT",
                "RULE:[0:$0]",
                "RULE:[3:$1] DEFAULT",
                "RULE:[01:$01]",
                "RULE:[1:$10] DEFAULT",
                "RULE:[1:$1$2] DEFAULT",
                "RULE:[1:$1$] DEFAULT",
                "RULE:[1:$1]s/a/$5/ DEFAULT",
                "RULE:[1:$1]() DEFAULT",
                "RULE:[1:$1]s//x/g",
                // ZooKeeper admits nobody with these.
                "",
                "DEFAULTS",
                "DEFAULT,DEFAULT",
                "RULE:[:$1]",
                "RULE:[1:$1]s/a/b/L",
                "RULE:[1:$1](a(b)) DEFAULT",
                "RULE:[1:$1]([) DEFAULT"
            })
    void mapsAsZooKeeperDoes(String text) throws ConfigException {
        Properties zooCfg = new Properties();
        zooCfg.setProperty("dataDir", "/unused");
        zooCfg.setProperty("clientPort", "2181");
        zooCfg.setProperty(KEY, text);
        KerberosRules rules = ServerConfig.isolated(zooCfg).sasl().rules();
        for (String name : NAMES) {
            for (String realm : REALMS) {
                assertEquals(
                        ofZooKeeper(text, name + "@" + realm),
                        rules.shortName(List.of(name.split("/")), realm, LOCAL_REALM),
                        name + "@" + realm);
            }
        }
    }

    private static @Nullable String ofZooKeeper(String rules, String principal) {
        System.setProperty("zookeeper." + KEY, rules);
        try {
            KerberosName.setConfiguration();
            return new KerberosName(principal).getShortName();
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException refused) {
            return null;
        }
    }
}
