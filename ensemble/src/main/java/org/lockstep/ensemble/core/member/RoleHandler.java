package org.lockstep.ensemble.core.member;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Row;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.context.Peers;
import org.lockstep.ensemble.core.health.Verdict;

/**
 * What a process does with its inputs in its current role: {@link InView} or {@link OutOfView}. {@link Lifecycle}
 * switches between them. By default an input is ignored.
 */
@NullMarked
interface RoleHandler {
    /** Before the first tick, and after an exclusion. */
    RoleHandler IDLE = new RoleHandler() {};

    default void tick(boolean diskIsStuck) {}

    default void onData(MemberId from, Message.Data data) {}

    /** Returns whether the row is from a member of this process's view. */
    default boolean onRow(MemberId from, Row row) {
        return false;
    }

    default void onResume(MemberId from, Message.Resume resume) {}

    default void onStatus(MemberId from, Message.Status status) {}

    /** Another server has reported who lags. */
    default void onLagReport() {}

    default void onToFeeder(MemberId from, Message.ToFeeder message) {}

    default void onToFollower(MemberId from, Message.ToFollower message) {}

    default void onLacking(MemberId from, Message.Lacking lacking) {}

    default void onTransfer(Message.Transfer transfer) {}

    default void onConnection(int serverId, boolean up) {}

    default void onProcessGone(MemberId process) {}

    default void handle(Input.OfMember input) {}

    default void handle(Input.OfOutsider input) {}

    default void secured(Position position) {}

    /** The slot at this position is fsynced. */
    default void onFlushed(Position position) {}

    default void onFlushed(Effect.Flush flush) {}

    default void onFlushedAll(long token) {}

    default boolean mayTakeMore() {
        return false;
    }

    default void submit(byte[] payload) {
        throw new IllegalStateException("not a member of any view");
    }

    default void endTurn() {}

    /** This process has begun an election, and lost it. */
    default void ownAttemptFailed() {}

    /** Another process is coordinating an election. */
    default void rivalIsActive() {}

    /** This server is shutting down. Returns whether it is a member of a view that can do without it. */
    default boolean leave() {
        return false;
    }

    /** What this process has concluded about another member of its view. */
    default Verdict verdictOn(MemberId member) {
        return Verdict.HEALTHY;
    }

    default @Nullable Position neededByFollowers() {
        return null;
    }

    default Standing standing(Standing.Contacts contacts) {
        return new Standing(List.of(), List.of(), List.of(), Peers.NOBODY, Map.of(), false, contacts);
    }
}
