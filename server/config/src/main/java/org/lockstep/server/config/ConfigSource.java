package org.lockstep.server.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Typed look-ups in zoo.cfg, with {@code -Dzookeeper.KEY} behind it: as in ZooKeeper, the file wins over the command line.
 * Remembers which keys were asked for, so that the rest can be told from them. Used by one thread, while a configuration is read.
 *
 * <p>Whatever forbids a start is noted, and reading goes on with the default: one refused start names everything that is wrong.
 */
final class ConfigSource {
    static final String PREFIX = "zookeeper.";

    private final String name;
    private final Properties file;
    private final Properties system;
    private final Set<String> asked = new TreeSet<>();
    private Set<String> refusals = new LinkedHashSet<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();
    private final Map<String, String> places = new HashMap<>();
    private final Map<Setting, Object> values = new EnumMap<>(Setting.class);
    private Path path;

    ConfigSource(String name, Properties file, Properties system) {
        this.name = name;
        this.file = file;
        this.system = system;
    }

    void setPath(Path zooCfg) {
        path = zooCfg;
    }

    /** The zoo.cfg that is being read; null for settings from a program or the command line. */
    Path path() {
        return path;
    }

    /** Takes over one key of {@code from}, and remembers its line. */
    void add(ConfigFile from, String key) {
        file.setProperty(key, from.values().getProperty(key));
        places.put(key, from.place(key));
    }

    /** Takes over the errors, warnings and notices from reading {@code from}. */
    void addMessagesOf(ConfigFile from) {
        refusals.addAll(from.errors().values());
        warnings.addAll(from.warnings());
        notices.addAll(from.notices());
    }

    /** Lines worth an INFO. */
    List<String> notices() {
        return notices;
    }

    /** A key of the file only, as ZooKeeper's parsed keys are; null when absent. */
    String fileOnly(String key) {
        asked.add(key);
        return trimmed(file.getProperty(key));
    }

    /** As {@link #fileOnly}, for a key that stays among those nobody has asked for. */
    String peek(String key) {
        return trimmed(file.getProperty(key));
    }

    /** A key of the file, else of {@code -Dzookeeper.key}; null when absent. */
    String text(String key) {
        asked.add(key);
        return given(key);
    }

    /** As {@link #text}, for a key that stays among those nobody has asked for. */
    String given(String key) {
        String value = peek(key);
        return value != null ? value : trimmed(system.getProperty(PREFIX + key));
    }

    /** As {@link #text}, for the few ZooKeeper properties that have no prefix on the command line. */
    String unprefixed(String key) {
        String value = text(key);
        return value != null ? value : trimmed(system.getProperty(key));
    }

    /** Where {@code key} gets its value from, for messages: the file and line, or the command line. */
    String place(String key) {
        return file.getProperty(key) != null ? places.getOrDefault(key, name) : "the command line (-D)";
    }

    /** True when the file or the command line gives {@code key}. */
    boolean has(String key) {
        return text(key) != null;
    }

    boolean wasAsked(String key) {
        return asked.contains(key);
    }

    Set<String> askedKeys() {
        return asked;
    }

    Properties file() {
        return file;
    }

    String name() {
        return name;
    }

    /** The keys that {@code -Dzookeeper.KEY} gives, without the prefix, and the file does not. */
    Set<String> commandLineKeys() {
        Set<String> keys = new TreeSet<>();
        for (String property : system.stringPropertyNames()) {
            if (property.startsWith(PREFIX) && file.getProperty(property.substring(PREFIX.length())) == null) {
                keys.add(property.substring(PREFIX.length()));
            }
        }
        return keys;
    }

    /** The keys of the file and of the command line that begin so, sorted. */
    List<String> keysBeginning(String prefix) {
        return Stream.concat(file.stringPropertyNames().stream(), commandLineKeys().stream())
            .filter(key -> key.startsWith(prefix)).sorted().toList();
    }

    // ---- what is wrong

    /** A step of reading that ends at the first thing that is wrong. */
    interface Step<T> {
        T take() throws ConfigException;
    }

