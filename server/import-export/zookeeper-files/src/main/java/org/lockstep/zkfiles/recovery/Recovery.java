package org.lockstep.zkfiles.recovery;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.directory.ExpectedEnsemble;
import org.lockstep.directory.Founding;
import org.lockstep.directory.RunMark;
import org.lockstep.directory.StoppedDirectory;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.order.LmdbLog;
import org.lockstep.log.order.LogSalvage;
import org.lockstep.replica.apply.StateViews;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.store.StateFiles;
import org.lockstep.zkfiles.Importer;
import org.lockstep.zkfiles.OwnSnapshot;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;

/**
 * Replaces a stopped server's data directory with that of a new ensemble. One of the {@code prepare} methods builds the
 * new directory beside the old one, and {@link #commit} swaps them. Without that call, nothing changes.
 */
@NullMarked
public final class Recovery implements AutoCloseable {
    /** The old ensemble may have gone on without this server, and clients refuse zxids below those they have seen. */
    private static final long SKIPPED_VIEWS = 1 << 16;

    /**
     * View ids also follow the clock, so that a second recovery from another old disk starts above the first. This rate
     * uses half of the ids in 170 years.
     */
    private static final Duration TIME_PER_VIEW = Duration.ofSeconds(5);

    private static final Instant CLOCK_ORIGIN = Instant.parse("2025-01-01T00:00:00Z");

    private final StoppedDirectory directory;
    private final DirectoryReplacement replacement;
    private @Nullable Outcome prepared;

    /**
     * What the new directory is.
     *
     * @param holdsData false for a blank directory that waits to join the ensemble
     */
    public record Outcome(UUID ensembleId, boolean holdsData) {
        private String encode() {
            return ensembleId + " " + holdsData;
        }

        private static Outcome decode(String note) {
            int space = note.indexOf(' ');
            return new Outcome(
                    UUID.fromString(note.substring(0, space)), Boolean.parseBoolean(note.substring(space + 1)));
        }
    }

    /**
     * A finished recovery.
     *
     * @param backups the directories that now hold the old data
     */
    public record Result(Outcome outcome, List<Path> backups) {}

    private Recovery(StoppedDirectory directory) {
        this.directory = directory;
        this.replacement = new DirectoryReplacement(directory);
    }

    /**
     * Locks the directories.
     *
     * @throws DataDirectoryException if a server is running there
     */
    public static Recovery open(Path dataDir, Path dataLogDir) throws IOException {
        return new Recovery(StoppedDirectory.lock(dataDir, dataLogDir));
    }

    /** Whether an earlier recovery crashed after its confirmation. {@link #commit} then finishes that one. */
    public boolean isUnfinished() {
        return DirectoryReplacement.isUnfinished(directory.dataDir());
    }

    /** Whether the directory has data of any release. */
    public boolean hasData() {
        return DataDirectory.exists(directory.dataDir());
    }

    /**
     * Builds a directory that has all usable data of the old one, and {@code serverId} as its only voter. The data
     * comes from the newest whole snapshot if that reaches further than the state and the log.
     *
     * @param serverLines all servers of the new ensemble, which get their votes as after a reconfig; null if there is
     *     no other
     */
    public Findings prepareFromSurvivor(
            int serverId, @Nullable String serverLines, Survivor.Settings settings, Instant now) throws IOException {
        OwnSnapshot snapshot = OwnSnapshot.newestIn(directory.dataDir());
        if (!hasData() && snapshot == null) {
            throw new RecoveryException(directory.dataDir() + " contains no Lockstep data: run this on a server whose"
                    + " disk survived, use --join, or mount the volume of dataDir");
        }
        Preparation preparation = (survivor, findings) -> prepare(survivor, findings, serverId, serverLines, now);
        long ownZxid;
        try (Survivor survivor = Survivor.replayAny(directory, begin(), settings)) {
            Findings findings = survivor.findings();
            ownZxid = findings.lastZxid();
            // Intact files that are older than the snapshot, and no copy of a running server, were put back on purpose.
            boolean isIntact =
                    findings.problems().isEmpty() && !RunMark.isCopy(directory.dataDir(), directory.dataLogDir());
            if (snapshot == null || isIntact || ownZxid >= snapshot.zxid()) {
                return preparation.run(survivor, noteCopy(findings));
            }
        } catch (RecoveryException.NoData | DataDirectoryException e) {
            if (snapshot == null || e instanceof DataDirectoryException unusable && !unusable.isDamage()) {
                throw e;
            }
            ownZxid = -1;
        }
        return prepareFromSnapshot(ownZxid, settings, preparation);
    }

    private interface Preparation {
        Findings run(Survivor survivor, Findings findings) throws IOException;
    }

    private Findings noteCopy(Findings findings) throws IOException {
        String problem = "this is a copy of a server that had not stopped";
        return RunMark.isCopy(directory.dataDir(), directory.dataLogDir())
                ? findings.copied(findings.view(), findings.lastZxid(), problem)
                : findings;
    }

