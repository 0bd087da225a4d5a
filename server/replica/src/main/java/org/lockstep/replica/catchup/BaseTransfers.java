package org.lockstep.replica.catchup;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.core.BulkReceiver;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.loop.FailStop;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.stats.ReplicaMetrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a joiner comes by the base of a view that is to be decided. The source offers it, the joiner says from where it wants it,
 * the source sends it; each as a bulk stream, and as a short one where possible, because the view is wedged meanwhile. What is lost on
 * the way is offered again: the coordinator asks until the joiner is ready.
 */
public final class BaseTransfers {
    private static final Logger LOG = LoggerFactory.getLogger(BaseTransfers.class);

    /** After so long what was offered, or wanted, and did not come is said again. */
    private static final long PATIENCE_NANOS = 300_000_000;
    private static final int MISSING_BYTES_MAX = 4 << 20;
    private static final long GIVE_UP_LOG_NANOS = 10_000_000_000L;

    private final MainLoop loop;
    private final EnsembleMember core;
    private final LogSide log;
    private final FollowedCopy followed;
    private final FailStop fatal;
    private final int slotBytesMax;
    private final FsyncPolicy configured;
    private final StateTransfers states;
    private final LeftOutRequests leftOut;
    private final Notes notes;
    private final ReplicaMetrics metrics;
    private final Runnable turn;
    private final Map<Integer, Offer> lastOffers = new HashMap<>();
    private final Map<Integer, Long> warnedForView = new HashMap<>();
    private Transport transport;
    private Effect.SendTransfer offered;
    private Message.Transfer staging;
    private Message.Transfer newest;
    private long wantedAt;
    private long refusedSince;
    private BaseReceiver receiver;
    private boolean stagesOwnCopy;
    private boolean lastStagingFailed;
    private boolean mayCopyState;
    private boolean over;

    /**
     * @param slotBytesMax the largest payload of a slot
     * @param lazy whether a restart may forget a tail
     * @param states whole states
     * @param leftOut hears what others say of a request that ends servers
     * @param notes hears what servers tell each other for people
     * @param turn to be called when the core was told something
     */
    public BaseTransfers(MainLoop loop, EnsembleMember core, LogSide log, FollowedCopy followed, FailStop fatal, int slotBytesMax,
            FsyncPolicy configured, StateTransfers states, LeftOutRequests leftOut, Notes notes, ReplicaMetrics metrics,
            Runnable turn) {
        this.metrics = metrics;
        this.loop = loop;
        this.core = core;
        this.log = log;
        this.followed = followed;
        this.fatal = fatal;
        this.slotBytesMax = slotBytesMax;
        this.configured = configured;
        this.states = states;
        this.leftOut = leftOut;
        this.notes = notes;
        this.turn = turn;
    }

    public void start(Transport connections) {
        transport = connections;
        states.start(connections);
        leftOut.begin(connections, states);
        notes.begin(connections);
    }

    /** A server can be reached now. */
    public void connected(int serverId) {
        leftOut.connected(serverId);
    }

    /** What {@code message}, which goes to another server, is to say: of slots from the log, also what is left out of them. */
    public Message outgoing(Message message) {
        if (message instanceof Message.Feed feed) {
            return new Message.Feed(feed.stream(), feed.after(), feed.views(), leftOut.mark(feed.slots()), feed.near(),
                    feed.flushed());
        }
        return message;
    }

    /** The incarnation is over: whatever is under way counts for nothing. */
    public void end() {
        over = true;
        states.end();
    }

    /** This server is the source of a joiner. */
    public void send(Effect.SendTransfer effect) {
        Message.TransferRequest request = effect.request();
        Offer last = lastOffers.get(request.joinerId());
        if (last != null && last.request().equals(request) && !last.mayBeRepeated(loop.nanoTime())) {
            return;
        }
        offered = effect;
        Offer sent = new Offer(request, loop.nanoTime(), PATIENCE_NANOS);
        lastOffers.put(request.joinerId(), sent);
        Message.Transfer offer = new Message.Transfer(request.ballot(), request.attempt(), request.value(), null);
        BulkHead head = new BulkHead(BulkHead.Kind.OFFER, Position.START, offer);
        Announcement.sayQuickly(transport, request.joinerId(), head, () -> sent.arrived(loop.nanoTime()), why -> {
            sent.failed();
            onNotHeard(request.joinerId(), head, why);
        });
    }

    private void say(int serverId, BulkHead head) {
        Announcement.sayQuickly(transport, serverId, head, () -> {}, why -> onNotHeard(serverId, head, why));
    }

