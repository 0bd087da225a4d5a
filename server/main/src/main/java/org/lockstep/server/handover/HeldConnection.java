package org.lockstep.server.handover;

import static java.util.Objects.requireNonNullElse;

import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.handover.KeptClient;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.frontend.session.KeptSession;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.DetachedSocket;

/**
 * A connection in the new process, before that serves. Pings at the front of its input are answered. Any other
 * request waits with all that follows it, and is kept even if the client hangs up. Not thread-safe.
 */
@NullMarked
final class HeldConnection {
    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final int PING_XID = -2;
    private static final int PING_REPLY_BYTES = 16;

    private final FileDescriptor socket;
    private final @Nullable KeptClient client;
    private final InetSocketAddress address;
    private boolean hungUp;
    private byte[] input;
    private byte[] output;
    private int writtenBytes;

    HeldConnection(KeptConnection connection) {
        socket = connection.socket().descriptor();
        input = connection.socket().input();
        output = connection.socket().output();
        client = connection.client();
        // A socket that has been reset no longer tells its peer's address.
        address = requireNonNullElse(new Socket(socket.intValue()).remoteAddress(), new InetSocketAddress(0));
    }

    boolean hasHungUp() {
        return hungUp;
    }

    /** Whether nothing is left for the server to do. */
    boolean isFinished() {
        return hungUp && input.length == 0;
    }

    @Nullable
    KeptSession session() {
        return client == null ? null : client.session();
    }

    /**
     * Reads once, unless {@code mayRead} is false, answers the pings that it may, and writes what the socket takes.
     *
     * @param buffer a direct buffer for the system calls
     * @return the number of bytes by which the input has grown
     */
    int serve(ByteBuffer buffer, boolean mayRead) {
        int before = input.length;
        if (client != null) {
            if (mayRead && !hungUp) {
                read(buffer);
            }
            write(buffer);
            if (output.length == 0 && client.session().mayAnswerPing(System.nanoTime())) {
                answerPings(client.lastZxid());
            }
        }
        write(buffer);
        return input.length - before;
    }

    private void read(ByteBuffer buffer) {
        int count;
        try {
            count = socket.read(buffer.clear(), 0, buffer.capacity());
        } catch (IOException reset) {
            count = -1;
        }
        if (count < 0) {
            hungUp = true;
            close();
        } else if (count > 0) {
            input = Arrays.copyOf(input, input.length + count);
            buffer.get(input, input.length - count, count);
        }
    }

    private void answerPings(long zxid) {
        ByteBuffer frames = ByteBuffer.wrap(input);
        JuteWriter replies = new JuteWriter(0);
        while (startsWithPing(frames)) {
            int length = frames.getInt();
            frames.position(frames.position() + length);
            replies.writeInt(PING_REPLY_BYTES).writeInt(PING_XID);
            replies.writeLong(zxid).writeInt(ErrorCode.OK);
        }
        if (frames.position() > 0) {
            input = Arrays.copyOfRange(input, frames.position(), input.length);
            output = replies.toByteArray();
        }
    }

    private static boolean startsWithPing(ByteBuffer frames) {
        int available = frames.remaining() - Integer.BYTES;
        if (available < HEADER_BYTES) {
            return false;
        }
        int length = frames.getInt(frames.position());
        int opcode = frames.getInt(frames.position() + 2 * Integer.BYTES);
        return opcode == OpCode.PING && length >= HEADER_BYTES && length <= available;
    }

    /** Drops the output if the client is gone. */
    private void write(ByteBuffer buffer) {
        while (!hungUp && writtenBytes < output.length) {
            int length = Math.min(buffer.capacity(), output.length - writtenBytes);
            int count;
            try {
                count = socket.write(buffer.clear().put(output, writtenBytes, length), 0, length);
            } catch (IOException reset) {
                break; // the socket may still hold input, and a read finds its end
            }
            if (count == 0) {
                return;
            }
            writtenBytes += count;
        }
        output = new byte[0];
        writtenBytes = 0;
    }

    /** The connection as it is now. This object must not be used again. */
    KeptConnection release() {
        if (hungUp && client != null) {
            return new KeptConnection(new DetachedSocket(socket, input, new byte[0], address), client.withoutWatches());
        }
        byte[] unsent = Arrays.copyOfRange(output, writtenBytes, output.length);
        return new KeptConnection(new DetachedSocket(socket, input, unsent), client);
    }

    void close() {
        DetachedSocket.close(socket);
    }
}