    /** The result of {@code step}; {@code otherwise} when it was refused, which is noted. */
    <T> T attempt(Step<T> step, T otherwise) {
        try {
            return step.take();
        } catch (ConfigException e) {
            refuse(e);
            return otherwise;
        }
    }

    /** Forbids the start. Reading may go on, to find what else does. */
    void refuse(ConfigException reason) {
        refusals.add(reason.getMessage());
    }

    /**
     * Runs {@code step}, and turns what it refuses into warnings.
     *
     * @param consequence a sentence that tells the operator what the server does instead
     * @return whether nothing was refused
     */
    boolean tolerate(Runnable step, String consequence) {
        Set<String> outer = refusals;
        refusals = new LinkedHashSet<>();
        step.run();
        Set<String> found = refusals;
        refusals = outer;
        found.forEach(reason -> warnings.add(reason + ". " + consequence));
        return found.isEmpty();
    }

    boolean isRefused() {
        return !refusals.isEmpty();
    }

    /** To be called at the end. */
    void requireNothingRefused() throws ConfigException {
        if (isRefused()) {
            throw new ConfigException(refusals);
        }
    }

    /** Lines worth a WARN: words that count for something else than was perhaps meant. */
    List<String> warnings() {
        return warnings;
    }

    // ---- typed

    /** What {@code setting} has: its default when nobody has given it or when it is refused; a text may be null. */
    Object value(Setting setting) {
        Form form = setting.form;
        return value(setting, form,
            form.kind() == Form.Kind.TEXT ? null : attempt(() -> parse(setting, form, setting.absent), null));
    }

    /** The same where range and default depend on something else. */
    Object value(Setting setting, Form form, Object absent) {
        String text = switch (form.place()) {
            case FILE -> fileOnly(setting.key);
            case PREFIXED -> text(setting.key);
            case UNPREFIXED -> unprefixed(setting.key);
        };
        Runnable read = () -> keep(setting, text == null ? absent : attempt(() -> parse(setting, form, text), absent));
        if (Fallbacks.usesDefault(setting)) {
            tolerate(read, "The default is used: " + setting.absent);
        } else {
            read.run();
        }
        return values.get(setting);
    }

    int number(Setting setting) {
        return (Integer) value(setting);
    }

    boolean flag(Setting setting) {
        return (Boolean) value(setting);
    }

    /** Notes what {@code setting} has, where more than its text decides. */
    <T> T keep(Setting setting, T value) {
        values.put(setting, value);
        return value;
    }

    /** What was read so far; settings that do not matter to this server are missing. */
    Map<Setting, Object> values() {
        return values;
    }

    /** The settings that were read so far and have a text. */
    Set<Setting> given() {
        Set<Setting> given = EnumSet.noneOf(Setting.class);
        for (Setting setting : values.keySet()) {
            boolean unprefixed = setting.form.place() == Form.Place.UNPREFIXED && system.getProperty(setting.key) != null;
            if (unprefixed || (setting.form.place() == Form.Place.FILE ? peek(setting.key) : given(setting.key)) != null) {
                given.add(setting);
            }
        }
        // For these, -1 asks for the default.
        given.removeIf(setting -> (setting == Setting.MIN_SESSION_TIMEOUT || setting == Setting.MAX_SESSION_TIMEOUT)
            && "-1".equals(peek(setting.key)));
        return given;
    }

    private Object parse(Setting setting, Form form, String text) throws ConfigException {
        String key = setting.key;
        return switch (form.kind()) {
            case NUMBER -> toCappedInt(setting, form, text);
            case LONG -> toLong(key, text, form.min(), form.max());
            case LIMIT -> (int) Math.max(0, toLong(key, text, form.min(), form.max()));
            case FRACTION -> toFraction(key, text);
            case BYTES -> toBytes(key, text, form.min(), form.max());
            case EITHER -> either(key, text, form.yes(), form.no());
            case TRUE -> counts(key, text, text.equalsIgnoreCase("true"), form);
            case YES -> counts(key, text, text.equals("yes"), form);
            case NOT_NO -> counts(key, text, !text.equals("no"), form);
            case TEXT -> text;
        };
    }