    private void onNotHeard(int serverId, BulkHead head, String why) {
        LOG.info("Could not notify server {} ({}): {}", serverId, head.kind(), why);
        if (head.kind() == BulkHead.Kind.WANTED && receiver == null) {
            staging = null; // it will be offered again
        }
    }

    /** This server is the joiner: the base that was offered is wanted. It may be coming already, from one who does not go on. */
    public void stage(Effect.Stage effect) {
        if (effect.transfer().value().source().equals(core.self())) {
            stageOwnCopy(effect.transfer());
            return;
        }
        newest = effect.transfer();
        mayCopyState = true;
        if (receiver != null && !newest.value().equals(staging.value()) && receiver.isStalled(PATIENCE_NANOS)) {
            receiver.giveUp("the sender has stalled, and server " + newest.value().source().serverId()
                    + " offers another transfer");
        } else if (staging == null || receiver == null && loop.nanoTime() - wantedAt > PATIENCE_NANOS) {
            fetch();
        }
    }

    /** If the copy lacks something that is still being applied, the coordinator's next request tries again. */
    private void stageOwnCopy(Message.Transfer transfer) {
        if (stagesOwnCopy) {
            return;
        }
        stagesOwnCopy = true;
        Position stands = followed.readyToStage();
        log.execute(held -> {
            boolean staged = OwnCopyBase.stage(held, transfer.value(), stands);
            loop.execute(() -> {
                stagesOwnCopy = false;
                if (staged && !over) {
                    core.handle(new Input.Staged(transfer));
                    turn.run();
                }
            });
        });
    }

    /** Without space for the base, this server stays silent. The coordinator then goes on without it if it can, or asks again. */
    private void fetch() {
        if (!followed.space().mayFetchBase()) {
            return;
        }
        staging = newest;
        wantedAt = loop.nanoTime();
        Position end = lastStagingFailed ? null : followed.holdForStaging();
        if (end != null) {
            say(staging.value().source().serverId(), new BulkHead(BulkHead.Kind.WANTED, end, staging));
            return;
        }
        Position stands = followed.readyToStage();
        log.execute(held -> {
            FollowedCopy.goOn(held, stands);
            Position from = held.copiedUpTo();
            loop.execute(() -> {
                if (!over && staging != null) {
                    say(staging.value().source().serverId(), new BulkHead(BulkHead.Kind.WANTED, from, staging));
                }
            });
        });
    }

    /** This follower needs the state of its feeder. */
    public void fetch(Effect.FetchState effect) {
        states.fetch(effect);
    }

    /** The state must not be replaced, until it is asked for again or another base is wanted. */
    public void stopFetching() {
        mayCopyState = false;
        states.stop();
    }

    /** A server outside the view asks this member for the log after its own position. */
    public void followRequested() {
        metrics.logSyncs.inc();
    }

    /** A follower is to be fed from the log of this member. */
    public void read(Effect.ReadLog effect) {
        log.execute(held -> {
            LogRange range = held.reachesBackTo(effect.after())
                    ? held.readUpTo(effect.after(), effect.upTo(), effect.bytesMax()) : null;
            loop.execute(() -> onRead(effect, range));
        });
    }

    /** The source of a restart lacks what this server has. */
    public void read(Effect.ReadMissing effect) {
        log.execute(opened -> {
            List<Slot> slots = opened.readMissing(effect.lacking().has(), effect.lacking().end(), MISSING_BYTES_MAX);
            loop.execute(() -> {
                if (!over) {
                    core.handle(new Input.MissingRead(effect.serverId(), effect.lacking(), leftOut.mark(slots)));
                    turn.run();
                }
            });
        });
    }

    private void onRead(Effect.ReadLog effect, LogRange range) {
        if (over) {
            return;
        }
        core.handle(new Input.LogRead(effect.followerId(), effect.stream(), range));
        turn.run();
    }

    /** A peer begins a stream; null refuses it. */
    public BulkReceiver onBulk(MemberId from, byte[] bytes, BulkReceiver.Stream stream) {
        if (Notes.isNote(bytes)) {
            return heard(() -> notes.hear(from.serverId(), bytes));
        }
        BulkHead head;
        try {
            head = BulkHead.decode(bytes);
        } catch (MalformedMessageException e) {
            LOG.warn("Server {} opened a stream that this server does not understand: {}", from.serverId(), e.getMessage());
            return null;
        }
        return switch (head.kind()) {
            case OFFER -> heard(() -> {
                core.message(from, head.transfer());
                turn.run();
            });
            case WANTED -> heard(() -> sendBase(from, head));
            case BASE -> receiveBase(head, stream);
            case STATE_WANTED -> heard(() -> metrics.stateSyncs.inc(states.send(from, head, SupersededState.evidenceOf(core)) ? 1 : 0));
            case STATE -> states.receive(from, head, stream, ViewRecord.levelOf(core.status().decided()));
            case STATE_NEEDED -> heard(() -> copyState(from, head.transfer()));
            case REQUEST_HELD, REQUEST_PASSED, REQUEST_LEFT_OUT, REQUEST_IN_DOUBT -> heard(() -> leftOut.hear(from, head));
        };
    }

