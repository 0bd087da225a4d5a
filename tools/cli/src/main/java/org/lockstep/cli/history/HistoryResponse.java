package org.lockstep.cli.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.Passwords;
import org.lockstep.cli.connect.Connector;
import org.lockstep.server.http.Json;

/**
 * An admin server's answer to {@code /page/history}.
 *
 * @param json the text as the server sent it
 * @param fields the parsed object
 */
@NullMarked
public record HistoryResponse(String json, Map<?, ?> fields) {
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final int READ_TIMEOUT_MILLIS = 30_000;
    private static final int BODY_BYTES_MAX = 16 << 20;

    /** The server responded, but not with a history. The message names the cause and the remedy. */
    public static final class RefusedException extends IOException {
        RefusedException(String message) {
            super(message);
        }
    }

    /** The part of the URL after the port. */
    public static String request(String path, int limit) {
        return "/page/history?path=" + URLEncoder.encode(path, UTF_8) + "&limit=" + limit;
    }

    /** @param credentials {@code USER:PASSWORD}, or null to see only what everybody may read */
    public static HistoryResponse fetch(Connector connector, URI url, @Nullable String credentials) throws IOException {
        HttpURLConnection connection = connector.request(url, CONNECT_TIMEOUT_MILLIS, READ_TIMEOUT_MILLIS);
        if (credentials != null) {
            connection.setRequestProperty(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)));
        }
        try {
            return read(connection, credentials);
        } finally {
            connection.disconnect();
        }
    }

    private static HistoryResponse read(HttpURLConnection connection, @Nullable String user) throws IOException {
        int status = connection.getResponseCode();
        if (status == HttpURLConnection.HTTP_NOT_FOUND) {
            throw new RefusedException("it keeps no history: it is Apache ZooKeeper, an older release of Lockstep,"
                    + " or not an admin server");
        }
        boolean ok = status == HttpURLConnection.HTTP_OK;
        byte[] body;
        try (InputStream in = ok ? connection.getInputStream() : connection.getErrorStream()) {
            body = in == null ? new byte[0] : in.readNBytes(BODY_BYTES_MAX);
        }
        Map<?, ?> fields = parse(body);
        if (ok && fields.get("changes") instanceof List) {
            return new HistoryResponse(new String(body, UTF_8), fields);
        }
        if (fields.get("error") instanceof String error) {
            boolean denied =
                    status == HttpURLConnection.HTTP_UNAUTHORIZED || status == HttpURLConnection.HTTP_FORBIDDEN;
            throw new RefusedException(error + (denied ? ". Cause: " + Passwords.explainDenial(user) : ""));
        }
        throw new IOException("unexpected response with HTTP status " + status);
    }

    /** Empty unless the body is a JSON object. */
    private static Map<?, ?> parse(byte[] body) {
        try {
            return Json.parse(body) instanceof Map<?, ?> fields ? fields : Map.of();
        } catch (IOException notJson) {
            return Map.of();
        }
    }
}
