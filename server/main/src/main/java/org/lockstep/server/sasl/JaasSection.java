package org.lockstep.server.sasl;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import javax.security.auth.Subject;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import org.lockstep.server.config.ConfigException;

/** A section of the JAAS file: what this server is to clients or to the other servers. */
final class JaasSection {
    /** The JVM's property that names the file. */
    static final String FILE_PROPERTY = "java.security.auth.login.config";
    private static final String USER_PREFIX = "user_";

    private final String name;
    private final AppConfigurationEntry entry;

    JaasSection(String name, AppConfigurationEntry entry) {
        this.name = name;
        this.entry = entry;
    }

    /** The section called {@code name}; null when there is no file, or no such section in it. */
    static JaasSection find(String name) throws ConfigException {
        String file = System.getProperty(FILE_PROPERTY);
        if (file == null) {
            return null;
        }
        try {
            AppConfigurationEntry[] entries = JaasFile.section(file, name);
            return entries == null || entries.length == 0 ? null : new JaasSection(name, entries[0]);
        } catch (SecurityException | IOException e) {
            throw new ConfigException("the JAAS file " + file + " (-D" + FILE_PROPERTY + ") cannot be used: " + e.getMessage()
                    + "; correct the file", e);
        }
    }

    /**
     * As {@link #find}; refuses when there is none.
     *
     * @param why what it is needed for
     */
    static JaasSection require(String name, String why) throws ConfigException {
        JaasSection found = find(name);
        if (found == null) {
            throw new ConfigException(why + ", but there is no JAAS file with a section " + name + "; start the server with -D"
                    + FILE_PROPERTY + "=FILE (see docs/reference/security.md)");
        }
        return found;
    }

    String name() {
        return name;
    }

    /** What the section says under that name, or null. */
    String option(String option) {
        Object value = entry.getOptions().get(option);
        return value == null ? null : value.toString();
    }

    /**
     * Passwords by user, as ZooKeeper's {@code DigestLoginModule} has them; none for Kerberos. That module need not be there: it
     * does nothing but hold them.
     */
    Map<String, String> passwords() {
        Map<String, String> passwords = new TreeMap<>();
        entry.getOptions().forEach((option, value) -> {
            if (option.startsWith(USER_PREFIX)) {
                passwords.put(option.substring(USER_PREFIX.length()), String.valueOf(value));
            }
        });
        return passwords;
    }

    /**
     * What the section's login module makes known, for Kerberos the principal and its keys. Who is only proven to needs no more: no
     * ticket that could run out.
     *
     * @param proves whether a ticket is needed, too; then the KDC is asked
     */
    Subject logIn(boolean proves) throws LoginException {
        Map<String, Object> options = new HashMap<>(entry.getOptions());
        options.putIfAbsent("isInitiator", Boolean.toString(proves));
        AppConfigurationEntry own = new AppConfigurationEntry(entry.getLoginModuleName(), entry.getControlFlag(), options);
        LoginContext context = new LoginContext(name, new Subject(), null, new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String asked) {
                return new AppConfigurationEntry[] {own};
            }
        });
        context.login();
        return context.getSubject();
    }
}
