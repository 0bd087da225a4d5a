package org.lockstep.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataDirectoryException.Kind;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.DirectoryLock;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.OwnerOnly;
import org.lockstep.files.StorageOptions;

/**
 * Replaces a stopped server's data with a new data directory, and keeps the old one as a backup.
 *
 * <p>The new files are built in {@code recovery.tmp}. Renaming that directory to {@code lockstep-0} commits the
 * replacement. Before, a crash leaves the old data untouched. After, every release refuses to start, because it takes
 * that name for data of an unknown format, until {@link #finish} has moved the directories.
 */
@NullMarked
public final class DirectoryReplacement {
    private static final String STAGING = "recovery.tmp";
    private static final String COMMITTED = "lockstep-0";
    private static final String PLAN = "PLAN";
    private static final String BACKUP_PREFIX = "before-recovery-";
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss");

    private final Path dataDir;
    private final Path dataLogDir;
    private final Step afterStep;

    /** Runs after each change to the file system that a crash could follow. */
    interface Step {
        void run() throws IOException;
    }

    public DirectoryReplacement(StoppedDirectory directory) {
        this(directory, () -> {});
    }

    DirectoryReplacement(StoppedDirectory directory, Step afterStep) {
        this.dataDir = directory.dataDir();
        this.dataLogDir = directory.dataLogDir();
        this.afterStep = afterStep;
    }

    /** Keeps a server from starting on a half-replaced directory. */
    static void refuseUnfinished(Path dataDir) {
        if (isUnfinished(dataDir)) {
            throw new DataDirectoryException(
                    Kind.UNUSABLE,
                    "a recovery of " + dataDir + " was interrupted: run zkServer.sh recover to finish it");
        }
    }

    /** Whether a replacement was committed and not finished. */
    public static boolean isUnfinished(Path dataDir) {
        return Files.exists(dataDir.resolve(COMMITTED).resolve(PLAN));
    }

    /** Deletes what an earlier attempt left, and returns an empty directory for temporary files. */
    public Path begin() throws IOException {
        discard();
        return OwnerOnly.ensureDirectory(dataDir.resolve(STAGING).resolve("scratch"));
    }

    /** Builds the new directory. */
    public void create(Founding founding) {
        DataDirectory.found(dataDir.resolve(STAGING), dataLogDir.resolve(STAGING), StorageOptions.DEFAULT, founding);
    }

    /** Opens the new directory, to add to it. */
    public DataDirectory open() {
        return DataDirectory.open(dataDir.resolve(STAGING), dataLogDir.resolve(STAGING), StorageOptions.DEFAULT);
    }

    /**
     * Makes the replacement irreversible. Call {@link #finish} next.
     *
     * @param note a line of text that {@link #note} returns, even after a crash
     */
    public void commit(String note) throws IOException {
        Path staging = dataDir.resolve(STAGING);
        deleteTree(staging.resolve("scratch"));
        Path mark = staging.resolve(DirectoryFormat.NAME).resolve(DirectoryMaker.SEPARATE_LOG_MARK);
        if (Files.exists(mark)) {
            DurableFiles.write(mark, "made with dataLogDir=" + dataLogDir + "\n");
        }
        DurableFiles.write(staging.resolve(PLAN), unusedBackupName() + "\n" + roots().size() + "\n" + note + "\n");
        for (Path root : roots()) {
            inheritOwner(root.resolve(STAGING), root);
            DurableFiles.syncDirectory(root.resolve(STAGING).resolve(DirectoryFormat.NAME));
            DurableFiles.syncDirectory(root);
        }
        afterStep.run();
        move(staging, dataDir.resolve(COMMITTED));
    }

    private String unusedBackupName() {
        String first = BACKUP_PREFIX + LocalDateTime.now(ZoneId.systemDefault()).format(TIME);
        String name = first;
        for (int i = 2; Files.exists(dataDir.resolve(name)) || Files.exists(dataLogDir.resolve(name)); i++) {
            name = first + "-" + i;
        }
        return name;
    }

