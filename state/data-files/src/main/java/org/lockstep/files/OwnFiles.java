package org.lockstep.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which files in a server's directories are its own, by their inodes. {@link GuardedFiles} asks it before each
 * change of a name, and reports the result. Once it has seen a foreign file of the log or the state, it allows no
 * further change. Thread-safe.
 *
 * <p>It keeps the files open, so that their inode numbers are not reused, and so that a deleted one outlives a
 * reopening. The numerous tables are open only during a reopening, because their memory maps do the same meanwhile.
 */
@NullMarked
public final class OwnFiles {
    private static final Logger LOG = LoggerFactory.getLogger(OwnFiles.class);
    private static final Pattern TABLE = Pattern.compile("state\\.\\d+\\.\\d+\\.(table|values)");
    private static final Pattern OTHER_DATA =
            Pattern.compile("log\\.mdb|tail\\.([01]|boot|segment\\.\\d+)|state\\.(mdb|manifest|blank)");

    /** These are kept too, but a foreign one proves nothing, because an operator may put it back by hand. */
    private static final Set<String> LABELS =
            Set.of("FORMAT", "SERVER-ID", "JOINS-ENSEMBLE", "JOINED-AN-ENSEMBLE", "LOG-IS-IN-DATALOGDIR");

    /** The server writes to these through open descriptors, without asking. */
    private static final List<String> WRITTEN_IN_PLACE = List.of(DataFiles.LOG_FILE, "tail.0", "tail.1");

    private enum Phase {
        RUNNING,
        CLOSING,
        OPENING
    }

    /** @param channel null unless the file is kept open */
    record Identity(Object key, @Nullable FileChannel channel) {}

    /** The identities of dataDir and dataLogDir. */
    private final Map<Path, @Nullable Object> roots = new HashMap<>();

    private final Map<Path, Identity> tables = new TreeMap<>();
    private final Map<Path, Identity> others = new TreeMap<>();
    private final List<Path> changing = new ArrayList<>();
    private final List<Path> removing = new ArrayList<>();
    private final Set<Path> overwrittenDirectories = new HashSet<>();
    private List<Path> directories = List.of();
    private volatile Phase phase = Phase.RUNNING;
    private volatile @Nullable String replacement;

    OwnFiles(List<Path> rootDirectories) {
        rootDirectories.forEach(root -> roots.put(root, keyOf(root)));
    }

