package org.lockstep.store.upgrade;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.files.Damage;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataDirectoryException.Kind;
import org.lockstep.files.DataFiles;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.Shortage;
import org.lockstep.state.tables.ContentCheck;
import org.lockstep.store.lsm.TableFiles;
import org.lockstep.store.lsm.TableLimits;
import org.lockstep.store.lsm.TableLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the {@link OldFiles} of a data directory with tables, in these steps:
 *
 * <ol>
 *   <li>It writes the tables, and reads them back to compare their content digest with the old file's.
 *   <li>It marks the directory, so that releases without tables refuse it.
 *   <li>It writes the manifest. From then on the tables are the state.
 *   <li>It deletes the old file.
 * </ol>
 *
 * <p>The old file is never written. After a crash or a failure before step 3, the next start begins again.
 */
@NullMarked
public final class Conversion {
    private static final Logger LOG = LoggerFactory.getLogger(Conversion.class);

    private Conversion() {}

    /**
     * Converts the state, and one that was received but not activated. Does nothing if both are current. The state must
     * be closed.
     *
     * @throws DataDirectoryException if the old state is damaged, or the tables do not fit
     */
    public static void run(DataFiles directory, TableLimits limits) {
        try {
            convertOwn(directory, limits);
            convertReceived(directory, limits);
        } catch (IOException e) {
            throw directory.unusable("cannot convert the state in " + directory.path(), e);
        }
    }

    private static void convertOwn(DataFiles directory, TableLimits limits) throws IOException {
        Path file = OldFiles.insteadOf(directory.manifestFile());
        if (file == null) {
            return;
        }
        for (Path unfinished : TableFiles.list(directory)) {
            GuardedFiles.deleteIfExists(unfinished);
        }
        try (OldState old = OldState.open(file, directory.diskId())) {
            if (old == null) {
                TableFiles.writeBlankManifest(directory);
            } else {
                LOG.info("Converting {} ({} MB) to the current format", file, old.megabytes());
                convert(old, directory, new TableLoader(directory.manifestFile(), directory.diskId(), limits));
            }
        }
        OldFiles.delete(directory.manifestFile());
    }

    /** The log may continue only from this state. An incomplete or damaged one is of no use, as in tables. */
    private static void convertReceived(DataFiles directory, TableLimits limits) throws IOException {
        Path manifest = TableFiles.importManifest(directory);
        Path file = OldFiles.insteadOf(manifest);
        if (file != null) {
            try (OldState old = OldState.open(file, directory.diskId())) {
                if (old != null) {
                    receive(old, directory, limits);
                }
            } catch (DataDirectoryException e) {
                if (!e.isDamage()) {
                    throw e;
                }
                LOG.warn("Deleting a state that another server had sent: {}", reasonOf(e));
            }
        }
        OldFiles.delete(manifest);
    }

    /** Writes {@code old} to {@code target} as a received state. No other may be there. */
    public static void receive(OldState old, DataFiles target, TableLimits limits) {
        convert(old, target, TableLoader.forImport(target, limits));
    }

    private static void convert(OldState old, DataFiles target, TableLoader tables) {
        try (tables) {
            ContentCheck.Result content = old.copyTo(tables);
            tables.complete(old.mark(), old.contentDigest());
            requireSame(content, tables, old);
            target.markFeatureLevel(FeatureLevelMark.TABLES);
            tables.publish();
        } catch (LogFailedException e) {
            if (e.getCause() == null || !Shortage.isCauseOf(e.getCause())) {
                throw e;
            }
            String need = "converting " + old.file() + " to the current format needs about " + old.megabytes() + " MB";
            throw new DataDirectoryException(
                    Kind.DISK_FULL, need + ": " + LmdbEnv.fullDisk(target.path(), e.getCause()), e);
        }
    }

    /** Bad tables are no damage of the state, so nothing may be quarantined for them. */
    private static void requireSame(ContentCheck.Result content, TableLoader tables, OldState old) {
        String problem;
        try {
            if (tables.check().equals(content)) {
                return;
            }
            problem = "they have another digest";
        } catch (DataDirectoryException e) {
            problem = reasonOf(e);
        }
        throw new DataDirectoryException(
                Kind.UNUSABLE,
                "the tables that were converted from " + old.file() + " are wrong (" + problem
                        + "); that file is unchanged: check the disk and the kernel log, then try again");
    }

    private static String reasonOf(DataDirectoryException e) {
        return Damage.reason(String.valueOf(e.getMessage()));
    }
}
