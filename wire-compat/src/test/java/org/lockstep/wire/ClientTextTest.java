package org.lockstep.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;

class ClientTextTest {
    @Test
    void isOneShortLine() {
        assertEquals("/a b/ü", ClientText.shown("/a b/ü"));
        assertEquals("x?2026 ERROR y??", ClientText.shown("x\n2026 ERROR y\r\u2028"));
        assertEquals("x".repeat(200) + "...", ClientText.shown("x".repeat(1000)));
        assertNull(ClientText.shown(null));
    }

    @Test
    void hasNoFormatCharacters() {
        assertEquals("/a?b?c?d?", ClientText.shown("/a\u202eb\u2066c\u200bd" + Character.toString(0xe0041)));
    }
}
