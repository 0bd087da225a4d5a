package org.lockstep.zkfiles.recovery;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.directory.RunMark;
import org.lockstep.directory.StoppedDirectory;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.Damage;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.MetaPages;
import org.lockstep.files.StorageOptions;
import org.lockstep.log.order.LogRebuild;
import org.lockstep.log.order.LogSalvage;
import org.lockstep.log.order.Tail;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.apply.MissingWrites;
import org.lockstep.replica.apply.OfflineReplay;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.state.BatchReader;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.InitialMembership;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.store.StateStore;
import org.lockstep.store.common.StateSnapshot;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.recovery.Findings.Coverage;

/**
 * The latest state that a stopped server's directory can give: a copy of its checkpoint, with its log replayed. The
 * directory itself is only read.
 */
@NullMarked
public final class Survivor implements AutoCloseable {
    private static final String REPLAYED_BEHIND_A_GAP =
            ". The later requests were run again without it, so some can have other results than their clients got";

    private final StoppedDirectory source;
    private final Path scratch;
    private final DataDirectory work;
    private final Settings settings;
    private final List<String> problems = new ArrayList<>();
    private final StateStore store;
    private final StateMachine state;
    private final LostWrites lostWrites = new LostWrites();
    private NavigableMap<Position, String> losses = new TreeMap<>();
    private @Nullable Recovered found;
    private @Nullable ViewRecord newestView;
    private @Nullable Slot lastSlot;
    private boolean sameBoot;
    private boolean followed;
    private boolean logDamaged;
    private boolean isRebuilt;
    private boolean usedConfiguration;
    private long safeZxid = Long.MAX_VALUE;
    private long replayedSlots;
    private Position applied;
    private boolean closed;

    /**
     * What replay needs from the server's configuration.
     *
     * @param configured used where the directory does not record the replicated settings, as at feature level 1
     * @param skippedRequests the value of {@code leaveOutRequests}
     */
    public record Settings(SharedSettings configured, List<String> skippedRequests) {
        StateOptions stateOptions() {
            return new StateOptions(
                    configured.skipAcl(),
                    configured.extendedTypes(),
                    configured.enforceQuota(),
                    configured.reconfigEnabled(),
                    configured.digestAuth(),
                    StateOptions.DEFAULTS.cacheBytesMax());
        }
    }

