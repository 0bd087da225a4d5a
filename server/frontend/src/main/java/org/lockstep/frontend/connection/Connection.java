package org.lockstep.frontend.connection;

import static java.util.Objects.requireNonNull;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.auth.AuthClient;
import org.lockstep.frontend.stats.PipelineStats;
import org.lockstep.frontend.stats.ServerStats;
import org.lockstep.replica.fetch.FetchQueue;
import org.lockstep.replica.view.FreshReads;
import org.lockstep.state.acl.AclQuestion;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.requests.Reply;
import org.lockstep.state.watches.Watcher;
import org.lockstep.wire.Id;
import org.lockstep.wire.RequestType;
import org.lockstep.wire.door.ClientConnection;
import org.lockstep.wire.door.ClientConnection.Pause;
import org.lockstep.wire.door.ClientLog;
import org.lockstep.wire.door.Refusal;

/** A client's connection: its session, its identities, its queue of requests and the holds on its output. */
@NullMarked
public final class Connection implements Watcher, FreshReads.Waiter {
    private static final ClientLog LOG = ClientLog.of(Connection.class);

    /** The handler that moves a connection's requests. */
    public interface Host {
        /** Runs a task after the event loop has served the sockets that are ready. */
        void runLater(Runnable task);

        /** Moves the connection's requests on as far as they can go, and flushes the replies. */
        void resume(Connection connection);

        /** The replica has applied a request. */
        void applied(Request request, Reply reply);

        /** Asks the authentication providers whether the client may receive a watch event. */
        void checkEvent(Connection connection, List<AclQuestion> questions, Consumer<Boolean> allowed);
    }

    public final ClientConnection channel;
    public final RequestQueue queue;
    /** The client's IP address, as a key for statistics. */
    public final byte[] address;

    public final long acceptedMillis;
    /** Whether it was accepted above {@code maxCnxns}, and so may only resume an existing session. */
    public final boolean isAboveLimit;

    final Host host;
    private final UnreadOutput unreadOutput;
    private final Flushes flushes;
    private final ServerStats stats;
    private final FrontendClock clock;

    /**
     * Bits for protocol variants that the client has chosen. A restart that keeps the connection passes them to another
     * version of this server, so a bit's meaning must never change.
     */
    public int flags;
    /** Set while the server itself passes in a request, which is then {@link Request#silent}. */
    public boolean restoringWatches;
    /** Null until it has asked for a persistent watch. */
    public @Nullable EventReceipts receipts;

    /** Null until a read has needed the disk. */
    public @Nullable FetchQueue fetches;

    // Kept by the read stage. The first two are values of ClientConnection.arrivalCount().
    /** Requests that had arrived by then are known to have done so while this server held its lease. */
    public long leasedArrival = -1;
    /** Requests that had arrived by then did so before the connection's last write was submitted. */
    public long writeArrival = -1;
    /** The newest wait of the reads that follow the last write. Later reads share it if they can. */
    public FreshReads.@Nullable Wait lastWait;

    // Kept by authentication.
    /** The unfinished SASL exchange, if any. Helper threads use it, one at a time. */
    public volatile @Nullable SaslServer saslExchange;
    /** The connection as authentication providers see it, once one has been asked. */
    public @Nullable AuthClient authClient;

    // Kept by Flushes and UnreadOutput.
    boolean awaitsFlush;
    boolean hasUnflushedEvent;
    long unreadBytes;

    /** The marks in the held output at which replies wait for an fsync barrier, oldest first. */
    private final Deque<Integer> barrierMarks = new ArrayDeque<>(1);

    private int streamedReplies;
    private Runnable wakeStreams = () -> {};
    private Identities identities;
    private @Nullable ClientSession session;
    private boolean closesSession;
    private boolean resumeScheduled;
    private int outputHolds;
    private @Nullable Runnable closeWhenReleased;
    /** A bit for each kind of {@link Refusal} that has been logged for this connection. */
    private long loggedRefusals;