    private void sendBase(MemberId joiner, BulkHead wanted) {
        boolean isOffered = offered != null && offered.request().value().equals(wanted.transfer().value())
                && wanted.transfer().value().rankOf(joiner) >= 0;
        if (over || !isOffered) {
            return;
        }
        metrics.logSyncs.inc();
        BaseSender sender = new BaseSender(loop, log, leftOut, joiner.serverId(), wanted.transfer(), wanted.from(), offered.fromCopy(),
                () -> onLogTooShort(joiner.serverId(), wanted));
        BulkHead head = new BulkHead(BulkHead.Kind.BASE, wanted.from(), wanted.transfer());
        sender.start(new DeferredStream(transport, joiner.serverId(), head.encode(), sender));
    }

    /** The joiner keeps asking while it copies the state, so this warns only once for each view. An empty disk is no fault. */
    private void onLogTooShort(int joinerId, BulkHead wanted) {
        Long viewId = wanted.transfer().value().viewId();
        if (!wanted.from().equals(Position.START) && !viewId.equals(warnedForView.put(joinerId, viewId))) {
            LOG.warn("Server {} is at {}, and this server's log does not continue from there: it needs a full state transfer",
                    joinerId, wanted.from());
        }
        say(joinerId, new BulkHead(BulkHead.Kind.STATE_NEEDED, wanted.from(), wanted.transfer()));
    }

    /**
     * The log of the source does not reach back to this joiner, and it may be that no view forms without it, so that there is
     * nobody to follow: it copies the state of the source, and starts over with that. What is in a state on the medium was
     * delivered, so it is in every base; but for a restart that forgets a tail. Of that a member of the last view may be the
     * source, whose state must not be ahead of its log: under the lazy policies it gives its log up only when nobody else comes.
     */
    private void copyState(MemberId source, Message.Transfer offer) {
        boolean isOffered = newest != null && newest.value().equals(offer.value()) && source.equals(offer.value().source());
        if (isOffered && mayCopyState && core.status().view() == null && (offer.value().isRestore() || !maySource() || isRefusedLong())) {
            // Once that view is decided, this server follows a member instead, and may soon be ahead of the copy.
            states.fetchToJoin(source.serverId(), () -> isUndecided(offer.value()));
        }
    }

    private boolean isUndecided(ViewRecord view) {
        ViewRecord decided = core.status().decided();
        return decided == null || decided.viewId() < view.viewId();
    }

    private boolean maySource() {
        return core.status().decided() != null && ViewRecord.policyOf(core.status().decided(), configured).isLazy()
                && core.status().decided().memberOf(core.self()) != null;
    }

    private boolean isRefusedLong() {
        long now = loop.nanoTime();
        if (refusedSince == 0) {
            refusedSince = now;
        }
        return now - refusedSince > GIVE_UP_LOG_NANOS;
    }

    private BulkReceiver receiveBase(BulkHead head, BulkReceiver.Stream stream) {
        if (over || receiver != null || staging == null || !staging.value().equals(head.transfer().value())) {
            return null;
        }
        receiver = new BaseReceiver(loop, log, staging.value(), followed.unwrittenUpTo(head.from()), head.from(), slotBytesMax, stream,
                followed.space().beginBase(), this::onStaged);
        return receiver;
    }

    private void onStaged(boolean whole) {
        if (over) {
            return;
        }
        Message.Transfer done = staging;
        staging = null;
        receiver = null;
        lastStagingFailed = !whole;
        if (whole) {
            boolean asked = newest.value().equals(done.value());
            core.handle(new Input.Staged(asked ? newest : done));
            turn.run();
        }
        if (!newest.value().equals(done.value())) {
            fetch();
        }
    }

    private BulkReceiver heard(Runnable then) {
        return new BulkReceiver() {
            @Override
            public void onChunk(byte[] chunk) {
                LOG.warn("Unexpected data on a transfer stream that should be empty");
            }

            @Override
            public void onEnd() {
                if (!over) {
                    fatal.guard("handling of a transfer", then).run();
                }
            }

            @Override
            public void onFailed(String why) {
                LOG.debug("Incomplete transfer announcement: {}", why);
            }
        };
    }
}
