package org.lockstep.ensemble.tcp;

import io.netty.channel.Channel;
import java.nio.ByteBuffer;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.codec.WireReader;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.MemberId;

/**
 * The sending end of a bulk stream, on a connection of its own. The side that dialed the pair's main connection dials this one too,
 * because that direction is known to work; see {@link Callback}. If it fails, the other side tries.
 */
final class BulkOut implements BulkSender, BulkStream, Dial.Outcome {
    /** Longer than a {@link Dial} takes to give up, so that the receiver can normally report why it failed. */
    private static final int CALLBACK_HANDSHAKES = 3;

    private final TcpTransport transport;
    private final Peer peer;
    private final byte[] head;
    private final Listener listener;
    private MemberId receiver;
    private Dial dial;
    /** Set while this stream waits for the receiver to dial. */
    private ScheduledFuture<?> callbackTimeout;
    private boolean mayAskForCallback = true;
    /** Why the direction that was tried first failed. */
    private String firstFailure;
    private Channel channel;
    private Reader answers;
    private long sent;
    private long taken;
    private boolean finished;
    private boolean over;

    BulkOut(TcpTransport transport, Peer peer, byte[] head, Listener listener) {
        this.transport = transport;
        this.peer = peer;
        this.head = head;
        this.listener = listener;
    }

    /** Ends in a call of the listener, later. */
    void begin() {
        PeerConnection connection = peer.connection();
        peer.add(this);
        if (connection == null) {
            transport.execute(() -> end("server " + peer.serverId() + " is not connected"));
            return;
        }
        receiver = connection.member();
        if (!peer.isDialed()) {
            askForCallback(connection);
        } else {
            dial();
        }
    }

    private void dial() {
        dial = new Dial(transport, peer.streamAddress(), Hello.Kind.BULK, 0, this);
        dial.start();
    }

    private void askForCallback(PeerConnection connection) {
        mayAskForCallback = false;
        long limitMillis = CALLBACK_HANDSHAKES * transport.options().handshakeMillis();
        callbackTimeout = transport.loop().schedule(() -> onCallbackFailed("no connection within " + limitMillis + " ms"), limitMillis,
                TimeUnit.MILLISECONDS);
        connection.sendNow(transport.frames().of(Frames.CALLBACK_REQUEST));
    }

    boolean awaitsCallback() {
        return callbackTimeout != null;
    }

    boolean isFor(MemberId member) {
        return member.equals(receiver);
    }

    private void stopAwaitingCallback() {
        if (callbackTimeout != null) {
            callbackTimeout.cancel(false);
            callbackTimeout = null;
        }
    }

    void onCallbackFailed(String why) {
        stopAwaitingCallback();
        tryOtherDirection("server " + peer.serverId() + " cannot connect to this server: " + why);
    }

    private void tryOtherDirection(String failure) {
        if (firstFailure != null) {
            end(firstFailure + "; " + failure);
            return;
        }
        firstFailure = failure;
        if (dial == null) {
            dial();
        } else if (mayAskForCallback && peer.connection() != null) {
            askForCallback(peer.connection());
        } else {
            end(failure);
        }
    }

    @Override
    public void onWelcome(Channel welcomed, HelloReader reader, Hello welcome) {
        stopAwaitingCallback();
        if (!welcomed.isActive()) {
            end("the connection was closed by server " + peer.serverId());
            return;
        }
        if (!isFor(welcome.member())) {
            welcomed.close();
            end("a different process is now running as server " + peer.serverId());
            return;
        }
        channel = welcomed;
        Sockets.makeBulk(channel);
        answers = new Reader();
        channel.pipeline().addLast(answers);
        channel.pipeline().remove(reader);
        transport.frames().begin(Frames.BULK_HEAD);
        channel.writeAndFlush(transport.frames().frame(head), channel.voidPromise());
        listener.onRoom();
    }

    @Override
    public void onRefused(Refusal refusal, String text) {
        String failure = "server " + peer.serverId() + " refused: " + text;
        if (refusal.isQuiet()) {
            end(failure);
        } else {
            peer.streamFailed();
            tryOtherDirection(failure);
        }
    }