    public Connection(
            Host host,
            ClientConnection channel,
            QueueBudget queueBudget,
            UnreadOutput unreadOutput,
            Flushes flushes,
            ServerStats stats,
            FrontendClock clock,
            boolean isAboveLimit) {
        InetAddress remote = channel.remoteAddress().getAddress();
        List<Id> ids = new ArrayList<>(channel.identities());
        ids.add(0, new Id("ip", remote.getHostAddress()));
        this.host = host;
        this.channel = channel;
        this.unreadOutput = unreadOutput;
        this.flushes = flushes;
        this.stats = stats;
        this.clock = clock;
        this.address = remote.getAddress();
        this.identities = new Identities(ids);
        this.acceptedMillis = clock.nowMillis();
        this.isAboveLimit = isAboveLimit;
        this.queue = new RequestQueue(this, queueBudget);
    }

    public boolean isOpen() {
        return channel.isOpen();
    }

    /** The statistics of the whole server. */
    public PipelineStats pipelineStats() {
        return stats.pipeline();
    }

    // ---- who the client is

    @Override
    public Identities identities() {
        return identities;
    }

    public void setIdentities(Identities value) {
        identities = value;
    }

    /** False until the handshake is answered. No request arrives before that. */
    public boolean hasSession() {
        return session != null;
    }

    public ClientSession session() {
        return requireNonNull(session, "the handshake is not finished");
    }

    public void setSession(ClientSession value) {
        session = value;
        pipelineStats().sessionsBound++;
    }

    @Override
    public long sessionId() {
        return session == null ? 0 : session.id();
    }

    /** The client has asked to close its session, so the connection must stay open for the reply. */
    public void beginClosingSession() {
        closesSession = true;
        session().markClosing();
    }

    public boolean closesSession() {
        return closesSession;
    }

    // ---- waiting requests

    /** Has the pipeline try the waiting requests again, now. */
    public void resume() {
        host.resume(this);
    }

    /** As {@link #resume}, for callers that are in the middle of something else, such as applying a slot. */
    public void resumeLater() {
        if (streamedReplies > 0) {
            wakeStreams.run();
        }
        if (!resumeScheduled && queue.size() > 0) {
            resumeScheduled = true;
            host.runLater(() -> {
                resumeScheduled = false;
                resume();
            });
        }
    }

    @Override
    public void ready() {
        resume();
    }

    @Override
    public void timedOut() {
        close(Refusal.READ_TIMEOUT, "its read timed out waiting for the writes of other servers");
    }

    /** Whether so much output is pending that no more should be produced unless it has to be. */
    public boolean isBackedUp() {
        return !channel.isWritable() || channel.isPaused(Pause.HELD_OUTPUT) || streamedReplies > 0;
    }

    /** Whether the socket is not being read for a reason that is not the client's fault. */
    public boolean isKeptWaiting() {
        boolean waitsForClient = queue.writesInFlight() == 0 && queue.waitingReads() > 0 && !channel.isWritable();
        return !waitsForClient
                && (channel.isPaused(Pause.BLOCKED)
                        || channel.isPaused(Pause.OUTSTANDING_LIMIT)
                        || channel.isPaused(Pause.MEMORY)
                        || channel.isPaused(Pause.DRAIN));
    }

    /** Ends a pause. If the server caused it, the session's timeout restarts: pings may still be unread. */
    public void resumeReading(Pause reason) {
        if (session != null && isKeptWaiting()) {
            session.heard(clock.nowMillis());
        }
        channel.resumeReading(reason);
    }

    // ---- output

    @Override
    public void onEvent(int type, String path, long zxid) {
        if (isLingering()) {
            return;
        }
        channel.event(type, path, zxid);
        countEvent(type, path, zxid);
        flushes.notified(this);
        unreadOutput.checkEvent(this); // memory could run out before the delivery ends
    }

    /** The event takes its place in the output, which is held until the providers have decided whether it may stay. */
    @Override
    public void onEventInDoubt(int type, String path, long zxid, List<AclQuestion> questions) {
        if (isLingering()) {
            return; // ever new holds would keep it open
        }
        addHold();
        int place = channel.eventInDoubt(type, path, zxid);
        countEvent(type, path, zxid);
        host.checkEvent(this, questions, allowed -> {
            channel.settleEvent(place, allowed);
            removeHold();
            channel.sendSettled(); // there may always be another hold, and the client needs its replies
            if (streamedReplies > 0) {
                wakeStreams.run();
            }
        });
        unreadOutput.check(this);
    }

    private void countEvent(int type, String path, long zxid) {
        pipelineStats().watches.fired(type, path, zxid);
        countSent();
        if (receipts != null) {
            receipts.noteNews();
        }
    }

