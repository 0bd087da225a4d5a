package org.lockstep.replica.space;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.lockstep.replica.settings.ReplicaSettings;
import org.lockstep.replica.space.DiskPlan.Limit;
import org.lockstep.replica.space.DiskPlan.Recovery;
import org.lockstep.replica.view.RunningCore;
import org.lockstep.state.sessions.DiskLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks {@link LowDiskRules} for a plan at each tick, and carries out what differs from the last one. It decides nothing
 * itself. On the main event loop.
 */
@NullMarked
public final class LowDiskPolicy {
    private static final Logger LOG = LoggerFactory.getLogger(LowDiskPolicy.class);
    private static final String STOPPED_KEY = "stoppedFollowing";
    private static final int MEBIBYTE = 1 << 20;

    private final RunningCore current;
    private final ReplicaSettings settings;
    private final Consumer<Runnable> submitMarker;
    private final StateSizes sizes;
    private final Headroom headroom;
    private final DiskFactsReader reader;
    private final SmallerStateCopy smallerState;
    private @Nullable WatchedDisk disk;
    private BooleanSupplier othersRefuseGrowth = () -> false;
    private Runnable levelListener = () -> {};

    private DiskPlan plan = DiskPlan.INITIAL;
    /** Null before the first tick. */
    private @Nullable EnsembleMember instructedCore;

    private DiskLevel reportedLevel = DiskLevel.NORMAL;
    /** The processes that were heard when {@link #reportedLevel} was last low. */
    private List<MemberId> limitedProcesses = List.of();
    /** Whether the others have yet to learn that they may accept growth again. Only a serving server can tell them. */
    private boolean isLiftingLimit;

    /**
     * @param reportsStall whether a member says that no write can commit
     * @param submitMarker runs its argument once this server's earlier requests are applied
     */
    public LowDiskPolicy(
            RunningCore current,
            ReplicaSettings settings,
            IntPredicate reportsStall,
            Consumer<Runnable> submitMarker,
            LongSupplier nanoTime,
            Headroom headroom,
            StateSizes sizes,
            SmallerStateCopy.Transfers transfers) {
        this.current = current;
        this.settings = settings;
        this.submitMarker = submitMarker;
        this.sizes = sizes;
        this.headroom = headroom;
        this.reader = new DiskFactsReader(current, settings, reportsStall, nanoTime, headroom);
        this.smallerState = new SmallerStateCopy(sizes, transfers);
    }

    /**
     * Until this is called, the disk counts as unlimited.
     *
     * @param othersRefuseGrowth whether another server has reported a low {@link #level} through the log
     * @param levelListener runs when {@link #level} has changed, before this server acts on that; and when a
     *     new process must learn of a low level
     */
    public void connect(WatchedDisk disk, BooleanSupplier othersRefuseGrowth, Runnable levelListener) {
        this.disk = disk;
        this.othersRefuseGrowth = othersRefuseGrowth;
        this.levelListener = levelListener;
        headroom.connect(disk::freeSpace);
    }

    /** Which writes all servers must refuse for the sake of this server's disk. */
    public DiskLevel level() {
        FreeSpace space = headroom.space();
        if (!space.isLow() || instructedCore == null) {
            return space.level();
        }
        // The measurement may be newer than the plan.
        DiskPlan latest = plan.limit() == Limit.NOT_LOW ? LowDiskRules.decide(plan, facts(space)) : plan;
        return latest.limit().limitsAll() ? space.level() : DiskLevel.NORMAL;
    }

    /** Whether that server says that it has stopped following the log, so that it cannot join a view. */
    public boolean hasStopped(int serverId) {
        ServerSettings other = settings.announced(serverId);
        return other != null && Boolean.parseBoolean(other.details().get(STOPPED_KEY));
    }

    /** Acts on a new measurement without waiting for the next tick. */
    public void spaceChanged() {
        if (instructedCore != null) {
            tick();
        }
    }

