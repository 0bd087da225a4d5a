package org.lockstep.ensemble.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.nio.ByteBuffer;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.codec.WireReader;
import org.lockstep.ensemble.core.BulkReceiver;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.MemberId;

/** The receiving end of a bulk stream. */
final class BulkIn extends FrameReader implements BulkReceiver.Stream, BulkStream {
    static final int TEXT_BYTES_MAX = 400;
    static final int ANSWER_BYTES_MAX = 512;
    private static final int FRAME_BYTES_MAX = Math.max(BulkSender.CHUNK_BYTES_MAX, BulkSender.HEAD_BYTES_MAX) + 64;

    private final TcpTransport transport;
    private final Peer peer;
    private final Channel channel;
    private final MemberId sender;
    private BulkReceiver receiver;
    private long received;
    private long taken;
    private boolean whole;
    private boolean over;

    BulkIn(TcpTransport transport, Peer peer, Channel channel, MemberId sender) {
        super(FRAME_BYTES_MAX);
        this.transport = transport;
        this.peer = peer;
        this.channel = channel;
        this.sender = sender;
    }

    /** Takes the connection over from the reader of its handshake. */
    void begin(HelloReader reader) {
        peer.add(this);
        Sockets.makeBulk(channel);
        channel.pipeline().addLast(this);
        channel.pipeline().remove(reader);
    }

    /** Text that surely fits. */
    static String shortened(String text) {
        return text.length() > TEXT_BYTES_MAX / 4 ? text.substring(0, TEXT_BYTES_MAX / 4) : text;
    }

    @Override
    void onFrame(int type, ByteBuffer frame) throws MalformedMessageException {
        WireReader in = new WireReader(frame);
        in.readByte("type");
        if (receiver == null) {
            if (type != Frames.BULK_HEAD || in.remaining() > BulkSender.HEAD_BYTES_MAX) {
                throw new MalformedMessageException("unexpected frame " + type + " at the start of a stream");
            }
            receiver = transport.listener().onBulk(sender, in.readBytes(in.remaining(), "head"), this);
            if (receiver == null) {
                abort("the stream was not expected");
            }
            return;
        }
        switch (type) {
            case Frames.BULK_CHUNK -> onChunk(in);
            case Frames.BULK_END -> onEnd(in);
            case Frames.BULK_ABORT -> end("server " + peer.serverId() + " aborted the transfer: "
                    + in.readText(TEXT_BYTES_MAX, "abort reason"));
            default -> throw new MalformedMessageException("unknown frame " + type);
        }
    }

    private void onChunk(WireReader in) throws MalformedMessageException {
        long number = in.readUnsigned(Long.MAX_VALUE, "chunk number");
        if (number != received || whole || received - taken >= WINDOW_CHUNKS) {
            throw new MalformedMessageException("unexpected chunk " + number + " after " + received + " received and " + taken
                    + " consumed" + (whole ? ", past the end of the stream" : ""));
        }
        received++;
        receiver.onChunk(in.readBytes(in.remaining(), "chunk"));
    }

    private void onEnd(WireReader in) throws MalformedMessageException {
        long count = in.readUnsigned(Long.MAX_VALUE, "chunk count");
        if (count != received || whole) {
            throw new MalformedMessageException("a stream of " + count + " chunks ended after " + received);
        }
        whole = true;
        receiver.onEnd();
        sayDone();
    }

    @Override
    public void taken() {
        if (taken == received) {
            throw new IllegalStateException("all " + received + " chunks were already consumed");
        }
        taken++;
        if (!over) {
            transport.frames().begin(Frames.BULK_ACK).putUnsigned(taken);
            write(transport.frames().frame());
            sayDone();
        }
    }

    private void sayDone() {
        if (whole && taken == received && !over) {
            over = true;
            peer.remove(this);
            channel.writeAndFlush(transport.frames().of(Frames.BULK_DONE)).addListener(ChannelFutureListener.CLOSE);
        }
    }

    private void write(ByteBuf frame) {
        channel.writeAndFlush(frame, channel.voidPromise());
    }

    @Override
    public void abort(String why) {
        if (!over) {
            over = true;
            peer.remove(this);
            transport.frames().begin(Frames.BULK_ABORT).putText(shortened(why));
            Sockets.closeWith(channel, transport.frames().frame());
        }
    }

    @Override
    public void checkSilence(long nowNanos, long sleptNanos, long silenceNanos) {
        checkStream(silentNanos(nowNanos, sleptNanos), silenceNanos, receiver == null);
    }

    @Override
    void endBroken(String why) {
        peer.endBroken(this, why);
    }

    @Override
    public void end(String why) {
        if (over || transport.isClosed()) {
            return;
        }
        close();
        if (receiver != null && !whole) {
            receiver.onFailed(why);
        }
    }

    @Override
    public void close() {
        over = true;
        peer.remove(this);
        channel.close();
    }

    @Override
    boolean isOver() {
        return over;
    }

    @Override
    void onInactive() {
        end("the connection was closed by server " + peer.serverId());
    }
}
