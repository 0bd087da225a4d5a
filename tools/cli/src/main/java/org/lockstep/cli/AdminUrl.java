package org.lockstep.cli;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;

/** Builds URLs of an admin server from what the user typed or configured. */
@NullMarked
final class AdminUrl {
    private static final int PORT_MAX = 65_535;

    private AdminUrl() {}

    /** The URL of {@code path} at {@code [http[s]://]HOST:PORT}; empty if that is not a valid address. */
    static Optional<URI> parse(String server, String path) {
        String base = server.matches("https?://.*") ? server : "http://" + server;
        try {
            URI url = new URI(base.replaceFirst("/$", "") + path);
            return url.getHost() == null || url.getPort() > PORT_MAX ? Optional.empty() : Optional.of(url);
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    /** The admin server of a zoo.cfg, as {@code http[s]://HOST:PORT}. */
    static String configuredAddress(Properties settings) {
        String host = setting(settings, "admin.serverAddress", "0.0.0.0");
        if (host.equals("0.0.0.0")) {
            host = "127.0.0.1";
        } else if (host.contains(":") && !host.startsWith("[")) {
            host = "[" + host + "]";
        }
        String scheme = Boolean.parseBoolean(settings.getProperty("admin.forceHttps")) ? "https://" : "http://";
        return scheme + host + ":" + setting(settings, "admin.serverPort", "8080");
    }

    static String setting(Properties settings, String key, String fallback) {
        String value = settings.getProperty(key, "");
        return value.isEmpty() ? fallback : value;
    }
}
