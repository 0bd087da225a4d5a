package org.lockstep.backup;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/** The admin server of a running server, which is asked for its state. */
public final class SnapshotSource {
    /** The user of a backup without a password. The server's token takes the place of that. */
    public static final String ANYBODY = "backup:";
    /** Where a server tells a caller on its host in which directory {@link #TOKEN_FILE} is. */
    public static final String TOKEN_URL = "/backup-token";
    public static final String TOKEN_FILE = "backup-token";
    private static final int TOKEN_BYTES_MAX = 64;
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(5);
    public static final int DEFAULT_TIMEOUT_SECONDS = 120;
    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;
    private static final int GONE = 410;
    private static final int UPGRADE_REQUIRED = 426;
    private static final int UNAVAILABLE = 503;
    private static final int ERROR_BYTES_MAX = 16 << 10;
    private static final Pattern ERROR = Pattern.compile("\"error\"\\s*:\\s*\"((?:[^\"\\\\]++|\\\\.)*+)\"");

    private final String server;
    private final Locator locator;
    private final Supplier<String> configured;
    /** Stays in use until the server denies it, because the file and the servers do not change at the same moment. */
    private volatile String credentials;
    private final Duration timeout;
    private HttpClient http;

    /** The server says no; the message says why. */
    public static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;
        final int status;

        RefusedException(int status, String message) {
            super(message);
            this.status = status;
        }

        static RefusedException gone(String message) {
            return new RefusedException(GONE, message);
        }

        /** Whether the server cannot continue this backup. */
        boolean isGone() {
            return status == GONE;
        }

