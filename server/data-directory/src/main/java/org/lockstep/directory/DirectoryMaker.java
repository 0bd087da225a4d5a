package org.lockstep.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.OwnerOnly;
import org.lockstep.files.SetAside;
import org.lockstep.files.StorageOptions;
import org.lockstep.log.order.DiskLog;
import org.lockstep.log.order.Tail;
import org.lockstep.store.StateBuild;
import org.lockstep.store.StateFiles;
import org.lockstep.store.lsm.TableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the files of a new data directory under another name, and renames them when they are whole. A log that lies elsewhere is made
 * first.
 */
final class DirectoryMaker {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryMaker.class);
    /** Tells a data directory whose log lies elsewhere from one that has lost it. */
    static final String SEPARATE_LOG_MARK = "LOG-IS-IN-DATALOGDIR";
    /** Marks a disk that is blank although its ensemble has served, so that it must never begin another. */
    static final String REPLACEMENT_MARK = "REPLACES-DAMAGED";
    /** Begins the name of a folder with the files of another server. */
    static final String COPY_PREFIX = "server-";

    private final Path held;
    private final Path logHeld;
    private final String bootId;
    private final StorageOptions options;

    /**
     * @param held dataDir
     * @param logHeld dataLogDir; the same where there is no other
     */
    DirectoryMaker(Path held, Path logHeld, String bootId, StorageOptions options) {
        this.held = held;
        this.logHeld = logHeld;
        this.bootId = bootId;
        this.options = options;
    }

    private boolean hasOwnLogDirectory() {
        return !held.equals(logHeld);
    }

    void make(Founding founding) throws IOException {
        Path directory = held.resolve(DirectoryFormat.NAME);
        Path draft = held.resolve(DirectoryFormat.NAME + ".new");
        discardUnusedLog(draft);
        DirectoryFormat.deleteDraft(draft);
        GuardedFiles.run(draft, () -> OwnerOnly.createDirectory(draft));
        String id = founding.diskId().toString();
        DirectoryFormat.write(draft, id);
        if (hasOwnLogDirectory()) {
            makeLog(founding);
            DurableFiles.write(draft.resolve(SEPARATE_LOG_MARK), "made with dataLogDir=" + logHeld + "\n");
        } else {
            fillLog(draft, founding);
        }
        if (founding.content() == null) {
            TableFiles.writeBlankManifest(draft.resolve(DataFiles.MANIFEST_FILE), id);
        } else {
            try (StateBuild build = StateFiles.build(draft, id)) {
                founding.content().writeTo(build);
            }
        }
        if (founding.joins() || hasMovedEnsembleData()) {
            markReplacement(draft);
        }
        FeatureLevelMark.remove(held);
        FeatureLevelMark.write(held, Math.max(FeatureLevelMark.TABLES, founding.featureLevel()));
        GuardedFiles.move(draft, directory, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(held);
        LOG.info("Formatted {} (disk {})", directory, id);
    }

    private boolean hasMovedEnsembleData() throws IOException {
        return SetAside.count(held, DirectoryFormat.NAME) > 0 || SetAside.count(held, COPY_PREFIX, REPLACEMENT_MARK) > 0;
    }

    static void markReplacement(Path directory) throws IOException {
        DurableFiles.write(directory.resolve(REPLACEMENT_MARK), "remove this file, with the server stopped, to let this server"
                + " take part in the first view of a new ensemble\n");
    }

    private void makeLog(Founding founding) throws IOException {
        Path draft = logHeld.resolve(DirectoryFormat.NAME + ".new");
        DirectoryFormat.deleteDraft(draft);
        OwnerOnly.createDirectory(draft);
        DirectoryFormat.write(draft, founding.diskId().toString());
        fillLog(draft, founding);
        GuardedFiles.move(draft, logHeld.resolve(DirectoryFormat.NAME), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(logHeld);
    }

    private void fillLog(Path draft, Founding founding) throws IOException {
        DiskLog.format(draft.resolve(DataFiles.LOG_FILE), founding.diskId(), founding.past(), bootId, options);
        Tail.format(draft);
    }

    /**
     * A log without its state: of a server that died while it made both, then it was never used; else of somebody, and stays.
     *
     * @param draft the state's draft, which still knows the disk id in the first case
     */
    private void discardUnusedLog(Path draft) throws IOException {
        Path logDirectory = logHeld.resolve(DirectoryFormat.NAME);
        if (!hasOwnLogDirectory() || !Files.exists(logDirectory)) {
            return;
        }
        boolean isOwn = Files.isRegularFile(draft.resolve("FORMAT"))
                && DirectoryFormat.read(draft).equals(DirectoryFormat.read(logDirectory));
        if (!isOwn) {
            throw MissingVolume.ofState(held, logHeld);
        }
        DirectoryFormat.deleteDraft(logDirectory);
    }
}