    /** The number that {@code text} is; {@code absent} for null. */
    int toInt(String key, String text, int absent, int min, int max) throws ConfigException {
        return text == null ? absent : (int) toLong(key, text, min, max);
    }

    private int toCappedInt(Setting setting, Form form, String text) throws ConfigException {
        long number = decode(setting.key, text, form.min(), form.max());
        long capped = Fallbacks.capped(setting, number);
        if (capped == number) {
            return (int) toLong(setting.key, text, form.min(), form.max());
        }
        warnings.add(bad(setting.key, text, "is out of range", "using " + capped).getMessage());
        return (int) capped;
    }

    private long toLong(String key, String text, long min, long max) throws ConfigException {
        long number = decode(key, text, min, max);
        if (number < min || number > max) {
            throw bad(key, text, "is out of range", rangeRemedy(min, max));
        }
        return number;
    }

    private long decode(String key, String text, long min, long max) throws ConfigException {
        try {
            // A leading zero is no octal number to anyone who writes a port.
            return text.matches("[+-]?(0[xX]|#).*") ? Long.decode(text) : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw bad(key, text, "is not a number", rangeRemedy(min, max));
        }
    }

    private static String rangeRemedy(long min, long max) {
        return "give a whole number from " + min + " to " + max;
    }

    private double toFraction(String key, String text) throws ConfigException {
        String remedy = "give a number from 0.0 to 1.0";
        try {
            double number = Double.parseDouble(text);
            if (number >= 0 && number <= 1) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw bad(key, text, "is not a number", remedy);
        }
        throw bad(key, text, "is out of range", remedy);
    }

    private long toBytes(String key, String text, long min, long max) throws ConfigException {
        int last = text.length() - 1;
        int shift = last < 1 ? 0 : switch (text.charAt(last)) {
            case 'k', 'K' -> 10;
            case 'm', 'M' -> 20;
            case 'g', 'G' -> 30;
            default -> 0;
        };
        // Hexadecimal has no suffix: its digits never are k, m or g.
        String digits = shift == 0 ? text : text.substring(0, last);
        return toLong(key, digits, (min >> shift) + (min % (1L << shift) == 0 ? 0 : 1), max >> shift) << shift;
    }

    private boolean either(String key, String text, String yes, String no) throws ConfigException {
        if (!text.equalsIgnoreCase(yes) && !text.equalsIgnoreCase(no)) {
            throw bad(key, text, "is neither " + yes + " nor " + no, "write " + key + "=" + yes + " or " + key + "=" + no);
        }
        return text.equalsIgnoreCase(yes);
    }

    private boolean counts(String key, String text, boolean result, Form form) {
        String taken = result ? form.yes() : form.no();
        if (!text.equalsIgnoreCase(taken)) {
            warnings.add(key + "=" + text + " is treated as " + taken + ", as in ZooKeeper; write " + key + "=" + form.yes() + " or "
                + key + "=" + form.no());
        }
        return result;
    }

    /** The path that {@code key} gives as {@code value}. */
    Path path(String key, String value) throws ConfigException {
        try {
            return Path.of(value);
        } catch (InvalidPathException e) {
            throw bad(key, value, "is not a valid path", pathRemedy(value));
        }
    }

    /** A JVM takes the encoding of file names from the locale at its start; no flag can change it. */
    static String pathRemedy(String path) {
        return path.chars().allMatch(character -> character < 128) ? "remove the characters that a file name cannot have"
            : "non-ASCII file names need a UTF-8 locale: start the server with bin/zkServer.sh, or set LC_ALL=C.UTF-8";
    }

    ConfigException bad(String key, String value, String what, String remedy) {
        return new ConfigException(place(key) + ": " + key + "=" + value + " " + what + "; " + remedy);
    }

    private static String trimmed(String value) {
        return value == null ? null : value.trim();
    }
}
