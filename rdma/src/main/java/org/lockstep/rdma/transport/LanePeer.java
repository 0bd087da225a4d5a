package org.lockstep.rdma.transport;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.rdma.lane.LaneMemory;
import org.lockstep.rdma.verbs.DeviceAddress;
import org.lockstep.rdma.verbs.QueuePair;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lanes to one peer: one after the other, each for one view and one TCP connection. The server with the lower id dials; both
 * begin to send when their own probe has arrived. Until then, and where no lane can be made, TCP carries slots
 * and rows. On the event loop.
 *
 * <p><b>The order between the two ways.</b> {@link LaneTalk.Begin} goes behind the last slot on TCP, and the lane is not looked
 * at before it has come. It is sent only when the peer has said in this view and on this connection which slots it has
 * ({@link Message.Resume}): the slot that the lane continues is then known.
 */
final class LanePeer {
    private static final Logger LOG = LoggerFactory.getLogger(LanePeer.class);
    private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(8);
    private static final int RETIRE_MILLIS = 200;
    private static final int PROBE_CHECK_MILLIS = 2;

    private final RdmaTransport transport;
    private final int serverId;
    private final LaneBackoff backoff = new LaneBackoff(System.nanoTime());
    private LaneLink link;
    /** The local address that was last announced to the peer, or dialed from. */
    private DeviceAddress local;
    private LaneTalk.Hello hello;
    private LaneTalk.Offer offer;
    private MemberId process;
    private long dialed;
    private boolean told;
    private boolean withoutRdma;
    private long askedAt;
    private long overInView;
    private long dataView;
    private long lastData = -1;
    private long resumeView;
    private long resumeReceived = -1;

    LanePeer(RdmaTransport transport, int serverId) {
        this.transport = transport;
        this.serverId = serverId;
    }

    /**
     * The connection was made or lost: what belonged to one before is void. The first word on a new one is {@code Hello}, so
     * whoever begins with something else has no RDMA. Where that is demanded the core hears of a connection by then only.
     */
    void onConnection(boolean up) {
        drop();
        hello = null;
        offer = null;
        process = null;
        withoutRdma = false;
        overInView = 0;
        dataView = 0;
        lastData = -1;
        resumeView = 0;
        resumeReceived = -1;
        if (up) {
            sayHello(chooseLocal());
            transport.tcp().flush();
        }
        if (up && !transport.options().required() || !up && told) {
            tell(up);
        }
    }

    private DeviceAddress chooseLocal() {
        return transport.end().choose(hello == null ? null : hello.port().getAddress(), transport.tcp().remoteIp(serverId));
    }

    private void sayHello(DeviceAddress chosen) {
        local = chosen;
        say(new LaneTalk.Hello(transport.end().listeningAt(local), transport.options().ringBytes(), transport.sleeps()));
    }

    /**
     * The first {@code Hello} was chosen without knowing the peer's RDMA address, and a port may have come up since. Only the
     * server that is dialed corrects it, so that the two cannot chase each other's choice.
     */
    private void correctHello() {
        DeviceAddress chosen = dials() ? local : chooseLocal();
        if (!chosen.equals(local)) {
            sayHello(chosen);
        }
    }

    DeviceAddress local() {
        return local;
    }

    private void tell(boolean up) {
        told = up;
        transport.listener().onConnection(serverId, up);
    }

    /** A message has come: whether it is to be heard. */
    boolean mayTalk() {
        if (hello == null && !withoutRdma) {
            withoutRdma = true;
            // The connection stays: what is ended is made anew at once, again and again.
            LOG.warn("Server {} does not use RDMA: {}", serverId, transport.options().required()
                    ? "its messages are ignored; set transport=rdma or auto there, or transport=auto here"
                    : "replication to it uses TCP; set transport=auto or rdma there");
        }
        return told;
    }

    /** It is connected, and the core has not heard of it. */
    boolean isRefused() {
        return !told;
    }

    LaneLink link() {
        return link;
    }

    boolean isSending() {
        return link != null && link.isSending();
    }

    // ---- slots and rows

    /** Takes a slot; false when it is to go over TCP. */
    boolean send(Message.Data data) {
        long viewId = data.slot().position().viewId();
        if (mayUseLane(viewId)) {
            link.send(data);
            if (link.waitingBytes() > transport.options().queueBytesMax()) {
                transport.tcp().disconnect(serverId, "it is not reading: " + link.waitingBytes()
                        + " bytes are queued for its ring");
            }
            return true;
        }
        if (dataView != viewId) {
            dataView = viewId;
            lastData = -1;
        }
        lastData = Math.max(lastData, data.slot().position().index());
        return false;
    }

