package org.lockstep.replica.catchup;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.lockstep.ensemble.core.BulkReceiver;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.disk.Positions;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateDoesNotFitException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whole states between servers: what a follower needs from whom no log reaches back any more. The feeder sends its last
 * checkpoint; the follower writes it beside its own state, and with the state whole this server starts over with it.
 */
public final class StateTransfers {
    private static final Logger LOG = LoggerFactory.getLogger(StateTransfers.class);
    private static final int CHUNK_BYTES = 64 << 10;
    /** By how much the file of the state may grow for the sake of one that copies it. */
    private static final long GROWTH_BYTES_MAX = 4L << 30;
    private static final long RETRY_MILLIS = 1000;
    private static final long SPACE_RETRY_MILLIS = 5000;
    /** No subscription has this number: the copy is for one that is to join. */
    private static final long TO_JOIN = Long.MAX_VALUE;
    /** A state that was asked for and has not begun to come after so long will not: what was said was lost, or there is none. */
    private static final long PATIENCE_MILLIS = 5000;

    private static final long STALL_NANOS = 1_000_000_000;
    private static final long FIRST_GIVE_UP_NANOS = 10_000_000_000L;

    private final MainLoop loop;
    private final StateCopies copies;
    private final TransferHolds holds;
    private final IntConsumer received;
    private final LongConsumer notFetched;
    private final LostWrites lostWrites;
    private final BiConsumer<Position, LostWrites> taken;
    private final OwnState own;
    private final ExecutorService mover;
    /** Those that are under way: connections that are closed on this side do not tell them that they are over. */
    private final Set<StateSender> senders = new LinkedHashSet<>();
    private StateReceiver receiver;
    private Transport transport;
    private Effect.FetchState fetching;
    private BooleanSupplier isFetchNeeded;
    private long copiesBegun;
    private long copyBytes;
    private long giveUpNanos = FIRST_GIVE_UP_NANOS;
    private boolean arriving;
    private boolean over;

    /** This server's state, which is in the way of one that is offered. */
    public interface OwnState {
        /**
         * Ends the incarnation and deletes the state, if {@link SupersededState} allows that.
         *
         * @return why it does not
         */
        Optional<String> discardFor(Position evidence, Position offered);
    }

    /**
     * @param received is told the size of each chunk of a state that arrives
     * @param lostWrites what this server knows of them, for those who copy its state
     * @param taken is told the position of a state that has arrived whole, and the writes that were lost before it
     * @param notFetched is told the stream of a state that was asked for and has not come
     */
    public StateTransfers(MainLoop loop, StateCopies copies, TransferHolds holds, IntConsumer received, LostWrites lostWrites,
            BiConsumer<Position, LostWrites> taken, OwnState own, LongConsumer notFetched) {
        this.own = own;
        this.loop = loop;
        this.copies = copies;
        this.holds = holds;
        this.received = bytes -> {
            copyBytes += bytes;
            received.accept(bytes);
        };
        this.notFetched = notFetched;
        this.lostWrites = lostWrites;
        this.taken = taken;
        this.mover = loop.newWorker("lockstep-state-copy", false);
    }

    void start(Transport connections) {
        transport = connections;
    }

    /** The incarnation is over: what is under way comes to an end. */
    void end() {
        over = true;
        List.copyOf(senders).forEach(sender -> sender.onFailed("this server is reinitializing"));
        giveUpReceiving("this server is reinitializing");
        mover.shutdown();
    }

    /** Two at a time would write into the same place. */
    private void giveUpReceiving(String why) {
        if (receiver != null) {
            receiver.giveUp(why);
            receiver = null;
        }
    }

    /** The own state is of no use any more, or too old: that of the feeder is wanted. */
    void fetch(Effect.FetchState effect) {
        fetching = effect;
        isFetchNeeded = () -> true;
        giveUpReceiving("switching to another server");
        arriving = false;
        loop.schedule(() -> {
            if (fetching == effect && !arriving) {
                LOG.info("Requested the state of server {}, but the transfer has not arrived", effect.feederId());
                failed(effect);
            }
        }, PATIENCE_MILLIS);
        BulkHead head = new BulkHead(BulkHead.Kind.STATE_WANTED, Position.START, new Message.Behind(effect.stream()));
        Announcement.say(transport, effect.feederId(), head, why -> {
            LOG.info("Could not request the state of server {}: {}", effect.feederId(), why);
            failed(effect);
        });
    }

    /**
     * A server that cannot go on by the log asks another for its state, unless a copy is under way already. From one that does not go
     * on it is under way for ever.
     */
    public void fetchToJoin(int sourceId) {
        fetchToJoin(sourceId, () -> true);
    }