    /** Null if the file is missing, or the system has no inodes. */
    private static @Nullable Object keyOf(Path file) {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        } catch (IOException e) {
            return null;
        }
    }

    /** Takes all present files as the server's own, and guards them until {@link #close}. */
    public synchronized void beginGuarding() {
        directories = roots.keySet().stream()
                .sorted()
                .map(root -> root.resolve(DirectoryFormat.NAME))
                .toList();
        directories.forEach(this::adoptAll);
        GuardedFiles.register(roots.keySet(), this);
    }

    private void adoptAll(Path directory) {
        list(directory).forEach(this::identifyAgain);
    }

    /** Takes whatever has this name now as the server's own. */
    synchronized void identifyAgain(Path file) {
        adopt(file, identify(file, file));
    }

    /** The server has opened {@code file}. A table that is gone already counts as missing: its map will keep it. */
    synchronized void adoptOpened(Path file) {
        identifyAgain(file);
        if (isTracked(file) && isTable(file) && !tables.containsKey(file) && Files.notExists(file)) {
            tables.put(file, new Identity(new Object(), null));
        }
    }

    private static List<Path> list(Path directory) {
        String[] names = directory.toFile().list();
        return names == null
                ? List.of()
                : Stream.of(names).sorted().map(directory::resolve).toList();
    }

    private static boolean isTable(Path file) {
        return TABLE.matcher(String.valueOf(file.getFileName())).matches();
    }

    private static boolean isData(Path file) {
        return isTable(file)
                || OTHER_DATA.matcher(String.valueOf(file.getFileName())).matches();
    }

    private Map<Path, Identity> mapOf(Path file) {
        return isTable(file) ? tables : others;
    }

    private boolean isTracked(Path file) {
        return directories.contains(file.getParent())
                && (isData(file) || LABELS.contains(String.valueOf(file.getFileName())));
    }

    /** Identifies {@code file}, which is to be called {@code name}. Null if it is missing, or not worth tracking. */
    synchronized @Nullable Identity identify(Path file, Path name) {
        Object key = isTracked(name) ? keyOf(file) : null;
        if (key == null) {
            return null;
        }
        try {
            return new Identity(key, phase == Phase.RUNNING && isTable(name) ? null : FileChannel.open(file));
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            LOG.debug("Cannot keep {} open", file, e);
            return new Identity(key, null);
        }
    }

    /** The server has given {@code file} its name. If that is a directory, it has done so for all its files. */
    synchronized void adopt(Path file, @Nullable Identity identity) {
        if (directories.contains(file)) {
            adoptAll(file);
        } else if (identity != null) {
            release(mapOf(file).put(file, identity));
        }
    }

    /** Deletes this file or directory, or moves it away. Meanwhile it does not count as missing. */
    <T> T remove(Path file, GuardedFiles.Operation<T> removal) throws IOException {
        synchronized (this) {
            removing.add(file);
        }
        try {
            T result = removal.run();
            forget(file);
            return result;
        } finally {
            synchronized (this) {
                removing.remove(file);
            }
        }
    }

    private synchronized void forget(Path file) {
        if (directories.contains(file)) {
            all().filter(each -> each.startsWith(file)).toList().forEach(this::forget);
        } else {
            release(mapOf(file).remove(file));
        }
    }

    private Stream<Path> all() {
        return Stream.concat(others.keySet().stream(), tables.keySet().stream());
    }

    /** The files of the log and the state, and their labels. */
    public synchronized List<Path> files() {
        return all().toList();
    }

    static void release(@Nullable Identity identity) {
        try {
            if (identity != null && identity.channel != null) {
                identity.channel.close();
            }
        } catch (IOException e) {
            LOG.debug("Cannot close a kept file", e);
        }
    }

    /** Throws unless the server may change {@code file}. Otherwise {@link #endChange} must follow. */
    synchronized void beginChange(Path file) throws IOException {
        // While the server's main files are in place, nobody has emptied or exchanged the directory.
        if (isForeign(file) || !others.keySet().stream().allMatch(this::isOwn)) {
            findForeign(isForeign(file));
        }
        requireOwnRoot(file);
        requireNoneMissing();
        changing.add(file);
    }

    synchronized void endChange(Path file) {
        changing.remove(file);
    }

    /** The quick part of the check, which also keeps the server from writing to the mount point of a lost volume. */
    void requireOwnRoot(Path file) throws IOException {
        String reason = replacement;
        if (reason != null) {
            throw new IOException(reason);
        }
        for (Map.Entry<Path, @Nullable Object> root : roots.entrySet()) {
            if (file.startsWith(root.getKey()) && !Objects.equals(keyOf(root.getKey()), root.getValue())) {
                throw new NoSuchFileException(
                        root.getKey().toString(), null, "it is no longer the directory that this server has opened");
            }
        }
    }

    /** Whether the dataDir or dataLogDir of {@code directory} is still the one that was locked. */
    public boolean isInOwnRoot(Path directory) {
        Path root = directory.resolveSibling("");
        return Objects.equals(keyOf(root), roots.get(root));
    }

    synchronized boolean isOwn(Path file) {
        Identity identity = mapOf(file).get(file);
        return identity != null && identity.key.equals(keyOf(file));
    }

    private boolean isForeign(Path file) {
        if (!isData(file)
                || !directories.contains(file.getParent())
                || changing.stream().anyMatch(file::startsWith)) {
            return false;
        }
        Object key = keyOf(file);
        Identity identity = mapOf(file).get(file);
        if (key == null || identity != null && identity.key.equals(key)) {
            return false;
        }
        // Log rotation leaves an empty file, which the next opening replaces with the log's second name.
        return !file.endsWith(DataFiles.LOG_FILE) || file.toFile().length() > 0;
    }

    /** @param checksTables false to skip the names of the server's own tables, which saves most system calls */
    private void findForeign(boolean checksTables) {
        directories.stream()
                .flatMap(directory -> list(directory).stream())
                .filter(file -> (checksTables || !tables.containsKey(file)) && isForeign(file))
                .findFirst()
                .ifPresent(this::noteReplacement);
    }

    /** The server has found that another program has written to {@code file}. */
    synchronized void noteOverwritten(Path file) {
        overwrittenDirectories.add(file.resolveSibling(""));
        noteReplacement(file);
    }

    private void noteReplacement(Path file) {
        if (replacement == null) {
            replacement = "Other data was put in place of this server's while it was running: it has not written "
                    + file + ". It leaves that data unchanged, and does not keep its own. Start it again when the copy"
                    + " is complete (docs/reference/disks.md#replaced-data)";
            LOG.error("{}", replacement);
        }
    }

    /** Checks all files, and returns {@link #replacement}. */
    public synchronized @Nullable String check() {
        findForeign(true);
        return replacement;
    }

    /** What the operator must be told; null unless other data has been found. Never blocks. */
    public @Nullable String replacement() {
        return replacement;
    }

    /** Whether other data has been found, but {@code directory} still has this server's log or state. */
    public synchronized boolean isLeftOver(Path directory) {
        if (replacement == null) {
            return false;
        }
        List<Path> files = list(directory);
        boolean isUntouched = !overwrittenDirectories.contains(directory)
                && files.stream().noneMatch(this::isForeign)
                && files.stream().anyMatch(file -> isData(file) && isOwn(file));
        return isUntouched || WRITTEN_IN_PLACE.stream().map(directory::resolve).anyMatch(this::isOwn);
    }

    /** The server is about to close its log and state, in order to open them again. */
    public synchronized void beginReopening() {
        phase = Phase.CLOSING;
        for (Path file : List.copyOf(tables.keySet())) {
            if (isOwn(file)) {
                identifyAgain(file);
            }
        }
    }

    public boolean isReopening() {
        return phase != Phase.RUNNING;
    }

    /**
     * From now until {@link #endReopening}, nothing may change while a file is missing, because the opening would take
     * that for damage.
     */
    public void beginOpening() {
        phase = Phase.OPENING;
    }

    /** The log and the state are open again. Throws if they may have been opened without one of their files. */
    public synchronized void endReopening() throws IOException {
        requireNoneMissing();
        phase = Phase.RUNNING;
        tables.values().forEach(OwnFiles::release);
        tables.replaceAll((file, identity) -> new Identity(identity.key, null));
    }

    synchronized void requireNoneMissing() throws IOException {
        if (phase == Phase.OPENING && !missing().isEmpty()) {
            throw new IOException(missing().keySet().iterator().next() + " was deleted while this server reopened");
        }
    }

    /** Whether the server has just created {@code file} by opening it, because it was deleted at the last moment. */
    synchronized boolean isCreatedByMistake(Path file) {
        return phase == Phase.OPENING && mapOf(file).containsKey(file) && !isOwn(file);
    }

    /** The deleted files that are kept open, with their content. Nobody else may close the channels. */
    public synchronized Map<Path, FileChannel> missing() {
        Map<Path, FileChannel> missing = new TreeMap<>();
        for (Map<Path, Identity> files : List.of(others, tables)) {
            files.forEach((file, identity) -> {
                if (identity.channel != null && isMissing(file)) {
                    missing.put(file, identity.channel);
                }
            });
        }
        return missing;
    }

    /** Whether any of the server's files has been deleted, including the tables that only its memory maps keep. */
    public synchronized boolean lacksAny() {
        return all().anyMatch(this::isMissing);
    }

    private boolean isMissing(Path file) {
        return Files.notExists(file) && removing.stream().noneMatch(file::startsWith);
    }

    synchronized void close() {
        GuardedFiles.unregister(this);
        directories.forEach(this::forget);
    }
}