    /** @param ownZxid how far the state and the log reach, which counts if the newest snapshot is damaged */
    private Findings prepareFromSnapshot(long ownZxid, Survivor.Settings settings, Preparation preparation)
            throws IOException {
        Path scratch = begin();
        Path imported = scratch.resolve("imported");
        try (ZooKeeperData data =
                ZooKeeperData.read(directory.dataDir(), directory.dataLogDir(), false, scratch, Progress.silent())) {
            if (data.lastZxid() > ownZxid) {
                new Importer(data, settings.configured()).importAlone(imported, imported, 1, new SecureRandom());
                try (StoppedDirectory source = StoppedDirectory.lock(imported, imported);
                        Survivor survivor = Survivor.replay(source, scratch.resolve("copy"), settings)) {
                    String problem = directory.statePath() + " is unusable or older than the snapshot, so the data"
                            + " comes from " + data.source();
                    return preparation.run(survivor, survivor.findings().copied(null, data.lastZxid(), problem));
                }
            }
        } catch (ZooKeeperDataException e) {
            if (ownZxid < 0) {
                throw new RecoveryException(directory.statePath() + " holds no usable data, and " + e.getMessage(), e);
            }
        }
        try (Survivor survivor = Survivor.replayAny(directory, begin(), settings)) {
            Findings findings = survivor.findings();
            return preparation.run(survivor, findings.copied(findings.view(), ownZxid, "the snapshot is damaged"));
        }
    }

    private Findings prepare(
            Survivor survivor, Findings findings, int serverId, @Nullable String serverLines, Instant now)
            throws IOException {
        MemberId self = new MemberId(serverId, UUID.fromString(survivor.diskId()), new SecureRandom().nextLong());
        ViewRecord view = firstView(survivor, self, now);
        StateMachine state = survivor.state();
        state.forgetMembership();
        StateViews.begin(state, view);
        if (findings.coverage() != Findings.Coverage.COMPLETE && !state.isFollower()) {
            state.condemnSessions(_ -> true);
        }
        LostWrites lostWrites = survivor.lostWrites();
        lostWrites.add(findings.safeZxid(), state.lastZxid());
        DataFiles recovered = survivor.finish(Founding.place(view), serverLines);
        replacement.create(Founding.of(self.diskId(), view, self, null));
        complete(recovered, lostWrites);
        prepared = new Outcome(view.ensembleId(), true);
        return findings;
    }

    private Path begin() throws IOException {
        Path scratch = replacement.begin();
        SpaceCheck.require(directory.dataDir(), 0);
        SpaceCheck.require(directory.dataLogDir(), 0);
        return scratch;
    }

    private static ViewRecord firstView(Survivor survivor, MemberId self, Instant now) {
        long offset = survivor.state().migration().viewOffset();
        long viewId = firstViewId(survivor.lastViewId(), offset, now);
        return new ViewRecord(
                viewId,
                UUID.randomUUID(),
                List.of(self),
                List.of(new Voter(self.serverId(), self.diskId())),
                ViewRecord.Origin.BOOTSTRAP,
                null,
                Trim.nothing(0),
                null,
                survivor.sharedSettings());
    }

    /** @param offset what a live migration added to the view id in zxids */
    static long firstViewId(long lastViewId, long offset, Instant now) {
        long room = ViewRecord.VIEW_ID_MAX - offset;
        long least = lastViewId + SKIPPED_VIEWS;
        if (least >= room) {
            throw new RecoveryException("view " + lastViewId + " is too high to continue from: export the data, and"
                    + " copy the znodes with a client");
        }
        long byClock = Duration.between(CLOCK_ORIGIN, now).dividedBy(TIME_PER_VIEW);
        return byClock < room / 2 ? Math.max(least, byClock) : least;
    }

    private void complete(DataFiles recovered, LostWrites lostWrites) throws IOException {
        try (DataDirectory fresh = replacement.open();
                LmdbLog log = LmdbLog.open(fresh, FsyncPolicy.DURABLE, StorageOptions.DEFAULT, new MetricRegistry())) {
            log.putRecord(LostWrites.RECORD, lostWrites.encode());
            StateFiles.moveInto(fresh, StateFiles.list(recovered));
        }
    }

    /** Builds a blank directory that joins this ensemble and no other. */
    public void prepareToJoin(UUID ensembleId) throws IOException {
        directory.requireOwnLog();
        ViewRecord view = newestView();
        if (view != null && view.ensembleId().equals(ensembleId)) {
            throw new RecoveryException(directory.dataDir() + " already belongs to ensemble " + ensembleId
                    + ": start this server, and use --join only on the others");
        }
        begin();
        replacement.create(Founding.joining(UUID.randomUUID()));
        try (DataDirectory fresh = replacement.open()) {
            ExpectedEnsemble.write(fresh, ensembleId);
        }
        prepared = new Outcome(ensembleId, false);
    }

    /** Null if there is no readable log. It goes to the backup either way. */
    private @Nullable ViewRecord newestView() {
        try (LogSalvage log = LogSalvage.open(directory.logPath().resolve(DataFiles.LOG_FILE))) {
            return log.newestView();
        } catch (DataDirectoryException e) {
            return null;
        }
    }

    /** Swaps the directories. */
    public Result commit() throws IOException {
        if (prepared != null) {
            replacement.commit(prepared.encode());
            prepared = null;
        }
        Outcome outcome = Outcome.decode(replacement.note());
        return new Result(outcome, replacement.finish());
    }

    @Override
    public void close() throws IOException {
        try (directory) {
            replacement.discard();
        }
    }
}
