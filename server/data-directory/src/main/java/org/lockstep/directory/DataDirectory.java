package org.lockstep.directory;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import org.lockstep.files.Damage;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataDirectoryException.Kind;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.DirectoryLock;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.IoBudget;
import org.lockstep.files.MetaPages;
import org.lockstep.files.SetAside;
import org.lockstep.files.StorageOptions;
import org.lockstep.log.order.Tail;
import org.lockstep.metrics.OptionalFacility;
import org.lockstep.store.StateFiles;
import org.lockstep.store.lsm.TableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where one server keeps everything: {@code <dataDir>/lockstep-3/} with the files of the log, the tail and the state, the
 * format's version in its name and in the file FORMAT, next to the lock that keeps a second server out. Log and tail may lie in
 * {@code <dataLogDir>/lockstep-3/} instead, made just before the rest and locked as well.
 *
 * <p>It is made under another name and renamed when it is whole, so a directory of that name has always been complete once: a
 * missing file is damage, never a reason to start afresh. The random disk id is made with it; every file carries it.
 */
public final class DataDirectory implements DataFiles, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
    /** Marks a state that was found damaged while it was read. */
    private static final String CONDEMNED_MARK = "STATE-IS-DAMAGED";
    /** Marks a disk whose log was found to be an older copy. */
    private static final String FORGETFUL_MARK = "LOG-IS-AN-OLDER-COPY";
    private static final String UNUSED_PREFIX = "standalone-";
    private static final String BOOT_ID_PROPERTY = "lockstep.bootId";
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private final DirectoryLock lock;
    private final Runnable release;
    private final Path held;
    private final Path directory;
    private final Path logDirectory;
    private final String bootId;
    private final IoBudget ioBudget = new IoBudget();
    private String diskId;
    private volatile boolean stateOpen;
    private volatile int featureLevel;

    private DataDirectory(DirectoryLock lock, String bootId, Runnable release) {
        this.lock = lock;
        this.release = release;
        this.held = lock.dataDir();
        this.directory = held.resolve(DirectoryFormat.NAME);
        this.logDirectory = lock.dataLogDir().resolve(DirectoryFormat.NAME);
        this.bootId = bootId;
    }

    /** Opens {@code dataDir} for this process alone, making what is missing; the log lies there too. */
    public static DataDirectory open(Path dataDir, StorageOptions options) {
        return open(dataDir, dataDir, options);
    }

    /**
     * Opens {@code dataDir} for this process alone, making what is missing.
     *
     * @param dataLogDir where the log and the tail lie: under the same name, {@code lockstep-3}; may be {@code dataDir}
     */
    public static DataDirectory open(Path dataDir, Path dataLogDir, StorageOptions options) {
        return open(dataDir, dataLogDir, options, systemBootId(), false);
    }

    /**
     * As {@link #open(Path, Path, StorageOptions)}, for a member of an ensemble, which has what it needs from the others: damage
     * is no reason to refuse. A missing state is made anew, empty; for lack of the log, the whole disk ({@link #replaceDisk}).
     * A {@link MissingVolume} is refused all the same.
     */
    public static DataDirectory openMember(Path dataDir, Path dataLogDir, StorageOptions options) {
        return open(dataDir, dataLogDir, options, systemBootId(), true);
    }

    /** Whether {@code dataDir} has data of this server, of whatever version. */
    public static boolean exists(Path dataDir) {
        return DirectoryFormat.isIn(dataDir);
    }

    /**
     * Makes a data directory that does not begin from nothing, at once and whole or not at all; it is opened as any other afterwards.
     *
     * @throws DataDirectoryException when there is one already, or it cannot be made
     */
    public static void found(Path dataDir, Path dataLogDir, StorageOptions options, Founding founding) {
        try (DirectoryLock lock = new DirectoryLock(dataDir, dataLogDir)) {
            if (exists(lock.dataDir())) {
                throw new DataDirectoryException(Kind.FOREIGN_FORMAT, dataDir + " already holds Lockstep data: set dataDir to "
                        + "another directory, or move " + DirectoryFormat.NAME + " away");
            }
            new DirectoryMaker(lock.dataDir(), lock.dataLogDir(), systemBootId(), options).make(founding);
        } catch (IOException e) {
            throw DataDirectoryException.unusable("dataDir", dataDir, "cannot create a data directory in " + dataDir, e);
        }
    }

    /** As {@link #open(Path, StorageOptions)}, with the machine's boot id handed in. */
    public static DataDirectory open(Path dataDir, StorageOptions options, String bootId) {
        return open(dataDir, dataDir, options, bootId, false);
    }

    private static DataDirectory open(Path dataDir, Path dataLogDir, StorageOptions options, String bootId, boolean member) {
        DirectoryLock lock = lock(dataDir, dataLogDir);
        return open(lock, options, bootId, member, lock::close);
    }

    static DirectoryLock lock(Path dataDir, Path dataLogDir) {
        MissingVolume.refuse(dataDir, dataLogDir); // before the locks, which cannot be taken in a read-only mount point
        return new DirectoryLock(dataDir, dataLogDir);
    }

    /** @param release runs when the directory is closed, or cannot be opened */
    static DataDirectory open(DirectoryLock lock, StorageOptions options, String bootId, boolean member, Runnable release) {
        try {
            DataDirectory opened = new DataDirectory(lock, bootId, release);
            opened.prepare(options, member);
            return opened;
        } catch (RuntimeException e) {
            release.run();
            throw e;
        }
    }

    private void prepare(StorageOptions options, boolean member) {
        DirectoryReplacement.refuseUnfinished(held);
        DirectoryFormat.refuseOthers(held);
        MixedData.refuse(directory);
        MixedData.refuse(logDirectory);
        try {
            prepareFiles(options);
            if (member && Files.exists(directory.resolve(FORGETFUL_MARK))) {
                throw MetaPages.damaged(logFile(), "it is an older copy and has lost its Paxos promises");
            }
            if (member && (!StateFiles.exists(this) || Files.exists(directory.resolve(CONDEMNED_MARK)))) {
                replaceState("it is missing, or was found damaged when it was read");
            }
            MetaPages.requirePresent(StateFiles.mainFile(this));
            StateFiles.removeLeftovers(this);
        } catch (DataDirectoryException e) {
            if (!member || !e.isDamage()) {
                throw e;
            }
            if (diskId != null && Files.notExists(logDirectory)
                    && MissingVolume.wasMovedAside(lock.dataLogDir(), SetAside.OTHER_HISTORY, diskId)) {
                replaceHistory(options);
            } else if (diskId != null && Files.notExists(logDirectory)
                    && MissingVolume.wasMovedAside(lock.dataLogDir(), UNUSED_PREFIX, diskId)) {
                replaceUnused(options);
            } else {
                replaceDisk(options, e.getMessage());
            }
        } catch (IOException e) {
            throw unusable("cannot use dataDir " + held, e);
        }
    }

    private void prepareFiles(StorageOptions options) throws IOException {
        if (!Files.exists(directory)) {
            DirectoryFormat.refuseApache(held);
            format(options);
        }
        diskId = DirectoryFormat.read(directory);
        featureLevel = FeatureLevelMark.read(held);
        requireLogInItsPlace(directory, logDirectory);
        MetaPages.requirePresent(logFile());
        Tail.requirePresent(this);
    }

    /**
     * For a member of an ensemble: sets the damaged state aside and makes an empty one. The disk stays the same, and what it has
     * promised counts; the state is copied from another member. Not while the state is open.
     */
    public void replaceState(String why) {
        requireStateClosed();
        Path damaged = StateFiles.mainFile(this);
        try {
            Path folder = SetAside.move(held, SetAside.DAMAGED, StateFiles.list(this).toArray(new Path[0]));
            DurableFiles.syncDirectory(directory);
            TableFiles.writeBlankManifest(this);
            GuardedFiles.deleteIfExists(directory.resolve(CONDEMNED_MARK));
            DurableFiles.syncDirectory(directory);
            LOG.error("{} is damaged and was moved to {}; this server will copy the state of another server: {}", damaged, folder,
                    Damage.reason(why));
        } catch (IOException e) {
            throw unusable("cannot quarantine " + damaged, e);
        }
    }

    /**
     * For a member of an ensemble: sets everything aside and makes a blank disk with an id of its own. What the old one had
     * promised is forgotten, so the new one has no vote before a view lists it, and never begins an ensemble. Nothing is open.
     */
    public void replaceDisk(StorageOptions options, String why) {
        LOG.error("The data of this server is damaged and was moved to {}; it rejoins its ensemble with an empty data directory: {}",
                moveAside(options, SetAside.DAMAGED), Damage.reason(why));
    }

    /** As {@link #replaceDisk}, for sound data of a history that the ensemble has left. */
    public void replaceHistory(StorageOptions options) {
        LOG.error("The data of this server is from another history than the ensemble's, because other disks were restored from older "
                + "copies, or because it has missed too many restarts to tell. It was moved to {}, "
                + "and this server rejoins with an empty data directory. After a restore, that folder may have writes that "
                + "the ensemble lacks. To go back to them, stop all servers, put its lockstep-3 in place of the new one (in dataLogDir "
                + "too), and run zkServer.sh recover here. Otherwise delete it (docs/tasks/restore-disks.md)",
                moveAside(options, SetAside.OTHER_HISTORY));
    }

    /** Moves the files of a standalone server without users' znodes aside. The new disk may found an ensemble. Nothing may be open. */
    public void replaceUnused(StorageOptions options) {
        LOG.info("This server has only run standalone and holds no znodes of users, so it starts with an empty data directory, like a new "
                + "server of the listed ensemble. Its sessions have ended. The old files are in {}, which you can delete",
                moveAside(options, UNUSED_PREFIX));
    }

    /** Moves a standalone server's data aside, because this ensemble began with the same. Nothing may be open. */
    public void replaceToJoin(StorageOptions options, UUID ensembleId) {
        Path folder = moveAside(options, UNUSED_PREFIX);
        try {
            DirectoryMaker.markReplacement(directory);
            ExpectedEnsemble.write(this, ensembleId);
        } catch (IOException e) {
            throw unusable("cannot write to " + directory, e);
        }
        LOG.info("Ensemble {} began with all the znodes that this server has, so this server joins it with an empty data directory. The "
                + "old files are in {}, which you can delete once this server is serving", ensembleId, folder);
    }

    private Path moveAside(StorageOptions options, String prefix) {
        requireStateClosed();
        try {
            if (hasOwnLogDirectory() && Files.exists(logDirectory)) { // first: who dies in between finds the log missing, and goes on here
                LOG.info("The log of {} was moved to {}", directory, SetAside.move(lock.dataLogDir(), prefix, logDirectory));
            }
            Path folder = SetAside.move(held, prefix, directory);
            format(options);
            diskId = DirectoryFormat.read(directory);
            return folder;
        } catch (IOException e) {
            throw unusable("cannot quarantine " + directory, e);
        }
    }

    /**
     * Moves the files of another server to a folder beside them, and makes a blank disk with an id of its own. Nothing may be open.
     * If the files are from an ensemble that has served, the new disk cannot found another: every server may have such a copy.
     *
     * @param serverId the server that the files belong to
     * @param hadJoined whether that server had joined an ensemble
     */
    public void replaceCopy(StorageOptions options, int serverId, boolean hadJoined) {
        requireStateClosed();
        String name = DirectoryMaker.COPY_PREFIX + serverId + "-" + diskId;
        boolean hadEnsemble = hadJoined || isReplacement();
        try {
            if (hadJoined) { // The new disk inherits the mark from the moved folder, even if the server dies in between.
                DirectoryMaker.markReplacement(directory);
            }
            if (hasOwnLogDirectory()) { // first, as in replaceDisk
                moveUnique(logDirectory, name);
            }
            Path folder = moveUnique(directory, name);
            format(options);
            diskId = DirectoryFormat.read(directory);
            String advice = hadEnsemble
                    ? "Keep that folder until this server is serving. If no voter has data of its own, they all wait: stop them, put the "
                            + "folder in place of the new lockstep-3 (in dataLogDir too), and run zkServer.sh recover on this server only "
                            + "(docs/tasks/recovery.md)"
                    : "You can delete that folder";
            LOG.warn("{} was created by server {}, so it was moved to {}. This server starts with an empty data directory and gets the "
                    + "data from its ensemble. {}", directory, serverId, folder, advice);
        } catch (IOException e) {
            throw unusable("cannot move " + directory + " aside", e);
        }
    }

    private static Path moveUnique(Path from, String name) throws IOException {
        Path to = from.resolveSibling(name);
        for (int i = 2; Files.exists(to); i++) {
            to = from.resolveSibling(name + "-" + i);
        }
        GuardedFiles.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(to.getParent());
        return to;
    }

    /** Lets the next start as a member of an ensemble set the state aside, which turned out to be damaged; false when it cannot. */
    public boolean condemnState() {
        return SetAside.condemn(directory.resolve(CONDEMNED_MARK));
    }

    /** Lets the next start as a member of an ensemble set the whole disk aside: its log is an older copy. */
    public void condemnDisk() {
        SetAside.condemn(directory.resolve(FORGETFUL_MARK));
    }

    /** For offline tools, once the log and the state are closed. It shares this one's lock, so do not close it. */
    public StoppedDirectory asStopped() {
        return new StoppedDirectory(lock, directory, logDirectory);
    }

    /** Whether this disk was made in place of a damaged one. */
    public boolean isReplacement() {
        return Files.exists(directory.resolve(DirectoryMaker.REPLACEMENT_MARK));
    }

    /** How many folders with damaged files lie beside the data. */
    public long setAsideCount() {
        try {
            return SetAside.count(held, "");
        } catch (IOException | DirectoryIteratorException e) {
            LOG.debug("Cannot count the quarantined directories", e);
            return 0;
        }
    }

    private boolean hasOwnLogDirectory() {
        return !logDirectory.equals(directory);
    }

    /** The log does not move because the configuration says so: that would lose it. Takes both {@code lockstep-3}, and only reads. */
    public static void requireLogInItsPlace(Path directory, Path logDirectory) {
        boolean isSeparate = !logDirectory.equals(directory);
        Path other = directory.resolve(LOG_FILE);
        if (isSeparate && Files.exists(other)) {
            throw new DataDirectoryException(Kind.UNUSABLE, "the log is in " + directory + " and not in dataLogDir "
                    + logDirectory.getParent() + ": remove dataLogDir, or create " + logDirectory + " and move " + LOG_FILE
                    + " and tail.* there");
        }
        if (!isSeparate && !Files.exists(other) && Files.exists(directory.resolve(DirectoryMaker.SEPARATE_LOG_MARK))) {
            throw new DataDirectoryException(Kind.UNUSABLE, "the log is not in " + directory + ": it was created with dataLogDir; "
                    + "set dataLogDir to the same directory again, or move " + LOG_FILE + " and tail.* to " + directory);
        }
    }

    private void format(StorageOptions options) throws IOException {
        new DirectoryMaker(held, lock.dataLogDir(), bootId, options).make(Founding.blank());
        featureLevel = FeatureLevelMark.read(held);
    }

    /** The kernel's boot id; tests that play a reboot set the system property instead. */
    static String systemBootId() {
        String injected = System.getProperty(BOOT_ID_PROPERTY);
        if (injected != null) {
            return injected;
        }
        // A masked file is empty in every boot. A random id never matches, so unsynced records are never trusted.
        return OptionalFacility.BOOT_ID.attempt(() -> UUID.fromString(Files.readString(BOOT_ID).trim()).toString())
                .orElse("unknown-" + UUID.randomUUID());
    }

    @Override
    public String diskId() {
        return diskId;
    }

    @Override
    public Path path() {
        return directory;
    }

    @Override
    public Path logPath() {
        return logDirectory;
    }

    @Override
    public String bootId() {
        return bootId;
    }

    @Override
    public IoBudget ioBudget() {
        return ioBudget;
    }

    @Override
    public void markFeatureLevel(int level) {
        if (level > featureLevel) {
            writeMark(level);
        }
    }

    /** The highest feature level that this directory is marked with. */
    public int featureLevel() {
        return featureLevel;
    }

    private synchronized void writeMark(int level) {
        try {
            FeatureLevelMark.write(held, level);
            featureLevel = Math.max(featureLevel, level);
        } catch (IOException e) {
            throw unusable("cannot record the new format in " + held, e);
        }
    }

    @Override
    public void stateOpened() {
        stateOpen = true;
    }

    @Override
    public void stateClosed() {
        stateOpen = false;
    }

    @Override
    public void requireStateClosed() {
        if (stateOpen) {
            throw new IllegalStateException(manifestFile() + " is open");
        }
    }

    @Override
    public void close() {
        release.run();
    }
}
