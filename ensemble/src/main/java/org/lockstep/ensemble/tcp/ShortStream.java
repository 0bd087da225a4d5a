package org.lockstep.ensemble.tcp;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.codec.WireReader;
import org.lockstep.ensemble.core.BulkReceiver;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.TransportListener;

/** A bulk stream in one frame of the connection for messages: the head's length, the head, and at most one chunk. */
@NullMarked
final class ShortStream implements BulkReceiver.Stream {
    private boolean aborted;

    private ShortStream() {}

    /** Returns false if the stream needs a connection of its own. */
    static boolean send(Frames frames, @Nullable PeerConnection connection, byte[] head, byte[] chunk) {
        if (connection == null
                || head.length > BulkSender.HEAD_BYTES_MAX
                || head.length + chunk.length > BulkSender.CHUNK_BYTES_MAX) {
            return false;
        }
        connection.sendNow(frame(frames, head, chunk));
        return true;
    }

    static ByteBuf frame(Frames frames, byte[] head, byte[] chunk) {
        frames.begin(Frames.SHORT_STREAM).putUnsigned(head.length);
        byte[] content = ByteBuffer.allocate(head.length + chunk.length)
                .put(head)
                .put(chunk)
                .array();
        return frames.frame(content);
    }

    static void receive(TransportListener listener, MemberId from, ByteBuffer frame) throws MalformedMessageException {
        WireReader in = new WireReader(frame);
        in.readByte("type");
        byte[] head = in.readBytes((int) in.readUnsigned(BulkSender.HEAD_BYTES_MAX, "head's length"), "head");
        byte[] chunk = in.readBytes(in.remaining(), "chunk");
        ShortStream stream = new ShortStream();
        BulkReceiver receiver = listener.onBulk(from, head, stream);
        if (receiver != null && chunk.length > 0 && !stream.aborted) {
            receiver.onChunk(chunk);
        }
        if (receiver != null && !stream.aborted) {
            receiver.onEnd();
        }
    }

    @Override
    public void taken() {}

    @Override
    public void abort(String why) {
        aborted = true;
    }
}
