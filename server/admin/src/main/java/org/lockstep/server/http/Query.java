package org.lockstep.server.http;

import java.io.InputStream;
import java.util.Map;

/**
 * What somebody asks for.
 *
 * @param method {@code GET}, {@code HEAD} or {@code POST}
 * @param path without the parameters, decoded
 * @param parameters the first value of each
 * @param authorization the header of that name; null when there is none
 * @param from who asks
 * @param body of a POST, to be read once; null when there is none
 */
record Query(String method, String path, Map<String, String> parameters, String authorization, Origin from, InputStream body) {
    boolean isPost() {
        return method.equals("POST");
    }

    /** The parameter {@code name}, or {@code other} when it is missing or no number. */
    long number(String name, long other) {
        try {
            return Long.parseLong(parameters.getOrDefault(name, ""));
        } catch (NumberFormatException e) {
            return other;
        }
    }
}