    /** Takes a row; false when it is to go over TCP. Comes often: sets the lane up, too, and looks after it. */
    boolean send(Message.RowUpdate update) {
        consider();
        if (mayUseLane(update.row().viewId())) {
            link.send(update.row());
            return true;
        }
        return false;
    }

    private boolean mayUseLane(long viewId) {
        if (link == null || !link.isProbed() || link.viewId() != viewId) {
            return false;
        }
        if (!link.isSending() && resumeView == viewId) {
            long previous = Math.max(resumeReceived, dataView == viewId ? lastData : -1);
            say(new LaneTalk.Begin(link.number(), previous));
            link.beginSending(previous);
            backoff.onInUse(System.nanoTime());
            transport.lanesChanged();
            LOG.info("Replicating view {} to server {} over RDMA from {}", viewId, serverId, local);
        }
        return link.isSending();
    }

    /** The peer has told which slots of this server it has. */
    void onResume(Message.Resume resume) {
        if (resume.viewId() > resumeView) {
            resumeView = resume.viewId();
            resumeReceived = -1;
        }
        if (resume.viewId() == resumeView) {
            resumeReceived = Math.max(resumeReceived, resume.received());
        }
    }

    /** Sends what was put into the lane. */
    void flush() {
        if (link != null) {
            link.flush();
            endIfBroken();
        }
    }

    // ---- what the two sides say

    private void say(LaneTalk word) {
        transport.tcp().sendSide(serverId, word.encode());
    }

    void onTalk(MemberId from, LaneTalk word) {
        switch (word) {
            case LaneTalk.Hello first -> {
                hello = first;
                process = from;
                correctHello();
                if (!told) {
                    tell(true);
                }
            }
            case LaneTalk.Offer its -> onOffer(its);
            case LaneTalk.Begin begin -> {
                if (link != null && link.number() == begin.number() && link.isOpen() && !link.isReceiving()) {
                    link.beginReceiving(begin.previous(),
                            transport.sleeps() ? new Notices(link.pair(), transport.loop(), serverId) : null);
                    transport.lanesChanged();
                }
            }
            case LaneTalk.Retire retire -> {
                onRetire(retire);
                correctHello();
            }
        }
        consider();
    }

    private void onOffer(LaneTalk.Offer its) {
        if (!dials()) {
            offer = its;
            if (link != null && link.number() != its.number()) {
                drop(); // the peer has given up the one before
            }
        } else if (link != null && link.number() == its.number() && link.isMade() && !link.isOpen()) {
            open(its);
        }
    }

    private void onRetire(LaneTalk.Retire retire) {
        if (offer != null && offer.number() == retire.number()) {
            offer = null;
        }
        if (link != null && link.number() == retire.number()) {
            if (retire.over()) {
                onViewOver();
            } else if (link.isSending()) {
                backoff.onFailure(System.nanoTime());
                // What went into the lane is lost, and still needed.
                transport.tcp().disconnect(serverId, "it has closed its RDMA connection: " + retire.why());
            } else {
                LOG.info("Server {} has closed the RDMA connection of view {}: {}", serverId, link.viewId(), retire.why());
                backoff.onFailure(System.nanoTime());
            }
            drop();
        }
    }

    // ---- making a lane

    private boolean dials() {
        return transport.selfId() < serverId;
    }

    /** Makes a lane where one is wanted and can be made. */
    void consider() {
        long now = System.nanoTime();
        if (link != null) {
            link.check(now);
            endIfBroken();
            if (link != null && !link.isOpen() && now - askedAt > ANSWER_NANOS) {
                giveUp("no answer");
            }
            return;
        }
        ViewRecord view = transport.view();
        if (view != null && hello != null && !transport.isClosed() && view.rankOf(process) >= 0
                && view.memberOn(transport.selfId()) != null && overInView != view.viewId() && backoff.mayRetry(now)
                && transport.end().hasDevice()) {
            if (dials()) {
                InetSocketAddress there = hello.port();
                DeviceAddress here = chooseLocal();
                local = here;
                make(newLink(++dialed, view), () -> transport.end().dial(here, there));
            } else if (offer != null && offer.viewId() == view.viewId()) {
                InetSocketAddress from = offer.pair();
                make(newLink(offer.number(), view), () -> transport.end().take(from));
            }
        }
    }

    private LaneLink newLink(long number, ViewRecord view) {
        return new LaneLink(number, view, process, transport.counts(), transport.sums(), transport.options().silenceMillis());
    }

    /** On the peer's worker: a queue pair, and memory on its device; then {@link #onMade}. */
    private void make(LaneLink next, Callable<QueuePair> connect) {
        link = next;
        askedAt = System.nanoTime();
        int ringBytes = Math.min(transport.options().ringBytes(), hello.ringBytes());
        onWorker(() -> {
            QueuePair connected = null;
            try {
                QueuePair pair = connect.call();
                connected = pair;
                LaneMemory memory = transport.end().memory(pair, ringBytes, next.ranks());
                onLoop(() -> onMade(next, memory, pair), () -> close(pair, memory));
            } catch (Exception e) {
                close(connected);
                onLoop(() -> onFailed(next, e.getMessage()), () -> { });
            }
        });
    }

