package org.lockstep.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.config.ConfigSyntax.Entry;
import org.lockstep.wire.IoErrors;

/**
 * A zoo.cfg or a dynamic configuration file, read the way its author meant it: keys in any letter case, values without
 * quotes and trailing comments.
 *
 * <p>ZooKeeper and earlier releases read these files literally. The literal reading is kept wherever changing it could
 * do harm: for credentials, for settings that weaken security or durability, and for paths that are in use.
 */
@NullMarked
final class ConfigFile {
    /** Free text, in which quotes and {@code #} are ordinary characters. The same goes for credentials. */
    private static final Set<Setting> FREE_TEXT = EnumSet.of(
            Setting.SASL_SUPER_USER,
            Setting.X509_SUPER_USER,
            Setting.SAN_MATCH,
            Setting.SAN_EXTRACT,
            Setting.KERBEROS_RULES);

    /** Switches that remove a protection, and that stay at their default unless the value is exact. */
    private static final Set<Setting> UNSAFE_SWITCHES =
            EnumSet.of(Setting.SKIP_ACL, Setting.FORCE_SYNC, Setting.SASL_FAILED_ALLOWED);

    /** A line that has been ignored for its letter case must not start to weaken a server after an upgrade. */
    private static final Set<Setting> CASE_SENSITIVE = EnumSet.of(
            Setting.SKIP_ACL,
            Setting.FORCE_SYNC,
            Setting.FSYNC_POLICY,
            Setting.MIN_VIEW,
            Setting.READS,
            Setting.LEAVE_OUT_REQUESTS,
            Setting.SASL_FAILED_ALLOWED,
            Setting.SASL_SUPER_USER,
            Setting.SASL_SUPER_PASSWORD,
            Setting.SUPER_DIGEST,
            Setting.DIGEST_ALGORITHM,
            Setting.X509_SUPER_USER,
            Setting.CLIENT_AUTH,
            Setting.HOSTNAME_VERIFICATION,
            Setting.QUORUM_HOSTNAME_VERIFICATION);

    private final String name;
    private final Properties values = new Properties();
    private final Map<String, Integer> lines = new HashMap<>();
    /** By each key as it is written. */
    private final Map<String, Entry> literals = new HashMap<>();

    private final Map<String, String> errors = new LinkedHashMap<>();
    private final Map<String, String> respelled = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();

    private ConfigFile(String name) {
        this.name = name;
    }

    /** Wraps settings that come from a program. They are taken as they are. */
    static ConfigFile of(String name, Properties settings) {
        ConfigFile file = new ConfigFile(name);
        settings.stringPropertyNames().forEach(key -> file.values.setProperty(key, settings.getProperty(key)));
        return file;
    }

    /** Reads a file. {@code system} has the JVM's properties. */
    static ConfigFile read(Path path, Properties system) throws ConfigException {
        return read(path, system, Map.of());
    }

    /** Reads a file, but leaves the keys of {@code ignored} as they are written. Its values say why. */
    static ConfigFile read(Path path, Properties system, Map<String, String> ignored) throws ConfigException {
        return read(path, system, ignored, ConfigSyntax.BadLines.REFUSE);
    }

    /** Reads a file, but a line that cannot be decoded is only one of the {@link #errors}. */
    static ConfigFile readLeniently(Path path, Properties system) throws ConfigException {
        Map<String, String> skipped = new LinkedHashMap<>();
        ConfigFile file = read(path, system, Map.of(), (key, e) -> skipped.put(key, String.valueOf(e.getMessage())));
        file.errors.putAll(skipped);
        return file;
    }

