package org.lockstep.cli.top;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.cli.connect.AdminResponse;
import org.lockstep.cli.connect.Connector;
import org.lockstep.server.http.Json;

/** Fetches {@code /commands/ensemble} from an admin server. */
@NullMarked
public final class EnsembleMetrics {
    private static final int TIMEOUT_MILLIS = 5_000;

    private EnsembleMetrics() {}

    /** Returns the parsed JSON object. {@code user} is {@code USER:PASSWORD}, or null. */
    public static Map<?, ?> fetch(Connector connector, URI url, @Nullable String user) throws IOException {
        HttpURLConnection connection = connector.request(url, TIMEOUT_MILLIS, TIMEOUT_MILLIS);
        AdminResponse.authenticate(connection, user);
        if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
            throw new IOException(
                    "HTTP status " + connection.getResponseCode() + " " + connection.getResponseMessage());
        }
        try (InputStream in = connection.getInputStream()) {
            if (!(Json.parse(in.readAllBytes()) instanceof Map<?, ?> response)) {
                throw new IOException("the response is not a JSON object");
            }
            Object error = response.get("error");
            if (error != null) {
                throw new IOException(error.toString());
            }
            return response;
        }
    }
}
