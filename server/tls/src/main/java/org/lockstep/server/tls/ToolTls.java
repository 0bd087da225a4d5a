package org.lockstep.server.tls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ClientProperties;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.TextFiles;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.Dialer;
import org.lockstep.wire.IoErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS settings of the command-line tools, and their TLS connections. The settings are ZooKeeper's client
 * properties, from the file that {@value #VARIABLE} names or else from system properties. Stores are loaded on first
 * use, so a command that meets no TLS port never fails over them, and again when one of the files changes. Thread-safe.
 */
@NullMarked
public final class ToolTls {
    public static final String VARIABLE = "ZK_CLIENT_CONFIG";
    private static final Logger LOG = LoggerFactory.getLogger(ToolTls.class);
    private static final String HOSTNAME_VERIFICATION = "zookeeper.ssl.hostnameVerification";

    private volatile Properties settings;
    /** What {@value #VARIABLE} names; empty if it is not set. */
    private final String file;

    private final boolean required;
    private final ServerStores server;
    private final boolean checksNames;
    private final Map<Boolean, ToolStores.Loaded> byHttps = new HashMap<>();
    /** The files as they were when the stores were last loaded. */
    private final Map<Boolean, List<String>> stampsByHttps = new HashMap<>();

    /** TLS cannot work with these settings. The message names the cause and the remedy. */
    public static final class Failure extends SSLException {
        public Failure(String message) {
            super(ClientText.inOneLine(message));
        }
    }

    private ToolTls(Properties settings, String file, ServerStores server, boolean checksNames) {
        this.settings = settings;
        this.file = file;
        this.required = !file.isEmpty();
        this.server = server;
        this.checksNames = checksNames;
    }

    /**
     * Reads the settings.
     *
     * @throws ConfigException if {@value #VARIABLE} names a file that cannot be read
     */
    public static ToolTls of(Map<String, String> environment, ServerStores server) throws ConfigException {
        String file = environment.getOrDefault(VARIABLE, "");
        Properties settings = read(file);
        boolean checksNames = !ToolStores.text(settings, HOSTNAME_VERIFICATION).equalsIgnoreCase("false");
        return new ToolTls(settings, file, server, checksNames);
    }

    private static Properties read(String file) throws ConfigException {
        Properties settings = new Properties();
        try {
            if (file.isEmpty()) {
                settings.putAll(System.getProperties());
            } else {
                String text = TextFiles.decode(Files.readAllBytes(Path.of(file)));
                settings.putAll(ClientProperties.parse(VARIABLE + "=" + file, text));
            }
        } catch (IOException | IllegalArgumentException e) {
            String reason = e instanceof IOException io ? IoErrors.reason(io) : e.getMessage();
            throw new ConfigException(
                    "cannot read " + VARIABLE + "=" + file + " (" + reason + "); name a file of client properties", e);
        }
        return settings;
    }

    /** For asking a server for its state, which sends no secret. ZooKeeper's script does the same. */
    public ToolTls withoutNameCheck() {
        return new ToolTls(settings, file, server, false);
    }

    /** Whether a password must not be sent without TLS. */
    public boolean isRequired() {
        return required;
    }

    /** Whether a port of an unknown kind probably speaks TLS. */
    public boolean isExpected() {
        return required || server.tlsOnly() || Boolean.parseBoolean(settings.getProperty("zookeeper.client.secure"));
    }

    /** Whether there are any TLS settings, so that the user may count on encryption. */
    public boolean isConfigured() {
        return isExpected()
                || ToolStores.namesAStore(settings)
                || !server.keyStores().isEmpty();
    }

    /** For admin ports if {@code https}, and otherwise for client ports. */
    public SSLContext context(boolean https) throws Failure {
        return loaded(https).context();
    }

    /**
     * For the client ports of these hosts. ZooKeeper's client replaces an IP address by the result of a reverse lookup,
     * so the host of its connection may not be the one that the user gave.
     */
    public SSLContext contextFor(List<String> hosts) throws Failure {
        return load(false, hosts).context();
    }

    private synchronized ToolStores.Loaded loaded(boolean https) throws Failure {
        ToolStores.Loaded loaded = byHttps.get(https);
        List<String> stamps = stamps();
        if (loaded == null) {
            loaded = load(https, List.of());
        } else if (!stamps.equals(stampsByHttps.get(https))) {
            loaded = reload(https, loaded);
        }
        byHttps.put(https, loaded);
        stampsByHttps.put(https, stamps);
        return loaded;
    }

    /** A renewal may be half written. The old stores then serve until the next change. */
    private ToolStores.Loaded reload(boolean https, ToolStores.Loaded old) {
        try {
            if (required && Files.isRegularFile(Path.of(file))) {
                settings = read(file);
            }
            return load(https, List.of());
        } catch (ConfigException | Failure e) {
            LOG.warn("Keeping the previous TLS certificates: {}", e.getMessage());
            return old;
        }
    }

    private List<String> stamps() {
        return Stream.concat(Stream.of(Path.of(file)).filter(path -> required), ToolStores.files(settings, server))
                .map(ToolTls::stampOf)
                .toList();
    }

    /** A pipe can be read only once, so it never counts as changed. */
    private static String stampOf(Path path) {
        try {
            BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
            return found.isRegularFile()
                    ? found.fileKey() + " " + found.lastModifiedTime() + " " + found.size() + " "
                            + Files.isReadable(path)
                    : "";
        } catch (IOException missing) {
            return "";
        }
    }

    private ToolStores.Loaded load(boolean https, List<String> hosts) throws Failure {
        // As a JVM flag, the property is meant for ZooKeeper's client, and has never applied to HTTPS.
        boolean checksHost = checksNames || (https && !required);
        try {
            return new ToolStores(settings, server, !required).load(https, checksHost, hosts);
        } catch (ConfigException e) {
            throw new Failure(String.valueOf(e.getMessage()));
        }
    }

    /** Connects and completes the handshake. The timeout stays in force for reads. */
    public SSLSocket connect(InetSocketAddress address, boolean https, int timeoutMillis) throws IOException {
        Socket plain = Dialer.PLAIN.connect(address, timeoutMillis);
        try {
            plain.setSoTimeout(timeoutMillis);
            SSLSocket socket = (SSLSocket) context(https)
                    .getSocketFactory()
                    .createSocket(plain, address.getHostString(), address.getPort(), true);
            if (checksNames) { // for a context from a supplier class
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
            }
            socket.startHandshake();
            return socket;
        } catch (IOException e) {
            plain.close();
            throw explainHandshake(e, https);
        }
    }

    /**
     * Sends {@code request} over a new connection, and returns at most {@code bytesMax} of the response. Under TLS 1.3,
     * only this shows whether the server has accepted the client's certificate.
     */
    public String ask(InetSocketAddress address, boolean https, String request, int bytesMax, int timeoutMillis)
            throws IOException {
        try (SSLSocket socket = connect(address, https, timeoutMillis)) {
            boolean presented = socket.getSession().getLocalCertificates() != null;
            byte[] response;
            try {
                socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                response = socket.getInputStream().readNBytes(bytesMax);
            } catch (SocketTimeoutException e) {
                throw e;
            } catch (IOException e) {
                throw ended(" (" + IoErrors.reason(e) + ")", presented, https);
            }
            if (response.length == 0) {
                throw ended("", presented, https);
            }
            return new String(response, StandardCharsets.UTF_8);
        }
    }

    /** Returns {@code e} itself if nothing shows that the port speaks TLS. */
    private IOException explainHandshake(IOException e, boolean https) throws Failure {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof ToolTrust.RejectedException) {
                return new Failure(cause.getMessage() + loaded(https).skipped());
            }
        }
        String reason = IoErrors.reason(e);
        return !(e instanceof Failure) && reason.contains("fatal alert")
                ? ended(" (" + reason + ")", loaded(https).hasKey(), https)
                : e;
    }

    private Failure ended(String reason, boolean presented, boolean https) throws Failure {
        String start = "it ended the TLS connection" + reason;
        if (presented) {
            return new Failure(start + "; check that it trusts the client certificate, and see its log");
        }
        String remedy = loaded(https).hasKey()
                ? "use a certificate from a CA in the server's trust store"
                : remedy(ToolStores.KEY_STORE, "a client key and certificate");
        return new Failure(start + ", and no client certificate was presented; " + remedy
                + loaded(https).skipped());
    }

    static String remedy(String store, String content) {
        return "set " + store + ".location to " + content + ", in the file that " + VARIABLE
                + " names (see docs/reference/cli.md)";
    }
}
