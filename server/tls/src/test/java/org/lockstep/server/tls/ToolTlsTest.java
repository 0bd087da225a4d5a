package org.lockstep.server.tls;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class ToolTlsTest {
    @ParameterizedTest
    @ValueSource(strings = {"zookeeper.ssl.truststore.location=%s", "zookeeper.ssl.trustStore.location=\"%s\" # ours"})
    void theFileIsReadAsItsAuthorMeantIt(String line, @TempDir Path directory) throws Exception {
        Path store = directory.resolve("missing.pem");
        Path file = Files.writeString(directory.resolve("client.properties"), line.formatted(store));
        ToolTls tls = ToolTls.of(Map.of(ToolTls.VARIABLE, file.toString()), ServerStores.NONE);

        String failure = String.valueOf(
                assertThrows(ToolTls.Failure.class, () -> tls.context(false)).getMessage());

        assertTrue(failure.contains(store.toString()) && !failure.contains("ours"), failure);
    }
}
