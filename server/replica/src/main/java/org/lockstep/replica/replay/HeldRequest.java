package org.lockstep.replica.replay;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.replica.apply.Applier;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.apply.DeadlyRequests.Request;
import org.lockstep.replica.apply.RequestText;
import org.lockstep.replica.catchup.Announcement;
import org.lockstep.replica.catchup.BulkHead;
import org.lockstep.replica.catchup.LeftOutRequests;
import org.lockstep.replica.catchup.StateTransfers;
import org.lockstep.replica.checkpoint.Checkpoints;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.loop.MainLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request that has ended this member of an ensemble twice is not applied a third time before the others have said how far they
 * got with it:
 *
 * <ul>
 *   <li>one has the state behind it: this server copies that state;
 *   <li>one leaves it out: so does this one;
 *   <li>all servers hold it, observers too: nobody ever got past it, so no client was told that it succeeded. It is left out.
 * </ul>
 *
 * <p>These exclude each other: before this server says that it holds the request, that is on its medium, and so it will never
 * apply it. Who holds an earlier request of the same slot never gets to this one either, so of several that are held in one slot
 * the last is left out first. Who may have got past the request before asks, too, but its word counts for nothing.
 *
 * <p>What is left out is marked in whatever slots this server hands on ({@link #mark}), so who gets them never applies it.
 *
 * <p>Words are repeated until they have an effect. On the main event loop.
 */
public final class HeldRequest implements LeftOutRequests {
    private static final Logger LOG = LoggerFactory.getLogger(HeldRequest.class);
    private static final long REPEAT_MILLIS = 500;
    private static final int TELL_EVERY = 60;

    private final MainLoop loop;
    private final DeadlyRequests deadly;
    private final LogSide log;
    private final Applier applier;
    private final Checkpoints checkpoints;
    private final Supplier<Set<Integer>> others;
    private final Runnable goOn;
    private final Set<Integer> holding = new TreeSet<>();
    private Transport transport;
    private StateTransfers states;
    private boolean asking;
    private int asked;

    /**
     * @param others all servers but this one
     * @param goOn runs when slots may be applied again
     */
    public HeldRequest(MainLoop loop, DeadlyRequests deadly, LogSide log, Applier applier, Checkpoints checkpoints,
            Supplier<Set<Integer>> others, Runnable goOn) {
        this.loop = loop;
        this.deadly = deadly;
        this.log = log;
        this.applier = applier;
        this.checkpoints = checkpoints;
        this.others = others;
        this.goOn = goOn;
    }

    @Override
    public void begin(Transport connections, StateTransfers ofThisIncarnation) {
        transport = connections;
        states = ofThisIncarnation;
    }

    /** Whether {@code slot}, the next in order, must not be applied yet. */
    public boolean holds(Slot slot) {
        if (deadly.isBeingRecorded(slot.position())) {
            return true;
        }
        Request held = deadly.held();
        if (held == null || !held.slot().equals(slot.position())) {
            return false;
        }
        if (!asking) {
            asking = true;
            LOG.error("Server crashed twice while applying request {}: {}. Asking the other servers whether they applied it",
                    held, RequestText.of(slot, held.number()));
            if (deadly.isInDoubt()) {
                LOG.error("Request {} may have succeeded before: it is skipped only if leaveOutRequests={} is in the configuration "
                        + "of each server. If no other server can apply it, give the servers more memory and restart them",
                        held, held);
                ask();
                return true;
            }
            byte[] record = deadly.encodeHeld();
            log.execute(stored -> stored.putRecord(DeadlyRequests.HELD_RECORD, record), this::ask);
        }
        return true;
    }

    /** Whether slots wait here. */
    public boolean isHolding() {
        return asking;
    }

    private void ask() {
        Request held = deadly.held();
        if (held == null) {
            return;
        }
        if (++asked % TELL_EVERY == 0) {
            Set<Integer> silent = new TreeSet<>(others.get());
            silent.removeAll(holding);
            LOG.error("Request {} is still on hold: no response about it from servers {}. Start them; if they are permanently "
                    + "lost, stop all servers, add leaveOutRequests={} to the configuration of each, and start them",
                    held, silent, held);
        }
        BulkHead.Kind word = deadly.isInDoubt() ? BulkHead.Kind.REQUEST_IN_DOUBT : BulkHead.Kind.REQUEST_HELD;
        others.get().forEach(serverId -> say(serverId, word, held));
        loop.schedule(this::ask, REPEAT_MILLIS);
    }

    private void say(int serverId, BulkHead.Kind kind, Request request) {
        BulkHead head = new BulkHead(kind, request.slot(), new Message.Behind(request.number()));
        Announcement.say(transport, serverId, head, why -> LOG.debug("Could not notify server {} ({}): {}", serverId, kind, why));
    }

    @Override
    public List<Slot> mark(List<Slot> slots) {
        return deadly.mark(slots);
    }

    @Override
    public void connected(int serverId) {
        deadly.leftOut().forEach(request -> say(serverId, BulkHead.Kind.REQUEST_LEFT_OUT, request));
    }

    @Override
    public void hear(MemberId from, BulkHead head) {
        Request request = new Request(head.from(), (int) head.stream());
        boolean isHeld = asking && request.equals(deadly.held());
        switch (head.kind()) {
            case REQUEST_HELD -> answer(from.serverId(), request, asking && deadly.isHeldWith(request));
            case REQUEST_IN_DOUBT -> answer(from.serverId(), request, false);
            case REQUEST_PASSED -> {
                if (isHeld) {
                    states.fetchToJoin(from.serverId());
                }
            }
            case REQUEST_LEFT_OUT -> {
                if (!deadly.isRecorded(request) && applier.applied().compareTo(request.slot()) < 0) {
                    leaveOut(request);
                }
            }
            default -> throw new IllegalArgumentException("unexpected message kind for a held request: " + head.kind());
        }
    }

    /** {@code agrees}: the other has never got past the request that is held here. */
    private void answer(int serverId, Request request, boolean agrees) {
        if (deadly.leftOut().contains(request)) {
            say(serverId, BulkHead.Kind.REQUEST_LEFT_OUT, request);
        } else if (hasPassed(checkpoints.durableState(), request)) {
            say(serverId, BulkHead.Kind.REQUEST_PASSED, request);
        } else if (hasPassed(applier.applied(), request)) {
            checkpoints.tryBegin(); // the other needs a state behind it, and will ask again
        } else if (agrees && holding.add(serverId) && holding.containsAll(others.get())) {
            LOG.error("No server was able to apply request {}: skipping it", deadly.held());
            leaveOut(deadly.held());
        }
    }

    private static boolean hasPassed(Position state, Request request) {
        return state.compareTo(request.slot()) >= 0;
    }

    /** The log knows before anything behind the request is applied. */
    private void leaveOut(Request request) {
        byte[] record = deadly.encodeWith(request);
        log.execute(stored -> stored.putRecord(DeadlyRequests.RECORD, record), () -> {
            deadly.leaveOut(request);
            asking = asking && deadly.held() != null; // it may have been another one
            goOn.run();
        });
    }
}