    /** What blocks goes there; only when the device is being closed there is no such thread any more. */
    private void onWorker(Runnable task) {
        try {
            transport.end().worker(serverId).execute(task);
        } catch (RejectedExecutionException e) {
            task.run();
        }
    }

    private void onLoop(Runnable task, Runnable otherwise) {
        try {
            transport.loop().execute(task);
        } catch (RejectedExecutionException e) {
            otherwise.run();
        }
    }

    private static void close(AutoCloseable... inOrder) {
        for (AutoCloseable one : inOrder) {
            try {
                if (one != null) {
                    one.close();
                }
            } catch (Exception e) {
                LOG.warn("Could not release the RDMA resources of an unused connection: {}", e.getMessage());
            }
        }
    }

    private void onMade(LaneLink made, LaneMemory memory, QueuePair pair) {
        if (made.isOver()) {
            onWorker(() -> close(pair, memory));
            return;
        }
        made.made(memory, pair);
        try {
            if (dials()) {
                say(new LaneTalk.Offer(made.number(), made.viewId(), made.address(), pair.localAddress()));
            } else {
                open(offer);
            }
        } catch (IOException e) {
            giveUp(e.getMessage());
        }
        transport.tcp().flush();
    }

    private void open(LaneTalk.Offer theirs) {
        try {
            link.open(theirs.memory(), hello.wake(), transport.listener());
            awaitProbe(link, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(transport.options().dialMillis()));
        } catch (IllegalArgumentException e) {
            giveUp(e.getMessage());
        }
    }

    /** The server that was dialed answers only after its probe. */
    private void awaitProbe(LaneLink probing, long deadlineNanos) {
        if (link != probing) {
            return;
        }
        long now = System.nanoTime();
        if (probing.checkProbe(now)) {
            if (!dials()) {
                say(new LaneTalk.Offer(probing.number(), probing.viewId(), probing.address(), null));
                transport.tcp().flush();
            }
        } else if (probing.failure() == null && now - deadlineNanos < 0) {
            transport.loop().schedule(() -> awaitProbe(probing, deadlineNanos), PROBE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            probing.fail("no acknowledgement");
            endIfBroken();
        }
    }

    private void onFailed(LaneLink failed, String why) {
        if (failed == link) {
            giveUp(why);
            transport.tcp().flush();
        }
    }

    private void giveUp(String why) {
        LOG.warn("No RDMA connection to server {}: {}; using TCP for it and retrying", serverId, why);
        backoff.onFailure(System.nanoTime());
        transport.end().setLastFailure(why);
        offer = null;
        say(new LaneTalk.Retire(link.number(), false, String.valueOf(why)));
        drop();
    }

    // ---- the end of a lane

    /** A broken lane is a broken connection: the core hears of it, and sends again what was under way. */
    private void endIfBroken() {
        LaneLink broken = link;
        if (broken == null || broken.failure() == null || broken.isGivenUp()) {
            return;
        }
        broken.setGivenUp();
        // A peer that ends its lane says so over TCP: then nothing was lost that counts.
        transport.loop().schedule(() -> onBroken(broken), broken.isSilent() ? 0 : RETIRE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void onBroken(LaneLink broken) {
        if (link != broken) {
            return;
        }
        if (broken.isProbed()) {
            backoff.onFailure(System.nanoTime());
            transport.end().setLastFailure("the RDMA connection failed: " + broken.failure());
            transport.tcp().disconnect(serverId, "its RDMA connection failed: " + broken.failure());
            return;
        }
        if (broken.isReceiving()) {
            backoff.waitLongest(); // the peer was sending already, so every attempt interrupts replication
        }
        onFailed(broken, "a probe of full packets did not arrive (" + broken.failure() + "): check that the MTU is the same on"
                + " both servers and on the switches between them");
    }

    /** A lane that ends with its probe still in flight may be why the view has ended, so the next view must not retry at once. */
    private void onViewOver() {
        overInView = link.viewId();
        if (link.isOpen() && !link.isProbed()) {
            backoff.onFailure(System.nanoTime());
        }
    }

    /** This server has no use for the lane of that view any more: it has left the view, or the peer is out of it. */
    void retire(String why) {
        if (link != null) {
            onViewOver();
            say(new LaneTalk.Retire(link.number(), true, why));
            drop();
        }
    }

    /** Stops the queue pair, and takes the memory from the device. */
    void drop() {
        if (link != null) {
            link.dispose(this::onWorker);
            link = null;
            transport.lanesChanged();
        }
    }
}