    /** Counts a packet whose latency is not recorded. */
    public void countSent() {
        stats.sent();
    }

    /** Holds all further output until the matching {@link #releaseBarrier}. Barriers complete in order. */
    public void holdForBarrier() {
        addHold();
        barrierMarks.add(channel.markOutput());
    }

    /** Sends the output up to the next barrier. A client that keeps writing may always have another one pending. */
    public void releaseBarrier() {
        channel.settleEvent(barrierMarks.remove(), true);
        if (isOpen()) {
            clock.refresh();
            session().answered(clock);
        }
        if (isBackedUp()) {
            resumeLater();
        }
        removeHold();
        flushes.replied(this);
    }

    /**
     * Holds all further output until {@link #releaseStream}, and returns the mark at which a streamed reply belongs.
     *
     * @param wake called when it may have become possible to send more of that reply
     */
    public int holdForStream(Runnable wake) {
        streamedReplies++;
        wakeStreams = wake;
        addHold();
        return channel.markOutput();
    }

    /** Records the size of a streamed reply, which was not known when its read was answered. */
    public void countStreamed(int frameBytes) {
        channel.stats().sentCount++;
        stats.replied(frameBytes);
    }

    /** The streamed reply at this mark is complete. */
    public void releaseStream(int mark) {
        streamedReplies--;
        channel.settleEvent(mark, true);
        removeHold();
        channel.sendSettled();
        resumeLater();
    }

    /** Whether output waits for an fsync barrier, a streamed reply or a provider's decision. */
    public boolean holdsOutput() {
        return outputHolds > 0;
    }

    public boolean awaitsBarrier() {
        return !barrierMarks.isEmpty();
    }

    private void addHold() {
        if (outputHolds++ == 0) {
            channel.holdOutput();
        }
    }

    private void removeHold() {
        if (--outputHolds > 0) {
            return;
        }
        channel.releaseOutput();
        if (closeWhenReleased != null) {
            closeWhenReleased.run();
        }
    }

    // ---- refusing and closing

    /** Names the client in the log, with the oldest request that it is waiting for. */
    public String describe() {
        Request oldest = queue.first();
        return oldest == null
                ? channel.describe()
                : channel.describe(oldest.type().label());
    }

    /** Counts a refused request, and logs the first of each kind. */
    public void logRefusal(Refusal kind, RequestType type, String why) {
        channel.refused(kind);
        long bit = 1L << kind.ordinal();
        if ((loggedRefusals & bit) == 0) {
            loggedRefusals |= bit;
            LOG.warn(kind, "Refusing a request from {}: {}", channel.describe(type.label()), why);
        }
    }

    /** Counts and logs why the connection is about to be closed, unless it is closed already. */
    public void logClose(Refusal kind, String why) {
        logClose(kind, describe(), why);
    }

    void logClose(Refusal kind, String client, String why) {
        if (channel.isOpen()) {
            LOG.info(channel.refused(kind), "Closing {}: {}", client, why);
        }
    }

    /** Closes at once, without sending anything. */
    public void close(Refusal kind, String why) {
        logClose(kind, why);
        channel.close();
    }

    /** Answers the handshake with "expired", and closes. */
    public void refuseSession(Refusal kind, String why) {
        logClose(kind, why);
        channel.refuseSession();
    }

    /** Closes after everything written so far has been sent, held output included. */
    public void closeAfterOutput() {
        whenReleased(channel::closeAfterFlush);
    }

    /** As {@link #closeAfterOutput}, but lets the client close first, so that it is sure to receive the output. */
    public void closeGracefully() {
        whenReleased(channel::closeGracefully);
    }

    /** As {@link ClientConnection#closeGracefully(int, Runnable)}, after the held output. */
    public void closeGracefully(int lingerMillis, Runnable clientClosed) {
        whenReleased(() -> channel.closeGracefully(lingerMillis, clientClosed));
    }

    /** Whether it stays open only to send its held output. It then gets no more replies or events. */
    public boolean isLingering() {
        return closeWhenReleased != null && isOpen();
    }

    /** Whether its requests are still handled. */
    public boolean isServed() {
        return closeWhenReleased == null && isOpen();
    }

    private void whenReleased(Runnable close) {
        if (outputHolds > 0) {
            closeWhenReleased = close;
        } else {
            close.run();
        }
    }
}