    /** Root may run the recovery, but the server's user must own the result. Others may not read more than before. */
    private static void inheritOwner(Path staging, Path root) throws IOException {
        Path old = root.resolve(DirectoryFormat.NAME);
        PosixFileAttributeView model =
                Files.getFileAttributeView(Files.exists(old) ? old : root, PosixFileAttributeView.class);
        if (model == null) {
            return;
        }
        PosixFileAttributes wanted = model.readAttributes();
        if (Files.exists(old)) {
            Files.setPosixFilePermissions(staging.resolve(DirectoryFormat.NAME), wanted.permissions());
        }
        if (!"root".equals(Files.getOwner(staging).getName())) {
            return;
        }
        try (Stream<Path> files =
                Stream.concat(Files.walk(staging), Stream.of(root.resolve(DirectoryLock.FILE_NAME)))) {
            for (Path file : files.toList()) {
                PosixFileAttributeView view =
                        Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
                view.setOwner(wanted.owner());
                view.setGroup(wanted.group());
            }
        }
    }

    /** The note that was given to {@link #commit}. */
    public String note() throws IOException {
        return plan().get(2);
    }

    private List<String> plan() throws IOException {
        return Files.readAllLines(dataDir.resolve(COMMITTED).resolve(PLAN));
    }

    /**
     * Moves the old directories to the backup and the new ones into place. It can be repeated after a crash.
     *
     * @return the backup directories
     */
    public List<Path> finish() throws IOException {
        List<String> plan = plan();
        Path committed = dataDir.resolve(COMMITTED);
        String backup = plan.get(0);
        requireSameLogDirectory(Integer.parseInt(plan.get(1)), committed);
        for (Path root : roots()) {
            Path staged = root.equals(dataDir) ? committed : root.resolve(STAGING);
            if (Files.exists(staged.resolve(DirectoryFormat.NAME))) {
                moveData(root, root.resolve(backup));
            }
            moveData(staged, root);
        }
        move(committed, dataDir.resolve(STAGING));
        discard();
        return roots().stream()
                .map(root -> root.resolve(backup))
                .filter(Files::exists)
                .toList();
    }

    /** Moves the data directory, and then the marks of newer formats. So its presence shows that nothing has moved. */
    private void moveData(Path from, Path to) throws IOException {
        List<Path> entries;
        try (Stream<Path> all = Files.exists(from) ? Files.list(from) : Stream.empty()) {
            entries = all.filter(entry -> entry.getFileName().toString().matches("lockstep-[1-9][0-9]*"))
                    .sorted(Comparator.comparing(entry -> !entry.endsWith(DirectoryFormat.NAME)))
                    .toList();
        }
        for (Path entry : entries) {
            move(entry, Files.createDirectories(to).resolve(entry.getFileName()));
        }
    }

    private void requireSameLogDirectory(int rootCount, Path committed) throws IOException {
        boolean same = rootCount == roots().size();
        if (same && rootCount > 1) {
            Path state = firstExisting(committed, dataDir);
            Path log = firstExisting(dataLogDir.resolve(STAGING), dataLogDir);
            same = Files.exists(log) && DirectoryFormat.read(log).equals(DirectoryFormat.read(state));
        }
        if (!same) {
            throw new DataDirectoryException(
                    Kind.UNUSABLE,
                    "the interrupted recovery of " + dataDir + " used another dataLogDir: set or mount it as before");
        }
    }

    private static Path firstExisting(Path staged, Path root) {
        Path fresh = staged.resolve(DirectoryFormat.NAME);
        return Files.exists(fresh) ? fresh : root.resolve(DirectoryFormat.NAME);
    }

    /** Deletes the temporary files, unless a committed replacement still needs them. */
    public void discard() throws IOException {
        if (!isUnfinished(dataDir)) {
            for (Path root : roots()) {
                deleteTree(root.resolve(STAGING));
            }
        }
    }

    private Set<Path> roots() {
        return new LinkedHashSet<>(List.of(dataDir, dataLogDir));
    }

    private void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(to.getParent());
        DurableFiles.syncDirectory(from.getParent());
        afterStep.run();
    }

    /** Deletes {@code root} and everything below it, if it exists. Symbolic links are not followed. */
    public static void deleteTree(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
