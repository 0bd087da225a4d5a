package org.lockstep.wire;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/** Sends a four-letter word to a client port. */
@NullMarked
public final class WordClient {
    private static final int RESPONSE_BYTES_MAX = 4 << 20;

    private WordClient() {}

    /** Returns the response, or an empty string if the server is down or does not respond in time. */
    public static String ask(InetSocketAddress server, String word, int timeoutMillis) {
        return ask(Dialer.PLAIN, server, word, timeoutMillis);
    }

    /** The same for a port that may speak TLS. */
    public static String ask(Dialer dialer, InetSocketAddress server, String word, int timeoutMillis) {
        try {
            return send(dialer, server, word, timeoutMillis);
        } catch (IOException e) {
            return "";
        }
    }

    /** Like {@link #ask}, for a caller that needs to know why there is no response. */
    public static String send(Dialer dialer, InetSocketAddress server, String word, int timeoutMillis)
            throws IOException {
        try (Socket socket = dialer.connect(server, timeoutMillis)) {
            socket.setSoTimeout(timeoutMillis);
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(RESPONSE_BYTES_MAX), StandardCharsets.UTF_8);
        }
    }
}
