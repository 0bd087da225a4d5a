package org.lockstep.ensemble.core;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What members say to each other. Between two processes messages arrive in the order in which they were sent, as long as the
 * connection holds; a broken connection loses what was under way. The driver says who sent a message: the incarnation that the
 * connection's handshake named, so nothing of a dead process arrives after the first word of its successor.
 */
public sealed interface Message {
    /** An answer to a coordinator. */
    sealed interface Answer extends Message {
        /** The view that is being elected. */
        long viewId();
    }

    /** To a member that feeds the log to others. */
    sealed interface ToFeeder extends Message {}

    /** From a feeder to its follower. */
    sealed interface ToFollower extends Message {
        long stream();
    }

    /** The driver handles these; the core never sees them. */
    sealed interface Clock extends Message {}

    /**
     * A data slot of the sender, or, in answer to {@link Lacking}, of anybody. {@code previousIndex} is the data slot before
     * it of who wrote it, -1 for none: a gap shows.
     */
    record Data(Slot slot, long previousIndex) implements Message {}

    /** The sender's row of the shared state table. */
    record RowUpdate(Row row) implements Message {}

    /**
     * "I have installed this view, and have your data slots up to {@code received}": the peer sends what follows, now and
     * from here on. {@code ask} asks for the same in return. Sent at install and on every new connection.
     */
    record Resume(long viewId, long received, boolean ask) implements Message {}

    /**
     * Where the sender stands.
     *
     * @param liveViewId the view it is a live member of, 0 outside
     * @param decidedViewId the newest view it knows to be decided, 0 for none
     * @param blank its disk holds nothing
     * @param cutOff it lives in a view, and hears less than a majority; or it is an observer, and serves nobody
     * @param answers the receiver was heard just now: this is the answer
     * @param lineage of the decided view
     */
    record Status(long liveViewId, long decidedViewId, boolean blank, boolean cutOff, boolean answers, Lineage lineage) implements Message {
        /** Without a history. */
        public Status(long liveViewId, long decidedViewId, boolean blank, boolean cutOff, boolean answers) {
            this(liveViewId, decidedViewId, blank, cutOff, answers, Lineage.NONE);
        }

        /** Said to all, whether they are heard or not. */
        public Status(long liveViewId, long decidedViewId, boolean blank, boolean cutOff) {
            this(liveViewId, decidedViewId, blank, cutOff, false);
        }

        public Status asAnswer() {
            return new Status(liveViewId, decidedViewId, blank, cutOff, true, lineage);
        }
    }

    /** Phase one of the election of the view after {@code previous} (null: of the first). */
    record Prepare(long viewId, Ballot ballot, ViewRecord previous) implements Message {}

    /** The answer to a prepare, sent when it is stored. */
    record Promise(long viewId, Ballot ballot, Report report, Ballot acceptedBallot, ViewRecord accepted, Progress progress) implements Answer {
        /** Without progress. */
        public Promise(long viewId, Ballot ballot, Report report, Ballot acceptedBallot, ViewRecord accepted) {
            this(viewId, ballot, report, acceptedBallot, accepted, Progress.NONE);
        }
    }

    /** A prepare or an accept came with a ballot below {@code promised}. */
    record Refused(long viewId, Ballot promised) implements Answer {}

    /** Phase two. */
    record Accept(long viewId, Ballot ballot, ViewRecord value) implements Message {}

    /** The answer to an accept, sent when it is stored. */
    record Accepted(long viewId, Ballot ballot) implements Answer {}

    /** Why the sender cannot have the view {@code viewId} decided, and what helps. It is only shown to operators. */
    record Obstacle(long viewId, String text) implements Message {}

    /** This view is decided. */
    record Decided(ViewRecord view) implements Message {}

    /**
     * Requests a read lease, grants one, or both: {@code Leases}.
     *
     * @param asked when the requested lease ends by the sender's clock, above 0; 0: the sender holds no lease, whatever it was
     *     granted before
     * @param granted the newest {@code asked} of the receiver; 0 when nothing is granted
     * @param grantedTo the incarnation that asked, whose clock {@code granted} is from; 0 when nothing is granted
     * @param nanos how long from now the sender relies on any lease, this one or an earlier one; 0 without a request
     */
    record Lease(long asked, long granted, long grantedTo, long nanos) implements Message {
        /** Without a duration, which only a request needs. */
        public Lease(long asked, long granted, long grantedTo) {
            this(asked, granted, grantedTo, 0);
        }
    }

    /** Measures a round trip. The answer repeats {@code sentAt}, which is by the clock of who asked. */
    record Ping(long sentAt, boolean isAnswer) implements Message {}

    /** Asks for the receiver's clocks. */
    record ClockQuery(long sentAt) implements Clock {}