    /** The same, but the copy is discarded unless it {@code isNeeded} when it has arrived. */
    void fetchToJoin(int sourceId, BooleanSupplier isNeeded) {
        if (fetching == null || fetching.feederId() != sourceId && receiver != null && receiver.isStalled(STALL_NANOS)) {
            LOG.info("This server cannot catch up with server {} from the log, so it requests a state transfer", sourceId);
            fetch(new Effect.FetchState(sourceId, TO_JOIN));
        }
        if (fetching.stream() == TO_JOIN) {
            isFetchNeeded = isNeeded;
        }
    }

    /** How much of the copy that is asked for has arrived. */
    public long copyBytes() {
        return fetching == null ? 0 : copyBytes;
    }

    /** What was asked for is not needed any more. */
    void stop() {
        fetching = null;
        giveUpReceiving("it is no longer needed");
    }

    private void failed(Effect.FetchState effect) {
        retryLater(effect, RETRY_MILLIS);
    }

    private void retryLater(Effect.FetchState effect, long millis) {
        loop.schedule(() -> {
            if (!over && fetching == effect) {
                fetching = null;
                notFetched.accept(effect.stream());
            }
        }, millis);
    }

    /** A follower wants the state of this server. Returns whether a transfer has begun. */
    boolean send(MemberId follower, BulkHead wanted, Position evidence) {
        OutgoingState export = over ? null : copies.exportState(CHUNK_BYTES, GROWTH_BYTES_MAX);
        BulkHead head = new BulkHead(BulkHead.Kind.STATE, evidence, wanted.about());
        if (export == null) {
            LOG.info("Server {} requested the state, but there is no checkpoint yet", follower.serverId());
            return false;
        }
        Position at = Positions.ofMark(export.mark());
        LOG.info("Starting a state transfer to server {}, as of {}", follower.serverId(), at);
        StateSender sender = new StateSender(loop, mover, export, follower.serverId(), holds.hold(at, follower.serverId()),
                senders::remove);
        senders.add(sender);
        sender.start(transport.openBulk(follower.serverId(), head.encode(), sender), lostWrites);
        return true;
    }

    /** A server sends its state; null refuses it. */
    BulkReceiver receive(MemberId from, BulkHead head, BulkReceiver.Stream stream, int featureLevel) {
        Effect.FetchState asked = fetching;
        if (over || asked == null || asked.stream() != head.stream() || asked.feederId() != from.serverId()) {
            return null;
        }
        LOG.info("Copying the state of server {}", from.serverId());
        arriving = true;
        long number = ++copiesBegun;
        copyBytes = 0;
        receiver = new StateReceiver(loop, mover, header -> copies.importState(header, featureLevel), stream, received,
                (mark, lost, lackOfSpace) -> {
                    boolean isWanted = !over && fetching == asked && isFetchNeeded.getAsBoolean();
                    if (mark != null && isWanted) {
                        fetching = null;
                        taken.accept(Positions.ofMark(mark), lost);
                    } else if (lackOfSpace != null && isWanted) {
                        makeRoomOrWait(asked, head.from(), lackOfSpace);
                    } else {
                        if (!over && number == copiesBegun) { // a later copy replaces it anyway
                            mover.execute(this::discardImport);
                        }
                        failed(asked);
                    }
                });
        watchForStall(receiver, asked);
        return receiver;
    }

    /** A sender whose disk hangs stays a member if the view needs it, so nothing else would make this server ask another. */
    private void watchForStall(StateReceiver watched, Effect.FetchState asked) {
        if (over || receiver != watched || fetching != asked) {
            return;
        }
        if (watched.isStalled(giveUpNanos)) {
            giveUpReceiving("server " + asked.feederId() + " has sent nothing for " + giveUpNanos / 1_000_000_000
                    + " s; check that server's disk");
            giveUpNanos *= 2; // the senders may just be that slow
        } else {
            loop.schedule(() -> watchForStall(watched, asked), RETRY_MILLIS);
        }
    }

    private void discardImport() {
        try {
            copies.discardImport();
        } catch (RuntimeException e) {
            LOG.warn("Cannot delete a copied state that is no longer needed: {}", e.getMessage());
        }
    }

    private void makeRoomOrWait(Effect.FetchState asked, Position evidence, StateDoesNotFitException lack) {
        Optional<String> kept = lack.fitsInstead() ? own.discardFor(evidence, Positions.ofMark(lack.mark())) : Optional.empty();
        if (lack.fitsInstead() && kept.isEmpty()) {
            LOG.warn("Deleting this server's outdated state to make room for that of server {}, because {}. A majority of the other "
                    + "servers has newer data", asked.feederId(), lack.getMessage());
        } else {
            LOG.warn("Waiting for disk space to copy the state of server {}: {}. Free up disk space{}", asked.feederId(),
                    lack.getMessage(), kept.map(reason -> ". This server keeps its own state " + reason).orElse(""));
            retryLater(asked, SPACE_RETRY_MILLIS);
        }
    }
}
