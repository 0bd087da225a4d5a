package org.lockstep.server.sasl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import javax.security.auth.login.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.ensemble.EmbeddedEnsemble;

class JaasFileTest {
    private static final String CLEAN = """
            Server {
                org.apache.zookeeper.server.auth.DigestLoginModule required // Ann's and Bob's
                user_ann="it's #1 \\"é\\""
                user_bob="plain";
            };
            """;

    @TempDir
    Path directory;

    @AfterEach
    void forgetTheFile() {
        System.clearProperty(JaasSection.FILE_PROPERTY);
        Configuration.setConfiguration(null);
    }

    static Stream<Arguments> savedFilesMeanTheSameAsTheCleanOne() {
        return Stream.of(
                Arguments.of("UTF-8", CLEAN),
                Arguments.of("UTF-8", "\uFEFF" + CLEAN),
                Arguments.of("UTF-16", CLEAN.replace("\n", "\r\n")),
                Arguments.of("UTF-16LE", "\uFEFF" + CLEAN),
                Arguments.of("UTF-8", CLEAN.replace('\n', '\r')),
                Arguments.of("UTF-8", CLEAN.replace("\n", " # a \"note\n")),
                Arguments.of("UTF-8", CLEAN.replace("\"plain\"", "'plain'")),
                Arguments.of("UTF-8", CLEAN.replace("Server {", "server {")));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource
    void savedFilesMeanTheSameAsTheCleanOne(String charset, String text) throws Exception {
        JaasSection section = find(text.getBytes(charset));
        assertNotNull(section);
        assertEquals(Map.of("ann", "it's #1 \"é\"", "bob", "plain"), section.passwords());
    }

    @Test
    void onlyCommentsNeedNotBeUtf8() throws Exception {
        String text = "// café\nServer { Module required user_bob=\"plain\"; }; # größe\n";
        assertEquals(Map.of("bob", "plain"), find(text.getBytes("ISO-8859-1")).passwords());
        String message = assertThrows(ConfigException.class, () -> find(text.getBytes("UTF-16LE")))
                .getMessage();
        assertTrue(message.contains("jaas.conf") && message.contains("UTF-16 without a byte order mark"), message);
    }

    @Test
    void aSyntaxErrorNamesTheFileAndLine() {
        String message = assertThrows(
                        ConfigException.class,
                        () -> find(CLEAN.replace("user_bob=", "user_bob ").getBytes("UTF-16")))
                .getMessage();
        assertTrue(message.contains(directory.resolve("jaas.conf").toString()) && message.contains("Line 4"), message);
    }

    @ParameterizedTest
    @CsvSource({"Server, clients", "QuorumServer, servers"})
    void fipsModeRefusesPasswords(String section, String who) throws Exception {
        String learner = "QuorumLearner { Module required username=\"bob\" password=\"plain\"; };";
        find((CLEAN.replace("Server", section) + learner).getBytes(StandardCharsets.UTF_8));
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(directory, "no-sync", 3)
                .with("quorum.auth.enableSasl", "true")
                .with("fips-mode", "true")) {
            String refusal =
                    assertThrows(Exception.class, () -> ensemble.start(1)).getMessage();
            assertTrue(refusal.contains("forbids DIGEST-MD5, but the JAAS file has passwords for " + who), refusal);
        }
    }

    private JaasSection find(byte[] content) throws Exception {
        Path file = Files.write(directory.resolve("jaas.conf"), content);
        System.setProperty(JaasSection.FILE_PROPERTY, file.toString());
        Configuration.setConfiguration(null);
        return JaasSection.find("Server");
    }
}
