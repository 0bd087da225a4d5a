package org.lockstep.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Base64TextTest {
    @Test
    void decodesWhatTheJdkEncodesWithAndWithoutPadding() {
        Random random = new Random(1);
        for (int length = 0; length < 300; length++) {
            byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            Base64.Encoder encoder = Base64.getEncoder();
            assertArrayEquals(bytes, Base64Text.decode(encoder.encodeToString(bytes)));
            assertArrayEquals(bytes, Base64Text.decode(encoder.withoutPadding().encodeToString(bytes)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"=", "==", "====", "A", "A=", "A===", "AA=", "AAA==", "AAAA=", "AAAAA", "AA==AA==", "=AAA"})
    void rejectsWrongLengthsAndPadding(String text) {
        assertNull(Base64Text.decode(text));
    }

    @ParameterizedTest
    @ValueSource(chars = {0, '\n', ' ', '-', '_', ':', 0x7f, 0x80, 0xff, 'A' + 0x100, 0xffff})
    void rejectsOtherCharactersAnywhere(char other) {
        for (int position = 0; position < 8; position++) {
            StringBuilder text = new StringBuilder("AAAAAAAA");
            text.setCharAt(position, other);
            assertNull(Base64Text.decode(text.toString()));
        }
    }
}
