package org.lockstep.server.http;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * What goes back: an HTTP status, a content type and the content.
 *
 * @param download the content that is made while it is sent; null when it is {@code body}
 */
record Answer(int status, String type, byte[] body, Download download) {
    private static final String HTML = "text/html; charset=utf-8";
    private static final String BINARY = "application/octet-stream";
    private static final String TEXT = "text/plain; charset=utf-8";

    Answer(int status, String type, byte[] body) {
        this(status, type, body, null);
    }

    static Answer of(Download download) {
        return new Answer(200, BINARY, null, download);
    }

    static Answer binary(byte[] bytes) {
        return new Answer(200, BINARY, bytes);
    }

    static Answer json(int status, Object value) {
        return new Answer(status, "application/json", Json.bytes(value));
    }

    static Answer error(int status, String message) {
        return json(status, Map.of("error", message));
    }

    static Answer html(String text) {
        return new Answer(200, HTML, text.getBytes(StandardCharsets.UTF_8));
    }

    static Answer text(int status, String text) {
        return new Answer(status, TEXT, text.getBytes(StandardCharsets.UTF_8));
    }
}
