package org.lockstep.replica.space;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberStatus;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.settings.ReplicaSettings;
import org.lockstep.replica.view.RunningCore;
import org.lockstep.state.sessions.DiskLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this server's low disk is its own problem or the ensemble's. On the main event loop.
 *
 * <p>If a majority of the voters has ample space, this server <em>steps out</em>: it leaves the view and limits nobody.
 * It follows the log for as long as that {@linkplain Headroom fits}, so it can replace a member at once. Otherwise it
 * stays, and its {@link #level} makes all servers refuse growth.
 *
 * <p>Safety does not depend on any of this, because a server may always ask to leave, and may always fall behind.
 */
@NullMarked
public final class LowDiskPolicy {
    private static final Logger LOG = LoggerFactory.getLogger(LowDiskPolicy.class);
    private static final String KEY = "space";
    private static final String STOPPED_KEY = "stoppedFollowing";
    private static final String AMPLE = "ample";
    private static final String LIMITED = "limited";
    private static final String LOW = "low";
    /** Disks that the data fills alike differ by less. A disk that falls below this must regain one more reserve. */
    private static final int AMPLE_RESERVES = 3;
    /** A member that has not been let go by then has no replacement after all. */
    private static final long LEAVE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** By then, restarted voters have announced their sizes, and have usually formed a view if they can. */
    private static final long RESTART_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int MEBIBYTE = 1 << 20;
    private static final Input.LowDisk TAKE_PART = new Input.LowDisk(false, false);

    private final RunningCore current;
    private final ReplicaSettings settings;
    private final IntPredicate reportsStall;
    private final Consumer<Runnable> submitMarker;
    private long tickNanos;
    private final Headroom headroom;
    private final StateSizes sizes;
    private final SmallerStateCopy smallerState;
    private BooleanSupplier othersRefuseGrowth = () -> false;
    private Runnable levelListener = () -> {};
    private Consumer<ReserveFileUse> reserveFileListener = use -> {};

    private @Nullable EnsembleMember instructedCore;
    private Input.LowDisk instruction = TAKE_PART;
    private String announced = "";
    private DiskLevel imposed = DiskLevel.NORMAL;
    private List<MemberId> limitedProcesses = List.of();
    private boolean wasLow;
    private boolean blockedWrites;
    /** From when this server stops following until it has space and serves again. */
    private boolean isRecovering;

    private ReserveFileUse reserveFileUse = ReserveFileUse.KEEP;
    /** Whether the others have yet to learn that they may accept growth again. Only a serving server can tell them. */
    private boolean isLiftingLimit;

    private boolean isLeaving;
    private long leavingSince;
    /** Whether this server, while recovering, hears a majority of the voters but no member. */
    private boolean isRestarting;

    private long restartSince;

    /** How often each combination of states has been compared. Only with assertions enabled. */
    public static final java.util.Map<String, Long> COMPARED = new java.util.concurrent.ConcurrentSkipListMap<>();

    private final DiskFactsReader reader;
    private DiskPlan plan = DiskPlan.INITIAL;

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
        this.reportsStall = reportsStall;
        this.submitMarker = submitMarker;
        this.headroom = headroom;
        this.sizes = sizes;
        this.reader = new DiskFactsReader(current, settings, reportsStall, nanoTime, headroom);
        this.smallerState = new SmallerStateCopy(sizes, transfers);
        headroom.setStateGrowth(() ->
                sizes.growthBytes(status().countedVoterIds(), headroom.space().livesOffReserve())
                        - headroom.space().stateOnlyBytes());
        headroom.setLeastBacklog(() -> sizes.leastLogBytes(status().countedVoterIds()));
    }

    /**
     * @param freeSpace the latest measurement; called before each write
     * @param othersRefuseGrowth whether another server has reported a low {@link #level} through the log
     * @param levelListener runs when {@link #level} has changed, before this server acts on that; and when a
     *     new process must learn of a low level
     */
    public void connect(Supplier<FreeSpace> freeSpace, BooleanSupplier othersRefuseGrowth, Runnable levelListener) {
        headroom.connect(freeSpace);
        this.othersRefuseGrowth = othersRefuseGrowth;
        this.levelListener = levelListener;
    }

    /** @param listener learns of each change, which begins from {@link ReserveFileUse#KEEP} */
    public void setReserveFileListener(Consumer<ReserveFileUse> listener) {
        reserveFileListener = listener;
    }

    /** Which writes all servers must refuse for the sake of this server's disk. */
    public DiskLevel level() {
        DiskLevel measured = headroom.space().level();
        if (!measured.isLow() || instructedCore == null) {
            return measured;
        }
        boolean limitsAll = wasLow ? imposed.isLow() : !mayStepOut(); // the measurement may be newer than the last tick
        assert wasLow || limitsAll == decide().limit().limitsAll() : "the rules disagree on the level";
        return limitsAll ? measured : DiskLevel.NORMAL;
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
        FreeSpace space = headroom.space();
        plan = decide();
        announce(space);
        boolean stepsOut = space.isLow() && mayStepOut();
        // A member that was needed keeps its limit until it has left, because its successor may fail to join.
        boolean isKeptIn = hasFailedToLeave(stepsOut) || isLeaving && imposed.isLow();
        impose(stepsOut && !isKeptIn || standsInWithoutLimit(space) ? DiskLevel.NORMAL : space.level(), space.isLow());
        updateHeadroom(space);
        instruct(new Input.LowDisk(stepsOut, mustStopFollowing(space)));
        sizes.announce();
        updateReserveFile(space);
        if (instruction.stopsFollowing() && !isNeeded()) {
            smallerState.fetchIfItFits(reachableMembers(), space);
        } else {
            smallerState.cancel();
        }
        assert agrees();
    }

    private DiskPlan decide() {
        DiskFacts facts = reader.read(headroom.space(), othersRefuseGrowth.getAsBoolean(), isLiftingLimit);
        tickNanos = facts.nowNanos();
        return LowDiskRules.decide(plan, facts);
    }

    private boolean agrees() {
        DiskPlan.Recovery recovery = plan.recovery();
        boolean isOutside = !status().role().isInView();
        List<Object> old = List.of(
                announced,
                wasLow,
                imposed.isLow(),
                instruction,
                isLeaving ? leavingSince : DiskPlan.NEVER,
                isRestarting ? restartSince : DiskPlan.NEVER,
                isRecovering,
                blockedWrites,
                instruction.stopsFollowing() && !isNeeded(),
                reserveFileUse,
                headroom.allowance(),
                isOutside ? headroom.neededBytes() - headroom.availableBytes() : 0);
        List<Object> next = List.of(
                plan.announcement().text,
                plan.limit() != DiskPlan.Limit.NOT_LOW,
                plan.limit().limitsAll(),
                new Input.LowDisk(plan.limit().avoidsView(), recovery.isStopped()),
                plan.leavingSinceNanos(),
                plan.noViewSinceNanos(),
                recovery != DiskPlan.Recovery.NONE,
                recovery == DiskPlan.Recovery.BLOCKS_WRITES,
                recovery == DiskPlan.Recovery.STOPPED,
                plan.reserveFile(),
                plan.allowance(),
                isOutside ? plan.shortfallBytes() : 0);
        if (!old.equals(next)) {
            throw new AssertionError("the rules disagree:\n" + old + "\n" + next);
        }
        COMPARED.merge(plan.limit() + " " + recovery + " " + plan.reserveFile(), 1L, Long::sum);
        return true;
    }

    private void announce(FreeSpace space) {
        boolean wasAmple = announced.isEmpty() || announced.equals(AMPLE);
        boolean isAmple = space.hasReserves(wasAmple ? AMPLE_RESERVES : AMPLE_RESERVES + 1);
        String next = space.isLow() ? LOW : isAmple ? AMPLE : LIMITED;
        if (!next.equals(announced)) {
            announced = next;
            settings.announce(KEY, next);
        }
    }

    private void updateHeadroom(FreeSpace space) {
        boolean isOutside = !status().role().isInView();
        headroom.setUsesLastQuarter(isOutside && isNeeded() || space.isLow() && isGrowthRefused());
        // Refusing a base that probably fits would now keep all writes waiting.
        boolean isLastResort = isOutside && isRecovering && !space.isLow() && isCertainlyNeeded();
        headroom.setLastResort(isLastResort);
        // The sizes are estimates, so they guard only the reserve and its file. Other space is worth a try.
        boolean asksSizes = isOutside && space.livesOffReserve() || isLastResort;
        headroom.setChecksGrowth(asksSizes);
    }

    /** Another program may take the released space for good, so a mere suspicion of being needed is not enough. */
    private void updateReserveFile(FreeSpace space) {
        isRecovering = instruction.stopsFollowing() || isRecovering && (space.isLow() || !status().serves());
        boolean wasRestarting = isRestarting;
        isRestarting = isRecovering && hearsMajority() && reachableMembers().isEmpty();
        restartSince = isRestarting && !wasRestarting ? tickNanos : restartSince;
        boolean writesWait = isRecovering && isCertainlyNeeded();
        long neededBeyondFileBytes = headroom.neededBytes() - space.releasableBytes();
        boolean fileSuffices = headroom.fits(neededBeyondFileBytes);
        // The core serves before the base of its view is applied, and the state still needs the space for that.
        boolean mayGrow = status().serves() && !current.isInTransition();
        ReserveFileUse use = mayGrow ? ReserveFileUse.GROW : ReserveFileUse.KEEP;
        if (writesWait && fileSuffices || isRecovering && status().role().isInView()) {
            use = ReserveFileUse.RELEASE;
        }
        if (use != reserveFileUse) {
            reserveFileUse = use;
            reserveFileListener.accept(use);
        }
        boolean blocksWrites = writesWait && !fileSuffices && instruction.stopsFollowing();
        if (blocksWrites && !blockedWrites) {
            LOG.error(
                    "Writes need this server, but its disk has no space for what it has missed: it lacks about {} MB"
                            + " or more. If this lasts, start the missing voters, or free up space here",
                    (neededBeyondFileBytes - headroom.availableBytes()) / MEBIBYTE + 1);
        }
        blockedWrites = blocksWrites;
    }

    private boolean hasFailedToLeave(boolean stepsOut) {
        long now = tickNanos;
        if (!isLeaving) {
            leavingSince = now;
        }
        isLeaving = stepsOut && status().role().isInView();
        return isLeaving && now - leavingSince > LEAVE_TIMEOUT_NANOS;
    }

    /** A member's absence is usually short, so a server that had stepped out first spends half of its reserve. */
    private boolean standsInWithoutLimit(FreeSpace space) {
        return wasLow
                && !imposed.isLow()
                && space.hasHalfOfReserve()
                && otherMembers().findAny().isPresent()
                && otherMembers().allMatch(member -> hasAmpleSpace(member.serverId()));
    }

    private void impose(DiskLevel level, boolean isLow) {
        if (level.isLow() && !imposed.isLow()) {
            LOG.warn("Requests that add data are refused while this server serves: its disk is nearly full, and no"
                    + " majority with ample space can do without it. Reads and deletes still work");
        } else if (isLow && !level.isLow() && (imposed.isLow() || !wasLow)) {
            LOG.warn("The other servers accept writes regardless of this server's nearly full disk. This server stays"
                    + " outside the view, and stops serving clients if its space runs out");
        }
        wasLow = isLow;
        isLiftingLimit &= status().serves();
        // A server that has restarted has forgotten the limit, and its clients could fill this disk within seconds.
        List<MemberId> heard =
                level.isLow() ? current.core().standing().contacts().heardProcesses() : List.of();
        boolean hearsNewProcess = !limitedProcesses.containsAll(heard);
        limitedProcesses = heard;
        if (level != imposed || hearsNewProcess) {
            imposed = level;
            levelListener.run();
            if (isLow && !level.isLow() && status().serves()) {
                isLiftingLimit = true;
                submitMarker.accept(() -> isLiftingLimit = false);
            }
        }
    }

    private void instruct(Input.LowDisk next) {
        EnsembleMember core = current.core();
        if (!next.equals(core == instructedCore ? instruction : TAKE_PART)) {
            core.handle(next);
            current.scheduleTurn();
        }
        if (next.stopsFollowing() != instruction.stopsFollowing()) {
            if (next.stopsFollowing() && headroom.neededBytes() > 0) {
                LOG.warn(
                        "Catching up needs about {} MB or more, and this disk can spare {} MB. Free up disk space, or"
                                + " delete znodes",
                        headroom.neededBytes() / MEBIBYTE + 1,
                        Math.max(0, headroom.availableBytes()) / MEBIBYTE);
            }
            settings.announce(STOPPED_KEY, Boolean.toString(next.stopsFollowing()));
        }
        instructedCore = core;
        instruction = next;
    }

    private boolean mayStepOut() {
        boolean votes = status().role().isInView() || status().countedVoterIds().contains(selfId());
        return !votes || ViewRecord.allowsStandby(status().decided()) && othersHaveSpace();
    }

    /** Counts members even if they are out of reach, because the broken link may be this server's. */
    private boolean othersHaveSpace() {
        Standing standing = current.core().standing();
        boolean mayHaveSpare = standing.hasSpare() || !status().role().isInView(); // only members know who is ready
        // While standing in costs nothing, it is better than two view changes for each crash of a relapsed server.
        boolean canWait = !isLeaving && standsInWithoutLimit(headroom.space());
        Stream<Integer> spares = standing.standbys().entrySet().stream()
                .filter(standby -> mayHaveSpare && StandbyReason.allowsSpare(standby.getValue()))
                .filter(standby -> !(canWait && standby.getValue() == StandbyReason.RELAPSED))
                .map(standby -> standby.getKey())
                .filter(serverId -> serverId != selfId());
        long ample = Stream.concat(otherMembers().map(MemberId::serverId), spares)
                .distinct()
                .filter(this::hasAmpleSpace)
                .count();
        int majority = status().countedVoterIds().size() / 2 + 1;
        return ample >= Math.max(majority, current.core().minView());
    }

    /** Releases up to 0.6.0 announce nothing, but report through the log once they are low. */
    private boolean hasAmpleSpace(int serverId) {
        String space = spaceOf(serverId);
        return space == null ? !othersRefuseGrowth.getAsBoolean() : space.equals(AMPLE);
    }

    private @Nullable String spaceOf(int serverId) {
        ServerSettings other = settings.announced(serverId);
        return other == null ? null : other.details().get(KEY);
    }

    private boolean mustStopFollowing(FreeSpace space) {
        Role role = status().role();
        // A state transfer fills the disk only for a while, and checks the space itself.
        boolean copiesState = role instanceof Role.CatchingUp catchingUp && catchingUp.copiesState();
        if (role.isInView() || copiesState && !instruction.stopsFollowing()) {
            return false;
        }
        if (instruction.stopsFollowing() && space.isLow() && !isNeeded()) {
            return true; // or it would take clients and drop them again with each bit of space that is freed
        }
        long neededBytes = headroom.neededBytes();
        return !headroom.fits(neededBytes)
                && (neededBytes > 0 || !reachableMembers().isEmpty());
    }

    /** While it is, the log brings the deletes that free space, which is worth the last quarter of the reserve. */
    private boolean isGrowthRefused() {
        return imposed.isLow() && status().serves()
                || isLiftingLimit
                || othersRefuseGrowth.getAsBoolean()
                || otherMembers().anyMatch(member -> LOW.equals(spaceOf(member.serverId())));
    }

    /** Whether writes may be waiting for this voter to join the view. */
    private boolean isNeeded() {
        if (!status().countedVoterIds().contains(selfId())) {
            return false;
        }
        List<Integer> members = reachableMembers();
        boolean viewWorks =
                members.size() >= current.core().minView() && members.stream().noneMatch(reportsStall::test);
        return !viewWorks;
    }

    /** Unlike {@link #isNeeded}, this is false if only this server's links are broken. */
    private boolean isCertainlyNeeded() {
        return hearsMajority()
                && (isRestarting && tickNanos - restartSince > RESTART_NANOS
                        || reachableMembers().stream().anyMatch(reportsStall::test));
    }

    /** False for a server without a vote. */
    private boolean hearsMajority() {
        var voters = status().countedVoterIds();
        long heard = current.core().standing().contacts().heard().stream()
                .filter(voters::contains)
                .count();
        return voters.contains(selfId()) && heard > voters.size() / 2;
    }

    private List<Integer> reachableMembers() {
        List<MemberId> heard = current.core().standing().contacts().heardProcesses();
        return otherMembers().filter(heard::contains).map(MemberId::serverId).toList();
    }

    private Stream<MemberId> otherMembers() {
        ViewRecord view = status().decided();
        return view == null ? Stream.of() : view.members().stream().filter(member -> member.serverId() != selfId());
    }

    private MemberStatus status() {
        return current.core().status();
    }

    private int selfId() {
        return current.core().self().serverId();
    }
}
