package org.lockstep.cli.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.Passwords;
import org.lockstep.server.admin.Fields;
import org.lockstep.server.http.Json;

/**
 * An admin server's answer with a list, such as that of {@code /page/history}.
 *
 * @param json the text as the server sent it
 * @param fields the parsed object
 */
@NullMarked
public record AdminResponse(String json, Fields fields) {
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final int READ_TIMEOUT_MILLIS = 30_000;
    private static final int BODY_BYTES_MAX = 16 << 20;

    /** The server responded, but not with the list. The message names the cause and the remedy. */
    public static final class RefusedException extends IOException {
        RefusedException(String message) {
            super(message);
        }
    }

    /**
     * @param credentials {@code USER:PASSWORD}, or null to see only what everybody may read
     * @param list the field that a proper response has
     * @param subject what the list is called in messages
     */
    public static AdminResponse fetch(
            Connector connector, URI url, @Nullable String credentials, String list, String subject)
            throws IOException {
        HttpURLConnection connection = connector.request(url, CONNECT_TIMEOUT_MILLIS, READ_TIMEOUT_MILLIS);
        authenticate(connection, credentials);
        try {
            return read(connection, credentials, list, subject);
        } finally {
            connection.disconnect();
        }
    }

    /** Adds {@code USER:PASSWORD} to a request, unless that is null. */
    public static void authenticate(HttpURLConnection connection, @Nullable String credentials) {
        if (credentials != null) {
            connection.setRequestProperty(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)));
        }
    }

    private static AdminResponse read(HttpURLConnection connection, @Nullable String user, String list, String subject)
            throws IOException {
        int status = connection.getResponseCode();
        if (status == HttpURLConnection.HTTP_NOT_FOUND) {
            throw new RefusedException("it keeps no " + subject + ": it is Apache ZooKeeper, or not an admin server");
        }
        boolean ok = status == HttpURLConnection.HTTP_OK;
        byte[] body;
        try (InputStream in = ok ? connection.getInputStream() : connection.getErrorStream()) {
            body = in == null ? new byte[0] : in.readNBytes(BODY_BYTES_MAX);
        }
        Fields fields = parse(body);
        if (ok && fields.map().get(list) instanceof List) {
            return new AdminResponse(new String(body, UTF_8), fields);
        }
        if (fields.map().get("error") instanceof String error) {
            boolean denied =
                    status == HttpURLConnection.HTTP_UNAUTHORIZED || status == HttpURLConnection.HTTP_FORBIDDEN;
            throw new RefusedException(error + (denied ? ". Cause: " + Passwords.explainDenial(user) : ""));
        }
        throw new IOException("unexpected response with HTTP status " + status);
    }

    /** Empty unless the body is a JSON object. */
    private static Fields parse(byte[] body) {
        try {
            return Fields.of(Json.parse(body));
        } catch (IOException notJson) {
            return Fields.of(null);
        }
    }
}
