package org.lockstep.frontend;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import javax.security.sasl.SaslServer;
import org.lockstep.auth.AuthClient;
import org.lockstep.state.AclDecisions;
import org.lockstep.state.AclQuestion;
import org.lockstep.state.Identities;
import org.lockstep.state.Watcher;
import org.lockstep.wire.Id;
import org.lockstep.wire.door.ClientConnection;
import org.lockstep.wire.door.ClientConnection.Pause;
import org.lockstep.wire.door.ClientLog;
import org.lockstep.wire.door.Refusal;

/** A connection with its session, its identities, and the requests of it that wait for their turn. */
final class DeskConnection implements Watcher {
    private static final ClientLog LOG = ClientLog.of(DeskConnection.class);

    final ClientConnection channel;
    private final Frontend desk;
    /** Of its client, as a key to count by. */
    final byte[] address;
    Identities identities;
    LocalSession session;
    long acceptedMillis;
    /** It came above {@code maxCnxns}, and may stay only with a session that it had before. */
    boolean hasSparePlace;
    /** Ordered requests on their way, and reads queued behind them. */
    int waitingCount;
    /** The {@link ClientConnection#arrivalCount} at which this server was last seen to have its lease. */
    long leasedArrival = -1;
    /** Queued reads that may take long. */
    int waitingBroadCount;
    /** The bytes of their records. */
    long waitingBytes;
    /** What they count for with {@link LargeWrites}. */
    long largeWeight;
    /** The places that they have with {@link RequestThrottle}. */
    int throttlePlaces;
    /** Null without {@code largeRequestThreshold}. */
    LargeRequests.Account largeRequests;
    /** Records of queued reads, in order; see {@link WaitingReads}. */
    final ArrayDeque<byte[]> waitingReads = new ArrayDeque<>(1);
    /** The client has asked for the end of its session: its connection is closed behind the answer, not before. */
    boolean closesItself;
    /** It is on the desk's list of connections to flush after the delivery. */
    boolean awaitsFlush;
    /** It is in line for the flush of its events. */
    boolean hasUnflushedEvent;
    /** What waits for the client, as {@link UnreadOutput} last saw it. */
    long unreadBytes;
    /** A bit for each kind of {@link Refusal} of its requests that the log has told of. */
    long toldRefusals;
    /** Its unfinished conversation by SASL; belongs to {@link SaslTalks}. */
    volatile SaslServer saslTalk;
    /** As plugged-in providers see it; null until one is asked. */
    AuthClient authClient;
    /** What they have decided for the read that is being answered; else null. */
    AclDecisions decisions;
    /** Its writes that hang on them, while there are any; else null. */
    ProviderWrites writes;
    /** Nothing is read from this connection until the one read that it waits for is answered. */
    boolean awaitsRead;
    /** What it has sent while it waits for other servers to belong to the ensemble; null when it does not. */
    Deque<Runnable> behindReconfig;
    /** Requests that were taken in already when one before them was {@linkplain #putOff put off}. */
    final Deque<Runnable> behindPutOff = new ArrayDeque<>(1);
    private boolean putOff;
    private int holds;
    /** The marks in the held output at which replies wait for a barrier, oldest first. */
    private final Deque<Integer> barrierMarks = new ArrayDeque<>(1);
    private boolean closesWhenReleased;

    DeskConnection(Frontend desk, ClientConnection channel, InetAddress address, long nowMillis) {
        this.desk = desk;
        this.channel = channel;
        this.address = address.getAddress();
        List<Id> ids = new ArrayList<>(channel.identities());
        ids.add(0, new Id("ip", address.getHostAddress()));
        this.identities = new Identities(ids);
        this.acceptedMillis = nowMillis;
    }

    @Override
    public void onEvent(int type, String path, long zxid) {
        channel.event(type, path, zxid);
        countSent();
        desk.notified(this);
        desk.lookAtOutput(this); // now: before the delivery has ended, memory may have
    }

    /** It has its place among all that is written, and nothing leaves before it is known whether it may stay there. */
    @Override
    public void onEventInDoubt(int type, String path, long zxid, List<AclQuestion> questions) {
        addHold();
        int place = channel.eventInDoubt(type, path, zxid);
        countSent();
        desk.providerTalks().decideEvent(this, questions, allowed -> {
            channel.settleEvent(place, allowed);
            removeHold();
            channel.sendSettled(); // there may always be another one, and the client needs its answers
        });
        desk.lookAtOutput(this);
    }

    /** Counts a packet other than the answer to a request: those are counted with their latency. */
    void countSent() {
        desk.stats().sent();
    }

    @Override
    public Identities identities() {
        return identities;
    }

    @Override
    public long sessionId() {
        return session == null ? 0 : session.id;
    }

    /**
     * A request cannot be dealt with now, and nothing may overtake it.
     *
     * @param answer deals with it, or puts it off again
     * @return to be run when its time has come
     */
    Runnable putOff(Runnable answer) {
        putOff = true;
        channel.pauseReading(Pause.PUT_OFF);
        return () -> {
            try {
                if (channel.isOpen()) {
                    goOnWith(answer);
                }
            } catch (RuntimeException e) {
                channel.closeAfterError(e); // as for a read that is answered on the spot
            }
        };
    }

    private void goOnWith(Runnable answer) {
        desk.clock().refresh();
        putOff = false;
        answer.run();
        while (!putOff && !behindPutOff.isEmpty() && channel.isOpen()) {
            behindPutOff.poll().run();
        }
        if (!putOff) {
            channel.resumeReading(Pause.PUT_OFF);
        }
        desk.onReadComplete(channel);
    }

    boolean isPutOff() {
        return putOff;
    }

    /** Output from here on waits for a barrier, until the matching {@link #release}. Barriers complete in order. */
    void hold() {
        addHold();
        barrierMarks.add(channel.markOutput());
    }

    /** Sends the output up to the next barrier. A client that keeps writing may always have another one pending. */
    void release() {
        channel.settleEvent(barrierMarks.remove(), true);
        removeHold();
        desk.wrote(this);
    }

    private void addHold() {
        if (holds++ == 0) {
            channel.holdOutput();
        }
    }

    private void removeHold() {
        if (--holds > 0) {
            return;
        }
        channel.releaseOutput();
        if (closesWhenReleased) {
            channel.closeAfterFlush();
        }
    }

    /** Closes without a word to the client; counted and logged, unless it is closed already. */
    void cutOff(Refusal kind, String why) {
        tellOfEnd(kind, why);
        channel.close();
    }

    /** Answers the handshake with "expired"; counted and logged likewise. */
    void refuseSession(Refusal kind, String why) {
        tellOfEnd(kind, why);
        channel.refuseSession();
    }

    /** Counts and logs why it is about to be closed. */
    void tellOfEnd(Refusal kind, String why) {
        if (channel.isOpen()) {
            LOG.info(channel.refused(kind), "Closing {}: {}", channel.remoteAddress(), why);
        }
    }

    /** Closes behind everything written so far, held output included. */
    void closeBehindOutput() {
        if (holds > 0) {
            closesWhenReleased = true;
        } else {
            channel.closeAfterFlush();
        }
    }
}
