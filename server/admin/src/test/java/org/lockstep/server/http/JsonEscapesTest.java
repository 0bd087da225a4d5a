package org.lockstep.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonEscapesTest {
    @Test
    void formatCharactersAreEscapedAndLettersAreNot() throws IOException {
        String override = Character.toString(0x202e);
        Map<String, String> answer = Map.of("/" + override, "größe" + override + "\n" + Character.toString(0xe0041));
        byte[] json = Json.bytes(answer);

        assertEquals("{\n  \"/\\u202E\" : \"größe\\u202E\\n\\uDB40\\uDC41\"\n}", new String(json, UTF_8));
        assertEquals(answer, Json.parse(json));
    }
}