    /** To be called after each tick of the core. */
    public void tick() {
        if (!current.isRunning()) {
            return;
        }
        DiskFacts facts = facts(headroom.space());
        DiskPlan before = plan;
        plan = LowDiskRules.decide(before, facts);

        if (instructedCore == null || plan.announcement() != before.announcement()) {
            settings.announce(DiskFactsReader.SPACE_KEY, plan.announcement().text);
        }
        logLimit(before.limit());
        reportLevel(facts);
        headroom.setAllowance(plan.allowance());
        instructCore(before);
        reportRecovery(before.recovery(), facts.space());
        sizes.announce();
        if (disk != null && plan.reserveFile() != before.reserveFile()) {
            disk.setReserveFileUse(plan.reserveFile());
        }
        if (plan.recovery() == Recovery.STOPPED) {
            smallerState.fetchIfItFits(reader.reachableMembers(current.core().standing()), facts.space());
        } else {
            smallerState.cancel();
        }
    }

    private DiskFacts facts(FreeSpace space) {
        return reader.read(space, othersRefuseGrowth.getAsBoolean(), isLiftingLimit);
    }

    private void logLimit(Limit before) {
        if (plan.limit().limitsAll() && !before.limitsAll()) {
            Events.warn(
                    LOG,
                    EventTag.SPACE,
                    "Requests that add data are refused while this server serves: its disk is nearly full, and no"
                            + " majority with ample space can do without it. Reads and deletes still work");
        } else if (plan.limit().isLowWithoutLimit() && !before.isLowWithoutLimit()) {
            Events.warn(
                    LOG,
                    EventTag.SPACE,
                    "The other servers accept writes regardless of this server's nearly full disk. This server stays"
                            + " outside the view, and stops serving clients if its space runs out");
        }
    }

    private void reportLevel(DiskFacts facts) {
        DiskLevel level = plan.limit().limitsAll() ? facts.space().level() : DiskLevel.NORMAL;
        isLiftingLimit &= facts.serves();
        // A server that has restarted has forgotten the limit, and its clients could fill this disk within seconds.
        List<MemberId> heard =
                level.isLow() ? current.core().standing().contacts().heardProcesses() : List.of();
        boolean hearsNewProcess = !limitedProcesses.containsAll(heard);
        limitedProcesses = heard;
        if (level != reportedLevel || hearsNewProcess) {
            reportedLevel = level;
            levelListener.run();
            if (plan.limit().isLowWithoutLimit() && facts.serves()) {
                isLiftingLimit = true;
                submitMarker.accept(() -> isLiftingLimit = false);
            }
        }
    }

    private void instructCore(DiskPlan before) {
        EnsembleMember core = current.core();
        DiskPlan known = core == instructedCore ? before : DiskPlan.INITIAL;
        instructedCore = core;
        boolean leavesView = plan.limit().avoidsView();
        boolean stops = plan.recovery().isStopped();
        if (leavesView != known.limit().avoidsView()
                || stops != known.recovery().isStopped()) {
            core.handle(new Input.LowDisk(leavesView, stops));
            current.scheduleTurn();
        }
    }

    /** The log's file grows by more than its slots, and in steps. */
    private static long withOverhead(long bytes) {
        return bytes + bytes / 20 + 4 * MEBIBYTE;
    }

    private void reportRecovery(Recovery before, FreeSpace space) {
        Recovery recovery = plan.recovery();
        if (recovery.isStopped() != before.isStopped()) {
            long availableBytes = plan.allowance().availableBytes(space);
            long neededBytes = availableBytes + plan.shortfallBytes();
            if (recovery.isStopped() && neededBytes > 0) {
                Events.warn(
                        LOG,
                        EventTag.SPACE,
                        "Catching up needs about {} MB or more, and this disk can spare {} MB. Free up disk space, or"
                                + " delete znodes",
                        neededBytes / MEBIBYTE + 1,
                        Math.max(0, availableBytes) / MEBIBYTE);
            }
            settings.announce(STOPPED_KEY, Boolean.toString(recovery.isStopped()));
        }
        if (recovery == Recovery.BLOCKS_WRITES && before != Recovery.BLOCKS_WRITES) {
            Events.error(
                    LOG,
                    EventTag.SPACE,
                    "Writes need this server, but its disk has no space for what it has missed: it lacks about {} MB"
                            + " or more. If this lasts, start the missing voters, or free up space here",
                    withOverhead(plan.shortfallBytes() - space.releasableBytes()) / MEBIBYTE + 1);
        }
    }
}
