package org.lockstep.ensemble.core;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a driver tells the core, apart from time, messages, writes and the results of {@link Effect.Log}. */
@NullMarked
public sealed interface Input {
    /** Is ignored outside the view. */
    sealed interface OfMember extends Input {}

    /** Is ignored in the view. */
    sealed interface OfOutsider extends Input {}

    /** What this server's configuration asks for. */
    record Configure(ServerSettings settings) implements Input {}

    /**
     * The ensemble's servers, as of the applied log. The voters change with the next view, which is begun for that.
     * This process changes between voter and observer only when it restarts.
     */
    record Adopt(Roster roster) implements Input {}

    /** While {@code held}, a blank server founds no ensemble. It still joins an existing one that connects to it. */
    record HoldFirstView(boolean held) implements Input {}

    /**
     * Before the first tick: what the previous incarnation in this process has passed on.
     *
     * @param waitedNanos how much of a restart's grace period has passed
     * @param strikes how often it has left the view recently
     */
    record CarryOver(long waitedNanos, int strikes) implements Input {
        public static final CarryOver NONE = new CarryOver(0, 0);
    }

    /**
     * Before the first tick: what the disk shows besides {@link Recovered}.
     *
     * @param stable see {@link Extent}
     * @param lastApplied what an earlier process is known to have applied, even if only the log has it
     */
    record Found(AppliedSlots stable, AppliedSlots lastApplied) implements Input {}

    /**
     * What this server does about its low disk. It may come before the first tick, and holds until the next one.
     *
     * @param leavesView be a member only if there would be no view otherwise
     * @param stopsFollowing outside the view, take no more of the log and serve nobody, but keep voting
     */
    record LowDisk(boolean leavesView, boolean stopsFollowing) implements Input {}

    /** While {@code active}, this process joins a running view only if there would be none without it. */
    record WarmingUp(boolean active) implements Input {}

    /** The connection to a server was made or lost. */
    record Connection(int serverId, boolean up) implements Input {}

    /** That process has probably exited. It is suspected at once, but its lease is waited out. */
    record ProcessGone(MemberId process) implements Input {}

    /** The driver cannot take this feed now. It is sent again later. */
    record SkippedFeed(MemberId from, Message.Feed feed) implements OfOutsider {}

    /** The base of {@link Effect.Stage} is fsynced. */
    record Staged(Message.Transfer transfer) implements OfOutsider {}

    /** {@link Effect.FetchState} has failed, and the own state is unchanged. */
    record FetchFailed(long stream) implements OfOutsider {}

    /** The answer to {@link Effect.ReadLog}, without a gap. Null if the log does not continue that position. */
    record LogRead(int followerId, long stream, @Nullable LogRange range) implements OfMember {}

    /** The answer to {@link Effect.ReadMissing}: each sender's slots after those that the server has, without a gap. */
    record MissingRead(int serverId, Message.Lacking lacking, List<Slot> slots) implements OfOutsider {}

    /** A barrier was delivered at {@code upTo}. Every member now fsyncs, and one whose disk stalls is voted out. */
    record Barrier(long viewId, long upTo) implements OfMember {}

    /** Too much is delivered and not fsynced here, so the log is to be fsynced as far as {@code upTo}. */
    record RequestFlush(long viewId, long upTo) implements OfMember {}

    /** Begins another view with the same members, for instance because this one's zxids run out. */
    record PlanViewChange() implements OfMember {}

    /** The delay of {@link Effect.OweRows} is over, so the own row goes to the members that lack it. */
    record PayRows() implements OfMember {}

    /** The transport treats a silent connection as broken, so heartbeats must not slow down while nobody writes. */
    record SteadyHeartbeat() implements Input {}
}