    @Override
    public void onFailed(String why) {
        String where = "server " + peer.serverId() + " at " + peer.streamAddress();
        peer.streamFailed();
        tryOtherDirection("cannot reach " + where + ": " + why);
    }

    @Override
    public int room() {
        return channel == null || over || finished ? 0 : (int) (WINDOW_CHUNKS - (sent - taken));
    }

    @Override
    public void send(byte[] chunk) {
        if (room() == 0) {
            throw new IllegalStateException("the send window is full");
        }
        if (chunk.length == 0 || chunk.length > CHUNK_BYTES_MAX) {
            throw new IllegalArgumentException("a chunk must have 1 to " + CHUNK_BYTES_MAX + " bytes, not " + chunk.length);
        }
        transport.frames().begin(Frames.BULK_CHUNK).putUnsigned(sent++);
        channel.writeAndFlush(transport.frames().frame(chunk), channel.voidPromise());
    }

    @Override
    public void finish() {
        if (channel == null || finished) {
            throw new IllegalStateException(finished ? "already finished" : "not connected");
        }
        finished = true;
        if (!over) {
            transport.frames().begin(Frames.BULK_END).putUnsigned(sent);
            channel.writeAndFlush(transport.frames().frame(), channel.voidPromise());
        }
    }

    @Override
    public void abort(String why) {
        if (!over && channel != null) {
            transport.frames().begin(Frames.BULK_ABORT).putText(BulkIn.shortened(why));
            Sockets.closeWith(channel, transport.frames().frame());
            channel = null; // it ends by itself
        }
        close();
    }

    private void onTaken(long count) throws MalformedMessageException {
        if (count <= taken || count > sent) {
            throw new MalformedMessageException(count + " chunks acknowledged of " + sent + " sent, after " + taken);
        }
        taken = count;
        if (!finished) {
            listener.onRoom();
        }
    }

    private void onDone() throws MalformedMessageException {
        if (!finished || taken != sent) {
            throw new MalformedMessageException("the stream ended with " + taken + " of " + sent + " chunks acknowledged");
        }
        close();
        listener.onFinished();
    }

    @Override
    public void checkSilence(long nowNanos, long sleptNanos, long silenceNanos) {
        if (answers != null) {
            answers.checkStream(answers.silentNanos(nowNanos, sleptNanos), silenceNanos, false);
        }
    }

    @Override
    public void end(String why) {
        if (!over && !transport.isClosed()) {
            close();
            listener.onFailed(why);
        }
    }

    @Override
    public void close() {
        over = true;
        peer.remove(this);
        stopAwaitingCallback();
        if (dial != null) {
            dial.abandon();
        }
        if (channel != null) {
            channel.close();
        }
    }

    /** Reads the receiver's answers. */
    private final class Reader extends FrameReader {
        Reader() {
            super(BulkIn.ANSWER_BYTES_MAX);
        }

        @Override
        void onFrame(int type, ByteBuffer frame) throws MalformedMessageException {
            WireReader in = new WireReader(frame);
            in.readByte("type");
            switch (type) {
                case Frames.BULK_ACK -> onTaken(in.readUnsigned(Long.MAX_VALUE, "chunks acknowledged"));
                case Frames.BULK_DONE -> onDone();
                case Frames.BULK_ABORT -> BulkOut.this.end("server " + peer.serverId() + " aborted the transfer: "
                        + in.readText(BulkIn.TEXT_BYTES_MAX, "abort reason"));
                default -> throw new MalformedMessageException("unknown frame " + type);
            }
        }

        @Override
        void end(String why) {
            BulkOut.this.end(why);
        }

        @Override
        void endBroken(String why) {
            peer.endBroken(BulkOut.this, why);
        }

        @Override
        boolean isOver() {
            return over;
        }

        @Override
        void onInactive() {
            BulkOut.this.end("the connection was closed by server " + peer.serverId());
        }
    }
}
