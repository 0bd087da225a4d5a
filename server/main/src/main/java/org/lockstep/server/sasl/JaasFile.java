package org.lockstep.server.sasl;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.config.TextFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a JAAS file with the JDK's parser, after fixing what that parser does not accept: a byte order mark, UTF-16,
 * {@code #} comments, single quotes, and a section name in another letter case.
 */
@NullMarked
final class JaasFile {
    private static final Logger LOG = LoggerFactory.getLogger(JaasFile.class);

    /** Strings and comments, so that a {@code #} or a quote inside one of them is left alone. */
    private static final Pattern TOKEN =
            Pattern.compile("\"(?:\\\\.|[^\"\\\\\\n])*+\"|'[^'\"\\\\\\n]*'|/\\*(?s:.*?)\\*/|//.*|#.*");

    private static final Pattern SECTION = Pattern.compile("([\\w.$-]+)\\s*\\{");

    private JaasFile() {}

    /** Returns the entries of a section. {@code location} is the value of the JVM's property for the file. */
    static AppConfigurationEntry @Nullable [] section(String location, String name) throws IOException {
        // A leading = tells the JDK to use no other file.
        Path file = regularFile(location.startsWith("=") ? location.substring(1) : location);
        if (file == null) {
            return Configuration.getConfiguration().getAppConfigurationEntry(name);
        }
        byte[] bytes = Files.readAllBytes(file);
        String asJdkReadsIt = new String(bytes, StandardCharsets.UTF_8);
        String decoded = TextFiles.decode(bytes);
        warnOfUnreadableValues(file, decoded);
        String text = TOKEN.matcher(decoded).replaceAll(JaasFile::standardToken);
        boolean standard = text.lines().toList().equals(asJdkReadsIt.lines().toList());
        Configuration configuration = standard ? Configuration.getConfiguration() : parse(text);
        AppConfigurationEntry[] entries = configuration.getAppConfigurationEntry(name);
        return entries != null ? entries : configuration.getAppConfigurationEntry(spellingIn(text, name));
    }

    /** Returns null for a URL, and for whatever else the JDK must resolve or report itself. */
    private static @Nullable Path regularFile(String location) {
        try {
            Path file = Path.of(location);
            return Files.isRegularFile(file) && Files.isReadable(file) ? file : null;
        } catch (InvalidPathException e) {
            return null;
        }
    }

    /** Java clients that share a Latin-1 file all misread its passwords alike, and must keep matching the server. */
    private static void warnOfUnreadableValues(Path file, String text) {
        TOKEN.matcher(text)
                .results()
                .filter(token -> "\"'".indexOf(token.group().charAt(0)) >= 0)
                .filter(token -> token.group().indexOf(TextFiles.UNREADABLE) >= 0)
                .forEach(token -> LOG.warn(
                        "{}: line {}: a value is not valid UTF-8, so its non-ASCII characters are lost;"
                                + " save the file as UTF-8",
                        file,
                        text.substring(0, token.end()).lines().count()));
    }

    private static String standardToken(MatchResult match) {
        String token = match.group();
        return Matcher.quoteReplacement(
                switch (token.charAt(0)) {
                    case '#' -> "";
                    case '\'' -> token.replace('\'', '"');
                    default -> token;
                });
    }

    private static String spellingIn(String text, String name) {
        return SECTION.matcher(TOKEN.matcher(text).replaceAll(" "))
                .results()
                .map(section -> section.group(1))
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .orElse(name);
    }

    /** The JDK's parser reads only from a URI. A temporary file is readable by its owner alone. */
    private static Configuration parse(String text) throws IOException {
        Path copy;
        try {
            copy = Files.createTempFile("lockstep-jaas", ".conf");
        } catch (IOException e) {
            throw new IOException(
                    "it must be converted, but java.io.tmpdir is not writable; save it as UTF-8 without a byte order"
                            + " mark, # comments or single quotes",
                    e);
        }
        try {
            Files.writeString(copy, text);
            return Configuration.getInstance("JavaLoginConfig", new URIParameter(copy.toUri()));
        } catch (NoSuchAlgorithmException e) {
            Throwable syntaxError = e.getCause() == null ? e : e.getCause();
            throw new IOException(syntaxError.getMessage(), e);
        } finally {
            Files.delete(copy);
        }
    }
}
