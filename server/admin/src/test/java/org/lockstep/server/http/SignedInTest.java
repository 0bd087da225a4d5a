package org.lockstep.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SignedInTest {
    @ParameterizedTest
    @ValueSource(strings = {"Basic Ym9iOnNlY3JldA==", "basic  Ym9iOnNlY3JldA", "digest bob:secret"})
    void takesBasicAndDigest(String header) {
        assertEquals("bob:secret", userAndPassword(header));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Basic", "Basic =", "Basic bob:secret", "Basic Ym9i", "Basic Ym9iOnNlY3JldA=", "Basic éééé"})
    void aMalformedValueProvesNothing(String header) {
        assertNull(userAndPassword(header));
    }

    private static String userAndPassword(String header) {
        return SignedIn.userAndPassword(new Query("GET", "/", Map.of(), header, null, null));
    }
}
