package org.lockstep.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;

/** Prints values of a configuration file as the server reads them. The scripts have no parser of their own. */
@NullMarked
public final class ConfigQuery {
    private ConfigQuery() {}

    /** Takes {@code value FILE KEY} or {@code directory FILE KEY}. Prints an empty line for a key that is not set. */
    public static void main(String[] arguments) {
        try {
            System.out.println(answer(List.of(arguments)));
        } catch (ConfigException e) {
            System.err.println("Error: " + e.getMessage());
            System.exit(1);
        }
    }

    /** Returns the settings of a file without validating them, so the file may belong to another machine. */
    public static Properties values(Path file) throws ConfigException {
        return ConfigFile.read(file, System.getProperties()).values();
    }

    private static String answer(List<String> arguments) throws ConfigException {
        return switch (arguments.size() == 3 ? arguments.get(0) : "") {
            case "value" -> value(read(arguments.get(1)), arguments.get(2));
            case "directory" -> directory(read(arguments.get(1)), arguments.get(2));
            default -> throw new ConfigException("usage: value FILE KEY | directory FILE KEY");
        };
    }

    /** A bad edit of another line must not keep the scripts from finding and stopping a running server. */
    static ConfigFile read(String file) throws ConfigException {
        return ConfigFile.readLeniently(ConfigReader.path(file), System.getProperties());
    }

    /** Like {@link #value}, but makes a relative path absolute. */
    static String directory(ConfigFile file, String key) throws ConfigException {
        String value = value(file, key);
        if (value.isEmpty()) {
            return value;
        }
        return new DirectoryChoice(file.name(), System.getProperties())
                .resolve(ConfigReader.path(value).toString())
                .toString();
    }

    static String value(ConfigFile file, String key) throws ConfigException {
        String error = file.errors().get(key);
        if (error != null) {
            throw new ConfigException(error);
        }
        return file.values().getProperty(key, "").trim();
    }
}
