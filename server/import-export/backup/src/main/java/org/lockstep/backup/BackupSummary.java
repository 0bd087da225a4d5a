package org.lockstep.backup;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.zkfiles.ZooKeeperData;

/**
 * What is known of a backup without reading its znodes.
 *
 * @param range null for a snapshot, and for a state that cannot be read. Only the first moment if the log is damaged
 * @param writtenMillis when its last file was modified
 * @param ensembleId null unless it is part of a rotation
 */
@NullMarked
record BackupSummary(
        Path file,
        BackupReport.@Nullable Range range,
        long writtenMillis,
        @Nullable String ensembleId) {
    static BackupSummary of(Path file) {
        long writtenMillis = file.toFile().lastModified();
        if (!BackupFiles.hasStateName(file)) {
            return new BackupSummary(file, null, writtenMillis, null);
        }
        writtenMillis =
                Math.max(writtenMillis, BackupFiles.orderOf(file).toFile().lastModified());
        return new BackupSummary(file, rangeOf(file), writtenMillis, ensembleOf(file));
    }

    private static BackupReport.@Nullable Range rangeOf(Path state) {
        Moment first = null;
        try {
            first = new Moment(
                    BackupFiles.zxidOf(state), KeptState.headOf(state).timeMillis());
            return new BackupReport.Range(first, BackupExtent.read(state).last());
        } catch (IOException reportedByTheReplay) {
            return first == null ? null : new BackupReport.Range(first, first);
        }
    }

    private static @Nullable String ensembleOf(Path state) {
        try {
            ResumeFile resume = ResumeFile.read(state);
            return resume == null ? null : resume.ensembleId();
        } catch (IOException notNeededForARestore) {
            return null;
        }
    }

    long lastZxid() {
        return range == null ? BackupFiles.zxidOf(file) : range.last().zxid();
    }

    long lastMillis() {
        return range == null ? writtenMillis : range.last().timeMillis();
    }

    boolean isOfSameEnsembleAs(BackupSummary other) {
        return ensembleId != null && ensembleId.equals(other.ensembleId);
    }

    /** Whether a rotation saved one of the two states while it was still following the log for the other. */
    boolean overlaps(BackupSummary other) {
        return range != null
                && other.range != null
                && isOfSameEnsembleAs(other)
                && (other.range.covers(range.first()) || range.covers(other.range.first()));
    }

    @Override
    public String toString() {
        return file + ": "
                + (range != null
                        ? range
                        : "zxid " + ZooKeeperData.hex(lastZxid()) + ", file modified at "
                                + Moment.format(writtenMillis));
    }
}