    /**
     * The answer to a {@link ClockQuery}. Both times count from 1970.
     *
     * @param queriedAt repeats the query's {@code sentAt}
     * @param wallMillis the sender's own wall clock
     * @param agreedMicros the ensemble's time as the sender knows it, or {@link #NOT_AGREED}
     */
    record ClockReading(long queriedAt, long wallMillis, long agreedMicros) implements Clock {
        public static final long NOT_AGREED = Long.MIN_VALUE;
    }

    /** The voters that the sender wants outside the view, by server id: {@code LagReports}. */
    record Lag(Map<Integer, StandbyReason> reasons) implements Message {
        public Lag {
            reasons = Collections.unmodifiableMap(new TreeMap<>(reasons));
        }
    }

    /** From a member to a voter outside the view: if a commit takes longer than this there, it should join only when it is needed. */
    record CommitLimit(long nanos) implements Message {}

    /** What the sender's configuration asks for. */
    record Settings(ServerSettings settings) implements Message {}

    /**
     * A learner that has nearly caught up asks to be admitted.
     *
     * @param ifNeeded only if there would be no view without it: it and some member do not hear each other, or did not until
     *     just now
     * @param applied how far it has followed the log; null if it is not following
     */
    record JoinRequest(long decidedViewId, boolean ifNeeded, Position applied) implements Message {
        /** Without a position. */
        public JoinRequest(long decidedViewId, boolean ifNeeded) {
            this(decidedViewId, ifNeeded, null);
        }

        /** Asks to be admitted at once. */
        public JoinRequest(long decidedViewId) {
            this(decidedViewId, false);
        }
    }

    /** Coordinator to source: bring {@code joiner} to hold the base of {@code value}. */
    record TransferRequest(Ballot ballot, int attempt, ViewRecord value, int joinerId) implements Message {}

    /** Source to joiner: the base of {@code value}; {@code content} is the driver's. */
    record Transfer(Ballot ballot, int attempt, ViewRecord value, Object content) implements Message {}

    /** Joiner to coordinator: the base of the value of this attempt is staged and flushed. */
    record JoinReady(Ballot ballot, int attempt, long viewId) implements Answer {}

    /**
     * The source of a restart to all others: of the view {@code viewId}, which nobody lives in, I have {@code has}, and it is
     * to end at {@code end}. Whoever has more sends it as {@link Data}.
     */
    record Lacking(long viewId, Trim has, Trim end) implements Message {}

    /**
     * Learner or observer to a live member, its feeder: "send me the order from behind {@code from} on".
     *
     * @param stream drawn by the follower, higher each time; what carries another number belongs to an earlier subscription
     * @param from the place up to which the follower has applied; {@link Position#START} for nothing
     */
    record Follow(long stream, Position from) implements ToFeeder {}

    /**
     * Feeder to follower: what follows {@code after} in the order, all of it decided or stable. A view begins before its first
     * slot, and behind all slots of the view before. Empty ones say that the feeder is well.
     *
     * @param after the place that this continues
     * @param views the views that begin behind {@code after}, oldest first
     * @param slots data slots behind {@code after}, in the total order
     * @param near the follower has nearly caught up: what is not under way to it is in the feeder's memory
     * @param flushed up to here everything delivered is on the medium of every member of the view; {@link Position#START}
     *     when nothing is known
     */
    record Feed(long stream, Position after, List<ViewRecord> views, List<Slot> slots, boolean near, Position flushed)
            implements ToFollower {}

    /** Feeder to follower: its log does not reach back so far, or does not continue what is there; the state must be copied. */
    record Behind(long stream) implements ToFollower {}

    /** Follower to feeder: applied up to here. Opens the feeder's window, says that the follower lives. */
    record FeedAck(long stream, Position applied) implements ToFeeder {}

    /**
     * Observer to feeder: put this into your next slot. The first one after {@link Fenced} continues what the observer has
     * seen applied, each later one the one before it.
     *
     * @param sequence counted by the observer's process from 1 on
     */
    record Forward(long stream, long sequence, byte[] payload) implements ToFeeder {}

    /**
     * Feeder to the other members of the view {@code viewId}: this observer now writes through me; take nothing more from it of
     * streams below {@code stream}, forget what waits, and say what is in slots already.
     */
    record CloseForwards(long viewId, MemberId observer, long stream) implements ToFeeder {}

    /** The answer: the last own slot of this view that carries anything of the observer's earlier streams, -1 for none. */
    record ForwardsClosed(long viewId, MemberId observer, long stream, long lastIndex) implements ToFeeder {}

    /**
     * Feeder to observer: whatever it forwarded in earlier streams, to whomever, was fed before this or never will be ordered.
     * Only from here on does the feeder take its forwards.
     */
    record Fenced(long stream) implements ToFollower {}
}