    private Survivor(StoppedDirectory source, Path scratch, DataDirectory work, Settings settings) throws IOException {
        this.source = source;
        this.scratch = scratch;
        this.work = work;
        this.settings = settings;
        applied = StateCopy.newest(source, work, problems);
        store = StateStore.open(work, new MetricRegistry());
        try {
            state = new StateMachine(store, settings.stateOptions());
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /**
     * Copies the state of {@code source} and replays its log.
     *
     * @param scratch an empty directory with space for a copy of {@code source}
     * @throws RecoveryException if the directory has no usable data
     */
    public static Survivor replay(StoppedDirectory source, Path scratch, Settings settings) throws IOException {
        Survivor survivor = open(source, scratch, settings);
        if (!survivor.hasData()) {
            survivor.close();
            throw survivor.noData();
        }
        return survivor;
    }

    /** As {@link #replay}, but if {@code source} has no data, uses the newest quarantined directory that has. */
    static Survivor replayAny(StoppedDirectory source, Path scratch, Settings settings) throws IOException {
        Survivor current = open(source, scratch.resolve("current"), settings);
        if (current.hasData()) {
            return current;
        }
        current.close();
        for (StoppedDirectory quarantined : source.quarantined()) {
            DirectoryReplacement.deleteTree(scratch);
            Survivor survivor = openQuarantined(quarantined, scratch, settings, current.problems);
            if (survivor != null) {
                survivor.problems.add(
                        0,
                        source.statePath() + " holds no usable data, so this is the data that was quarantined in "
                                + quarantined.statePath() + ". It lacks any write made after that");
                return survivor;
            }
        }
        throw current.noData();
    }

    /** Null if it has no data, for reasons that are added to {@code problems}. */
    private static @Nullable Survivor openQuarantined(
            StoppedDirectory source, Path scratch, Settings settings, List<String> problems) throws IOException {
        try {
            Survivor survivor = open(source, scratch, settings);
            if (survivor.hasData()) {
                return survivor;
            }
            survivor.close();
            problems.addAll(survivor.problems);
        } catch (DataDirectoryException e) {
            if (!e.isDamage()) {
                throw e;
            }
            problems.add(Damage.reason(String.valueOf(e.getMessage())));
        }
        return null;
    }

    private static Survivor open(StoppedDirectory source, Path scratch, Settings settings) throws IOException {
        Files.createDirectories(scratch);
        SpaceCheck.require(scratch, source.sizeBytes());
        DataDirectory work = DataDirectory.open(scratch.resolve("state"), StorageOptions.DEFAULT);
        Survivor survivor = null;
        try {
            survivor = new Survivor(source, scratch, work, settings);
            survivor.replayLog();
            return survivor;
        } catch (IOException | RuntimeException e) {
            if (survivor != null) {
                survivor.close();
            } else {
                work.close();
            }
            throw e;
        }
    }

    private void replayLog() throws IOException {
        if (Files.notExists(source.logPath())) {
            damagedLog("dataLogDir " + source.dataLogDir() + " holds no log; if its volume still exists, mount it"
                    + " instead of going on");
            return;
        }
        DataFiles copy = source.copyLog(scratch.resolve("log"), work.bootId());
        try (LogSalvage log = openLog(copy)) {
            if (log == null || found == null) {
                return;
            }
            lostWrites.addAll(LostWrites.decode(log.record(LostWrites.RECORD)));
            newestView = log.newestView();
            sameBoot = log.isOfBoot(work.bootId());
            followed = log.copiedUpTo() != null;
            List<DeadlyRequests.Request> skipped = settings.skippedRequests().stream()
                    .map(DeadlyRequests.Request::parse)
                    .toList();
            DeadlyRequests poison = DeadlyRequests.open(
                    scratch.resolve(DeadlyRequests.FILE),
                    work.bootId(),
                    log.record(DeadlyRequests.RECORD),
                    null,
                    skipped,
                    false);
            OfflineReplay replay = new OfflineReplay(state, lostWrites, poison, store::write);
            new LogWalk(log, found, isRebuilt, applied, new Replayer(replay, copy)).run();
            noteLossesBefore(Position.beginOf(Long.MAX_VALUE));
            applied = replay.applied();
            MissingWrites missing = MissingWrites.find(found, applied, source.statePath());
            if (missing != null) {
                damagedLog(missing.description());
            }
        }
    }

    /** Null if nothing of the log can be used. */
    private @Nullable LogSalvage openLog(DataFiles copy) throws IOException {
        noteMissingWriteAheadFile(copy);
        try {
            String damage = absorbWriteAheadFiles(copy);
            if (damage != null) {
                problems.add(original(copy, damage));
                MetaPages.requirePresent(copy.logFile());
                // The files of a copy can be from different moments, so a gap is its end.
                boolean skipsGaps = !RunMark.isCopy(source.dataDir(), source.dataLogDir());
                losses = LogRebuild.salvage(copy, applied, Set.of(LostWrites.RECORD, DeadlyRequests.RECORD), skipsGaps);
                found = LogSalvage.absorbWriteAheadFiles(copy, applied);
                isRebuilt = true;
                logDamaged |= found.installed() == null; // only a sole voter's log can prove that it is complete
            }
            return LogSalvage.open(copy.logFile());
        } catch (DataDirectoryException e) {
            if (!e.isDamage()) {
                throw e;
            }
            logDamaged = true;
            return null;
        }
    }

    /** Returns the damage that has prevented it, or null. */
    private @Nullable String absorbWriteAheadFiles(DataFiles copy) {
        try {
            try (LogSalvage log = LogSalvage.open(copy.logFile())) {
                lastSlot = log.slotAt(applied);
            }
            found = LogSalvage.absorbWriteAheadFiles(copy, applied);
            return found.damaged()
                    ? "the log or a write-ahead file in " + copy.logPath() + " has a corrupt entry"
                    : null;
        } catch (DataDirectoryException e) {
            if (!e.isDamage()) {
                throw e;
            }
            return String.valueOf(e.getMessage());
        }
    }

    /** Names the lost slots that come before {@code next}, by the last write that precedes them. */
    private void noteLossesBefore(Position next) {
        while (!losses.isEmpty() && losses.firstKey().compareTo(next) < 0) {
            Instant time = lastSlot == null ? null : timeOf(lastSlot);
            damagedLog(losses.pollFirstEntry().getValue() + ", after zxid " + ZooKeeperData.hex(state.lastZxid())
                    + (time == null ? "" : " of " + time)
                    + (next.viewId() == Long.MAX_VALUE ? "" : REPLAYED_BEHIND_A_GAP));
            safeZxid = Math.min(safeZxid, state.lastZxid());
        }
    }

    private void noteMissingWriteAheadFile(DataFiles copy) throws IOException {
        try {
            Tail.requirePresent(copy);
        } catch (DataDirectoryException e) {
            damagedLog(original(copy, e.getMessage()));
        }
    }

    /** Makes a message about the copy of the log name the original. */
    private String original(DataFiles copy, @Nullable String message) {
        return Damage.reason(String.valueOf(message))
                .replace(copy.logPath().toString(), source.logPath().toString());
    }

    private void damagedLog(String problem) {
        logDamaged = true;
        problems.add(problem);
    }

    private final class Replayer implements LogWalk.Visitor {
        private final OfflineReplay replay;
        private final DataFiles copy;
        private final LostSessions sessions = new LostSessions(state);
        private final @Nullable Position firstLoss = losses.isEmpty() ? null : losses.firstKey();

        Replayer(OfflineReplay replay, DataFiles copy) {
            this.replay = replay;
            this.copy = copy;
        }

        @Override
        public void view(ViewRecord view) {
            noteLossesBefore(Position.beginOf(view.viewId()));
            replay.beginView(view);
        }

        @Override
        public void unknownView(long viewId) {
            noteLossesBefore(new Position(viewId, 0, 0));
            state.beginView(viewId, 0);
        }

        @Override
        public void slot(Slot slot) {
            noteLossesBefore(slot.position());
            if (firstLoss != null) {
                sessions.prepare(slot, firstLoss.compareTo(slot.position()) < 0);
            }
            try {
                replay.apply(slot);
            } catch (OutOfMemoryError | StackOverflowError | IllegalStateException e) {
                throw new RecoveryException(
                        "replaying request " + replay.currentRequest() + " failed (" + e
                                + "); raise -Xmx in JVMFLAGS, or" + " skip it by adding leaveOutRequests="
                                + replay.currentRequest() + " to zoo.cfg",
                        e);
            }
            lastSlot = slot;
            usedConfiguration |= state.featureLevel() < SharedSettings.LEVEL_REPLICATED;
            replayedSlots++;
        }

        @Override
        public void possibleGap() {
            safeZxid = Math.min(safeZxid, state.lastZxid());
        }

        @Override
        public void problem(String description) {
            damagedLog(original(copy, description));
        }
    }

    private boolean hasData() {
        return !applied.equals(Position.START) || state.lastZxid() > 0;
    }

    private RecoveryException noData() {
        return new RecoveryException.NoData(source.statePath() + " holds no usable data"
                + (problems.isEmpty() ? "" : " (" + String.join("; ", problems) + ")")
                + ": use another server's directory, or restore a backup");
    }

    public Findings findings() {
        SharedSettings shared = lastSettings();
        String ownPolicy = source.wasNonDurable() ? "no-sync or write-barrier" : "durable";
        boolean wasMember = found != null && found.installed() != null;
        return new Findings(
                newestView,
                coverage(),
                shared == null ? SharedSettings.LEVEL_MIN : shared.featureLevel(),
                newestView == null || newestView.settings() == null
                        ? ownPolicy
                        : newestView.settings().fsyncPolicy().key(),
                wasMember ? !sameBoot : null,
                state.lastZxid(),
                Math.min(safeZxid, state.lastZxid()),
                lastSlot == null ? null : timeOf(lastSlot),
                replayedSlots,
                state.nodeCount() - 1,
                state.sessionCount(),
                state.ephemeralCount(),
                problems);
    }

    private Coverage coverage() {
        if (logDamaged || found == null) {
            return Coverage.DAMAGED;
        }
        ViewRecord installed = found.installed();
        if (installed == null || followed || !installed.equals(newestView) || applied.viewId() > installed.viewId()) {
            return Coverage.NOT_A_MEMBER;
        }
        boolean fsyncedAll = found.kept() == Kept.FLUSHED && installed.members().size() == 1 && !source.wasNonDurable();
        return found.kept() == Kept.ALL || fsyncedAll ? Coverage.COMPLETE : Coverage.FSYNCED;
    }

    private static @Nullable Instant timeOf(Slot slot) {
        try {
            byte[] batch = slot.payload();
            return Instant.ofEpochMilli(
                    new BatchReader().wrap(batch, 0, batch.length).timeMillis());
        } catch (MalformedRecordException e) {
            return null;
        }
    }

    /** Whether the result depends on {@link Settings#configured}. */
    public boolean usedConfiguration() {
        return usedConfiguration;
    }

    /** The replicated settings that were last in force; null at feature level 1. */
    private @Nullable SharedSettings lastSettings() {
        if (newestView != null && newestView.viewId() >= applied.viewId()) {
            return newestView.settings();
        }
        if (state.featureLevel() < SharedSettings.LEVEL_REPLICATED) {
            return null;
        }
        StateOptions options = state.options(); // the state records those that decide results
        return new SharedSettings(
                state.featureLevel(),
                settings.configured().fsyncPolicy(),
                settings.configured().barrierPaths(),
                options.skipAcl(),
                options.enforceQuota(),
                options.extendedTypes(),
                options.digestAuth(),
                options.reconfigEnabled(),
                options.journalBytes(),
                options.keeperExtensions());
    }

    /** The settings for a view that continues this data, at a feature level that servers still serve. */
    SharedSettings sharedSettings() {
        SharedSettings last = lastSettings();
        int level = Math.max(last == null ? 0 : last.featureLevel(), SharedSettings.LEVEL_OLDEST_SERVED);
        return (last == null ? settings.configured() : last).withFeatureLevel(level);
    }

    StateMachine state() {
        return state;
    }

    /** The gaps that earlier power losses and recoveries left in the zxids. */
    LostWrites lostWrites() {
        return lostWrites;
    }

    /** The highest view id of which the directory has any trace. */
    long lastViewId() {
        return Math.max(applied.viewId(), newestView == null ? 0 : newestView.viewId());
    }

    /** The disk id that the copy of the state carries. */
    String diskId() {
        return work.diskId();
    }

    /** Writes the replayed state to disk, and returns a view of it. */
    public StateSnapshot snapshot() {
        OfflineReplay.checkpoint(state, applied, store::write);
        return store.snapshot(Long.MAX_VALUE);
    }

    /** Writes the state as standing at {@code position}, closes it and returns where its files are. */
    DataFiles finish(Position position, @Nullable String serverLines) {
        OfflineReplay.checkpoint(state, position, store::write);
        if (serverLines != null) {
            store.write(new InitialMembership(state, serverLines));
        }
        close();
        return work;
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            store.close();
            work.close();
        }
    }
}
