package org.lockstep.server.config;

import java.io.File;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigSyntax.Entry;

/**
 * Reads a file of ZooKeeper's client properties by the rules of zoo.cfg: values may have quotes and trailing comments,
 * and the keys of stores any letter case, as Kafka writes them. Passwords and existing files are taken literally.
 */
@NullMarked
public final class ClientProperties {
    private static final List<String> STORE_KEYS = Stream.of("keyStore", "trustStore")
            .flatMap(store -> Stream.of("location", "password", "passwordPath", "type")
                    .map(part -> "zookeeper.ssl." + store + "." + part))
            .toList();

    private ClientProperties() {}

    /** @param name the file's name, for messages */
    public static Properties parse(String name, String text) throws ConfigException {
        List<Entry> entries = ConfigSyntax.parse(name, text);
        Properties literal = ConfigSyntax.load(text);
        Set<String> written = literal.stringPropertyNames();
        Properties properties = new Properties();
        for (Entry entry : entries) {
            String key = STORE_KEYS.stream()
                    .filter(known -> known.equalsIgnoreCase(entry.key()) && !written.contains(known))
                    .findFirst()
                    .orElse(entry.key());
            if (key.endsWith(".password") || key.endsWith("Password")) {
                properties.setProperty(key, literal.getProperty(entry.key(), entry.literal())); // with trailing blanks
            } else {
                properties.setProperty(key, new File(entry.literal()).exists() ? entry.literal() : entry.plain());
            }
        }
        return properties;
    }
}