        boolean isDenied() {
            return status == UNAUTHORIZED || status == FORBIDDEN;
        }
    }

    /** Something to be done with one server. */
    public interface Attempt<T> {
        T at(SnapshotSource server) throws IOException, InterruptedException;
    }

    /** Finds the admin server's {@code http[s]://HOST:PORT}, on any thread. */
    public interface Locator {
        String url() throws IOException;

        /** Asked only for an https URL. Null for the JDK's default. */
        default SSLContext tls() throws IOException {
            return null;
        }

        /** A request to that URL got no response or needs HTTPS, so the server may have been restarted with other settings. */
        default void failed() {}
    }

    /** Without a password. */
    SnapshotSource(String server) {
        this(server, null, Duration.ofSeconds(DEFAULT_TIMEOUT_SECONDS));
    }

    /**
     * @param server {@code HOST:PORT}, with {@code https://} before it if it speaks TLS
     * @param credentials {@code USER:PASSWORD}, or null
     * @param timeout how long the server may send nothing: a machine that has lost its power ends no connection
     */
    public SnapshotSource(String server, String credentials, Duration timeout) {
        this(server, () -> server.contains("://") ? server : "http://" + server, () -> credentials, timeout);
    }

    /**
     * The same, for a server whose URL is looked up before each request. {@code server} is its name in messages.
     *
     * @param credentials is asked again when the server denies access, on any thread
     */
    public SnapshotSource(String server, Locator locator, Supplier<String> credentials, Duration timeout) {
        this.server = server;
        this.locator = locator;
        this.configured = credentials;
        this.credentials = credentials.get();
        this.timeout = timeout;
    }

    /**
     * Tries the servers in turn until one succeeds.
     *
     * @throws IOException at once if the backup directory is at fault; otherwise a denial of access, or else the last failure
     */
    public static <T> T fromAny(List<SnapshotSource> servers, Consumer<String> log, Attempt<T> attempt)
            throws IOException, InterruptedException {
        IOException failure = null;
        for (SnapshotSource server : servers) {
            try {
                return attempt.at(server);
            } catch (TargetException | FileSystemException e) {
                throw e;
            } catch (IOException e) {
                if (servers.size() > 1) {
                    log.accept("Cannot back up " + server + ": " + (e.getMessage() == null ? e : e.getMessage()));
                }
                failure = failure instanceof RefusedException refused && refused.isDenied() ? failure : e;
            }
        }
        throw failure;
    }

    /** What the operator has configured by now; null for no password. */
    String configuredCredentials() {
        return configured.get();
    }

    /**
     * Checks the rights for a continuous backup, without starting one. A server that cannot answer now passes.
     *
     * @throws RefusedException if the server denies them
     */
    public void requireRightToFollow() throws RefusedException, InterruptedException {
        try {
            ask("form=state&ensemble=none", CHECK_TIMEOUT).body().close(); // the server checks the rights first
        } catch (IOException e) {
            if (e instanceof RefusedException refused && refused.isDenied()) {
                throw refused;
            }
        }
    }

    HttpResponse<InputStream> askForSnapshot() throws IOException, InterruptedException {
        return send("streaming=true", timeout, credentials);
    }

    /** Asks for a part of a continuous backup. */
    HttpResponse<InputStream> ask(String parameters) throws IOException, InterruptedException {
        return ask(parameters, timeout);
    }

    /** The same with a timeout of at most {@code patience}. */
    HttpResponse<InputStream> ask(String parameters, Duration patience) throws IOException, InterruptedException {
        Duration limit = patience.compareTo(timeout) < 0 ? patience : timeout;
        String tried = credentials;
        try {
            return send(parameters, limit, tried);
        } catch (RefusedException e) {
            if (!e.isDenied()) {
                throw e;
            }
            String password = configured.get();
            String latest = password == null ? readToken(limit) : password;
            if (latest == null || latest.equals(tried)) {
                throw e;
            }
            credentials = latest;
            return send(parameters, limit, latest);
        }
    }

    /** The credentials of the server's own user; null if this process runs on another host or as another user. */
    private String readToken(Duration limit) throws IOException, InterruptedException {
        String url = locator.url();
        HttpResponse<InputStream> response = client(url)
                .send(HttpRequest.newBuilder(URI.create(url + TOKEN_URL)).timeout(limit).build(), head -> new TimedBody(limit));
        String text = text(response);
        if (response.statusCode() == UNAVAILABLE) {
            throw refusal(UNAVAILABLE, text, "");
        }
        if (response.statusCode() != OK) {
            return null;
        }
        try (InputStream file = Files.newInputStream(Path.of(text, TOKEN_FILE))) {
            return ANYBODY + new String(file.readNBytes(TOKEN_BYTES_MAX), StandardCharsets.UTF_8);
        } catch (IOException | InvalidPathException unreadable) {
            return null;
        }
    }

    private HttpResponse<InputStream> send(String parameters, Duration limit, String user) throws IOException, InterruptedException {
        String url = locator.url();
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/commands/snapshot?" + parameters))
                .header("Authorization", authorization(user == null ? ANYBODY : user)).timeout(limit).build();
        try {
            return accepted(client(url).send(request, head -> new TimedBody(limit)), user);
        } catch (HttpTimeoutException e) {
            throw e instanceof HttpConnectTimeoutException ? e : TimedBody.timedOut(limit);
        } catch (RefusedException e) {
            if (e.status == UPGRADE_REQUIRED) {
                locator.failed();
            }
            throw e;
        } catch (IOException e) {
            locator.failed();
            throw e;
        }
    }

    /** ZooKeeper knows only the digest scheme, whose header can carry nothing but visible ASCII characters. */
    private static String authorization(String credentials) {
        return credentials.matches("[!-~]*") ? "digest " + credentials
                : "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
    }

    private HttpClient client(String url) throws IOException {
        SSLContext tls = url.startsWith("https:") ? locator.tls() : null;
        synchronized (this) {
            if (http == null || tls != null && http.sslContext() != tls) {
                HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(10));
                http = (tls == null ? builder : builder.sslContext(tls)).build();
            }
            return http;
        }
    }

    private HttpResponse<InputStream> accepted(HttpResponse<InputStream> response, String user) throws IOException {
        if (response.statusCode() != OK || !"application/octet-stream".equals(response.headers().firstValue("Content-Type").orElse(""))) {
            String cause = response.statusCode() == FORBIDDEN ? ". Cause: " + Passwords.explainDenial(user) : "";
            throw refusal(response.statusCode(), text(response), cause);
        }
        return response;
    }

    private static String text(HttpResponse<InputStream> response) throws IOException {
        try (InputStream body = response.body()) {
            return new String(body.readNBytes(ERROR_BYTES_MAX), StandardCharsets.UTF_8).strip();
        }
    }

    private RefusedException refusal(int status, String body, String cause) {
        Matcher error = ERROR.matcher(body);
        return new RefusedException(status, server + " refused to send a snapshot: " + (error.find() ? error.group(1) : body) + cause);
    }

    @Override
    public String toString() {
        return server;
    }
}
