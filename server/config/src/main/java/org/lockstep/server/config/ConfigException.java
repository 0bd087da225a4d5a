package org.lockstep.server.config;

import java.util.Collection;
import java.util.stream.Collectors;

/**
 * A configuration that a server must not start with. The message has one line for the operator per reason: where, which key,
 * which value, what to do. The process that gets it prints them and exits with ZooKeeper's code for an invalid invocation.
 */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Line breaks in {@code message} become spaces: values come from files and must not break the one line. */
    public ConfigException(String message) {
        super(oneLine(message));
    }

    public ConfigException(String message, Throwable cause) {
        super(oneLine(message), cause);
    }

    /** For several reasons at once: each of {@code lines} is a message of its own. */
    ConfigException(Collection<String> lines) {
        super(lines.stream().map(ConfigException::oneLine).collect(Collectors.joining("\n")));
    }

    private static String oneLine(String message) {
        return message.replaceAll("\\s*[\\r\\n]+\\s*", " ");
    }
}
