package org.lockstep.server.sessions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SessionFilterTest {
    @ParameterizedTest
    @CsvSource({"0x10, 16", "1f, 31", "10, 10", "0xffffffffffffffff, -1", "18446744073709551615, -1", "-1, -1"})
    void anIdIsHexOrDecimal(String text, long id) {
        assertEquals(new SessionFilter.ById(id), SessionFilter.parse(text));
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.7, 10.0.0.7, 0",
        "10.0.0.7:4711, 10.0.0.7, 4711",
        "::1, 0:0:0:0:0:0:0:1, 0",
        "[::1]:4711, 0:0:0:0:0:0:0:1, 4711"
    })
    void anAddressMayHaveAPort(String text, String host, int port) {
        assertEquals(new SessionFilter.ByAddress(host, port), SessionFilter.parse(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "0x", "0x10000000000000000", "/locks/", "10.0.0"})
    void anythingElseIsRefused(String text) {
        assertNull(SessionFilter.parse(text));
    }
}