    private static ConfigFile read(
            Path path, Properties system, Map<String, String> ignored, ConfigSyntax.BadLines badLines)
            throws ConfigException {
        String text;
        try {
            text = TextFiles.decode(Files.readAllBytes(path));
        } catch (NoSuchFileException e) {
            throw new ConfigException(path + ": no such file; copy conf/zoo_sample.cfg there and edit it", e);
        } catch (CharConversionException e) {
            throw new ConfigException(path + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new ConfigException(
                    path + ": cannot be read (" + IoErrors.reason(e) + "); make it a readable text file", e);
        }
        ConfigFile file = new ConfigFile(path.toString());
        file.addAll(ConfigSyntax.parse(file.name, text, badLines), ignored);
        file.keepPathsInUse(system);
        return file;
    }

    String name() {
        return name;
    }

    Properties values() {
        return values;
    }

    /** Returns the file and line of {@code key}, for messages. */
    String place(String key) {
        return lines.containsKey(key) ? place(lines.get(key)) : name;
    }

    /** Returns, by key, the reasons why a server must not start with this file. */
    Map<String, String> errors() {
        return errors;
    }

    /** Returns the keys in the wrong letter case whose values {@code refusal} objects to, each with the objection. */
    Map<String, String> respelledKeysIn(ConfigException refusal) {
        Map<String, String> blamed = new HashMap<>();
        respelled.forEach((written, canonical) -> String.valueOf(refusal.getMessage())
                .lines()
                .filter(line -> line.contains(" " + canonical + "="
                        + values.getProperty(canonical, "").trim()))
                .forEach(line -> blamed.put(written, line)));
        return blamed;
    }

    List<String> warnings() {
        return warnings;
    }

    List<String> notices() {
        return notices;
    }

    private String place(int line) {
        return name + ": line " + line;
    }

    private void addAll(List<Entry> entries, Map<String, String> ignored) {
        Set<String> written = entries.stream().map(Entry::key).collect(Collectors.toSet());
        List<Integer> adjusted = new ArrayList<>();
        for (Entry entry : entries) {
            String key = keyOf(entry, written, ignored.get(entry.key()));
            String value = KeySpelling.isKnown(key) ? valueOf(entry) : entry.literal();
            Object before = values.setProperty(key, value);
            if (before != null && !before.equals(value) && ServerLines.isServerKey(key)) {
                errors.put(
                        key,
                        place(entry.line()) + ": " + key + " appears twice with different values;"
                                + " give each server its own id");
            }
            lines.put(key, entry.line());
            literals.put(entry.key(), entry);
            if (!key.equals(entry.key()) || !value.equals(entry.literal())) {
                adjusted.add(entry.line());
            }
        }
        if (!adjusted.isEmpty()) {
            notices.add(name + ": ignored the letter case, quotes or trailing comments in lines " + adjusted
                    + "; Apache ZooKeeper would read these lines literally");
        }
    }

    /** If a file has a key in its documented spelling, other spellings of it stay unknown keys. */
    private String keyOf(Entry entry, Set<String> written, @Nullable String whyIgnored) {
        String canonical = KeySpelling.canonical(entry.key());
        if (written.contains(canonical)) {
            return entry.key();
        }
        if (CASE_SENSITIVE.contains(KeySpelling.setting(canonical))) {
            warnings.add(place(entry.line()) + ": " + entry.key() + " is ignored: this key affects security or"
                    + " durability, so its letter case must be exact; write " + canonical);
            return entry.key();
        }
        if (whyIgnored != null) {
            warnings.add(whyIgnored + ". The line is ignored, as in ZooKeeper, because it is spelled " + entry.key());
            return entry.key();
        }
        if (!canonical.equals(entry.key())) {
            respelled.put(entry.key(), canonical);
        }
        return canonical;
    }

    private String valueOf(Entry entry) {
        Setting setting = KeySpelling.setting(entry.key());
        if (setting == null || entry.plain().equals(entry.literal())) {
            return entry.plain();
        }
        boolean unsafe = UNSAFE_SWITCHES.contains(setting) && !entry.plain().equals(setting.absent);
        if (!unsafe && !setting.isSecret() && !FREE_TEXT.contains(setting)) {
            return entry.plain();
        }
        warnings.add(place(entry.line()) + ": the value of " + entry.key() + " is used exactly as written, including"
                + " quotes and anything that looks like a comment; remove them unless they are part of the value");
        return entry.literal();
    }

    private void keepPathsInUse(Properties system) throws ConfigException {
        DirectoryChoice choice = new DirectoryChoice(name, system);
        String dataDir = Setting.DATA_DIR.key;
        String dataLogDir = Setting.DATA_LOG_DIR.key;
        if (values.containsKey(dataDir)) {
            List<String> spellings = spellings(dataDir);
            chooseDirectory(dataDir, spellings, choice.withData(spellings), choice);
        }
        if (values.containsKey(dataLogDir)) {
            List<String> spellings = spellings(dataLogDir);
            if (literals.containsKey(dataDir) && !literals.containsKey(dataLogDir)) {
                // The line used to be ignored, so the log may be in dataDir.
                spellings.add(values.getProperty(dataDir, ""));
            }
            chooseDirectory(dataLogDir, spellings, choice.withLog(spellings), choice);
        }
        for (String key : values.stringPropertyNames()) {
            Setting setting = KeySpelling.setting(key);
            if (setting != null && setting.namesFile()) {
                // A file that exists under the literal spelling is the one that has been in use.
                literalSpellings(key).stream()
                        .filter(ConfigFile::exists)
                        .findFirst()
                        .ifPresent(file -> values.setProperty(key, file));
            }
        }
    }

    /** Returns the intended value of {@code key}, followed by the other ways it may have been read. */
    private List<String> spellings(String key) {
        String intended = values.getProperty(key);
        List<String> spellings = new ArrayList<>(List.of(intended));
        spellings.addAll(literalSpellings(key));
        spellings.add(Normalizer.normalize(intended, Normalizer.Form.NFC));
        spellings.add(Normalizer.normalize(intended, Normalizer.Form.NFD));
        return spellings;
    }

    private void chooseDirectory(String key, List<String> spellings, List<String> inUse, DirectoryChoice choice) {
        String intended = values.getProperty(key);
        Optional<Path> overlooked = choice.dataInInstallation(spellings);
        if (overlooked.isPresent()) {
            errors.put(
                    key,
                    place(key) + ": " + key + "=" + intended + " means [" + choice.resolve(intended) + "], but ["
                            + overlooked.get() + "] holds data. A relative path starts at the working directory, no"
                            + " longer at the installation; give the absolute path of the directory that you want");
        } else if (inUse.size() > 1) {
            errors.put(
                    key,
                    place(key) + ": " + key + " is ambiguous: both [" + choice.resolve(inUse.get(0)) + "] and ["
                            + choice.resolve(inUse.get(1)) + "] hold data; move the one you do not want elsewhere");
        } else if (inUse.size() == 1 && !inUse.get(0).equals(intended)) {
            values.setProperty(key, inUse.get(0));
            warnings.add(place(key) + ": " + key + " appears to mean [" + intended + "], but the data is in ["
                    + choice.resolve(inUse.get(0)) + "], which is used instead; to fix this, stop the server and move"
                    + " the data");
        } else if (inUse.isEmpty() && ConfigSyntax.startsWithQuote(intended)) {
            errors.put(
                    key,
                    place(key) + ": " + key + "=" + intended + " starts with a quote that does not enclose the whole"
                            + " value; remove the quotes");
        } else if (inUse.isEmpty()) {
            // Read literally, a quoted path is relative, so its data lies below a directory that is unknown here.
            spellings.stream()
                    .filter(ConfigSyntax::startsWithQuote)
                    .findFirst()
                    .ifPresent(
                            literal -> warnings.add(
                                    place(key) + ": " + key + " is in quotes, and [" + choice.resolve(intended)
                                            + "] holds no data."
                                            + " If ZooKeeper or an earlier release ran with this file, its data is in a directory named ["
                                            + literal
                                            + "] below its installation or working directory; stop this server and move the data here"));
        }
    }

    /**
     * The names under which a path may have been created: as it is written, as ZooKeeper garbles UTF-8, and as early
     * releases garbled it while the file was Latin-1.
     */
    private List<String> literalSpellings(String key) {
        Entry entry = literals.get(key);
        return entry == null
                ? List.of()
                : List.of(
                        entry.literal(),
                        entry.literalAfter(ConfigFile::garbleLikeZooKeeper),
                        entry.literalAfter(text -> text.replaceAll("\\P{ASCII}", "" + TextFiles.UNREADABLE)));
    }

    static String garbleLikeZooKeeper(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    private static boolean exists(String file) {
        try {
            return !file.isEmpty() && Files.exists(Path.of(file));
        } catch (InvalidPathException e) {
            return false;
        }
    }
}
