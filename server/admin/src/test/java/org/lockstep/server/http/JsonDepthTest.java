package org.lockstep.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** {@link Json#parse} recurses, and relies on Jackson's limit on nesting. */
class JsonDepthTest {
    @Test
    void deeplyNestedInputIsInvalidAndDoesNotOverflowTheStack() {
        assertThrows(
                IOException.class, () -> Json.parse("[{\"a\":".repeat(100_000).getBytes(UTF_8)));
    }
}
