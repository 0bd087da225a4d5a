package org.lockstep.server.config;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The syntax of zoo.cfg: Java properties, plus the quotes and trailing comments that people add to values. */
@NullMarked
final class ConfigSyntax {
    private static final String QUOTES = "\"'\u201C\u201D\u2018\u2019";
    private static final Pattern QUOTED = Pattern.compile(
            "(?s)(?:\"([^\"]*)\"|'([^']*)'|\u201C([^\u201D]*)\u201D|\u2018([^\u2019]*)\u2019)" + "(?:\\h*[#;].*)?");
    private static final Pattern COMMENT = Pattern.compile("(?s)(?:^|\\h)[#;].*");
    private static final Pattern HASH_COMMENT = Pattern.compile("(?s)(?:^|\\h)#.*");
    private static final Pattern BLANK_OR_COMMENT = Pattern.compile("(?s)[ \\t\\f]*(?:[#!].*)?");
    private static final Pattern ESCAPED_PUNCTUATION = Pattern.compile("\\\\[#;\"']");

    /** Includes the no-break and zero-width spaces of text that was copied from a web page. */
    private static final Pattern OUTER_SPACE = Pattern.compile("^[\\s\\h\\u200B]+|[\\s\\h\\u200B]+$");

    private ConfigSyntax() {}

    /**
     * One key and its value.
     *
     * @param literal the value as {@link Properties} reads it, trimmed
     * @param plain the value without quotes and trailing comment
     * @param source the key and the value as the file has them
     */
    record Entry(int line, String key, String literal, String plain, String source) {
        /** The value that {@link Properties} reads if the text was garbled first, which leaves the escapes intact. */
        String literalAfter(UnaryOperator<String> garble) {
            return load(garble.apply(source)).values().stream()
                    .findFirst()
                    .orElse("")
                    .toString()
                    .trim();
        }
    }

    /** Decides whether a line that cannot be decoded fails the whole file, or is skipped. */
    interface BadLines {
        BadLines REFUSE = (key, error) -> {
            throw error;
        };

        void accept(String key, ConfigException error) throws ConfigException;
    }

    /** Returns the entries of {@code text} in order. {@code name} is the file's name, for messages. */
    static List<Entry> parse(String name, String text) throws ConfigException {
        return parse(name, text, BadLines.REFUSE);
    }

    static List<Entry> parse(String name, String text, BadLines badLines) throws ConfigException {
        List<Entry> entries = new ArrayList<>();
        List<String> lines = text.lines().toList();
        int next = 0;
        while (next < lines.size()) {
            int first = next++;
            if (BLANK_OR_COMMENT.matcher(lines.get(first)).matches()) {
                continue;
            }
            while (next < lines.size() && isContinued(lines.get(next - 1))) {
                next++;
            }
            String line = String.join("\n", lines.subList(first, next));
            try {
                entries.addAll(parseLine(name, first + 1, line));
            } catch (ConfigException e) {
                badLines.accept(KeySpelling.canonical(strip(line).split("[=:\\s]", 2)[0]), e);
            }
        }
        return entries;
    }

    private static List<Entry> parseLine(String name, int number, String line) throws ConfigException {
        if (line.indexOf(TextFiles.UNREADABLE) >= 0) {
            throw new ConfigException(name + ": line " + number + " is not UTF-8; save the file as UTF-8");
        }
        Properties parsed;
        try {
            parsed = load(line);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(
                    name + ": line " + number + ": \\u must be followed by four hexadecimal digits;"
                            + " write a literal backslash as \\\\",
                    e);
        }
        // Whoever escapes punctuation, as Properties.store does, means it to be part of the value.
        boolean escaped = ESCAPED_PUNCTUATION.matcher(line).find();
        List<Entry> entries = new ArrayList<>();
        for (String key : parsed.stringPropertyNames()) {
            String literal = parsed.getProperty(key).trim();
            // In a server line, a semicolon starts the client address.
            Pattern comment = ServerLines.isServerKey(KeySpelling.canonical(strip(key))) ? HASH_COMMENT : COMMENT;
            entries.add(new Entry(number, strip(key), literal, escaped ? literal : plain(literal, comment), line));
        }
        return entries;
    }

    /** Reads {@code text} exactly as {@link Properties} does. */
    static Properties load(String text) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties;
    }

    /** The items of a comma-separated value; none if it is missing or blank. */
    static List<String> items(@Nullable String value) {
        return value == null || value.isBlank()
                ? List.of()
                : Stream.of(value.split(",")).map(ConfigSyntax::strip).toList();
    }

    /** Returns {@code value} without surrounding quotes and trailing comment. */
    static String plain(String value) {
        return plain(value, COMMENT);
    }

    private static String plain(String value, Pattern comment) {
        Matcher quoted = QUOTED.matcher(strip(value));
        if (quoted.matches()) {
            for (int group = 1; group <= quoted.groupCount(); group++) {
                if (quoted.group(group) != null) {
                    return strip(quoted.group(group));
                }
            }
        }
        return strip(comment.matcher(value).replaceFirst(""));
    }

    /** True if the first character of {@code value} is a quotation mark. */
    static boolean startsWithQuote(String value) {
        return !value.isEmpty() && QUOTES.indexOf(value.charAt(0)) >= 0;
    }

    static boolean isContinued(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') {
            end--;
        }
        return (line.length() - end) % 2 == 1;
    }

    private static String strip(String text) {
        return OUTER_SPACE.matcher(text).replaceAll("");
    }
}
