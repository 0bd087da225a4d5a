package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules as they are written for Hadoop and ZooKeeper. */
class KerberosRulesTest {
    private static final String RULES = """
        RULE:[1:$1@$0](admin@OTHER\\.ORG)s/.*/root/
        RULE:[2:$1;$2](^.*;web\\d+$)s/^(.*);.*$/$1-web/
        RULE:[2:$1]s/a/b/g RULE:[1:$1@$0](.*@OTHER\\.ORG)s/@.*//
        DEFAULT""";

    @ParameterizedTest
    @CsvSource({"alice, HERE, alice", "admin, OTHER.ORG, root", "bob, OTHER.ORG, bob", "bob, THIRD.ORG,", "http/web12, HERE, http-web",
        "banana/db1, ANY, bbnbnb", "a/b/c, HERE, a", "a/b/c, OTHER.ORG,"})
    void theFirstThatFitsGivesTheName(String name, String realm, String shortName) {
        assertEquals(shortName, KerberosRules.parse(RULES).shortName(List.of(name.split("/")), realm, "HERE"));
    }

    @Test
    void whatIsNoSimpleNameIsNone() {
        assertEquals(null, KerberosRules.parse("RULE:[1:$1@$0] DEFAULT").shortName(List.of("alice"), "HERE", "HERE"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "RULE:[1:$1", "DEFAULTS", "DEFAULT, DEFAULT", "RULE:[1:$1](a(b)s/a/b/", "RULE:[1:$1]s/a/b/L"})
    void saysWhereItIsWrong(String text) {
        assertThrows(IllegalArgumentException.class, () -> KerberosRules.parse(text));
    }
}
