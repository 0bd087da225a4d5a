package org.lockstep.bench.greedy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.wire.FrameSocket;

/** Opens connections by the clock, however the server takes them. Each is dropped when answered, or a thousand later. */
final class Knocker {
    static final int HALVES_PER_SECOND = 400;
    static final int SESSIONS_PER_SECOND = 100;
    private static final int HELD = 1000;
    private static final int SESSION_MILLIS = 4000;
    private static final int PASSWORD_BYTES = 16;
    private static final int STEP_MILLIS = 10;

    private final byte[] hello =
            FrameSocket.sealed(FrameSocket.handshake(0, SESSION_MILLIS, 0, new byte[PASSWORD_BYTES])).toByteArray();
    private final ByteBuffer answer = ByteBuffer.allocate(2 * hello.length);
    private final SocketChannel[] held = new SocketChannel[HELD];
    private final boolean half;
    private final Tally tally;

    /** @param half sends half of the handshake; that counts as served when the connection is made */
    Knocker(boolean half, Tally tally) {
        this.half = half;
        this.tally = tally;
    }

    /** Goes on until the process ends. */
    void knock(InetSocketAddress server) throws IOException {
        long apartNanos = TimeUnit.SECONDS.toNanos(1) / (half ? HALVES_PER_SECOND : SESSIONS_PER_SECOND);
        long begin = System.nanoTime();
        try (Selector selector = Selector.open()) {
            for (int opened = 0; ; opened++) {
                while (System.nanoTime() - begin < opened * apartNanos) {
                    Sleep.millis(STEP_MILLIS);
                }
                open(server, selector, opened % HELD);
                selector.selectNow();
                for (SelectionKey key : selector.selectedKeys()) {
                    advance(key);
                }
                selector.selectedKeys().clear();
            }
        }
    }

    private void open(InetSocketAddress server, Selector selector, int place) throws IOException {
        if (held[place] != null) {
            held[place].close();
        }
        try {
            // Without lingering, or the ports of this machine would run out.
            held[place] = SocketChannel.open().setOption(StandardSocketOptions.SO_LINGER, 0);
            SelectionKey key = held[place].configureBlocking(false).register(selector, SelectionKey.OP_CONNECT);
            if (held[place].connect(server)) {
                advance(key);
            }
            tally.offered().increment();
        } catch (IOException e) {
            tally.refused().increment();
        }
    }

    private void advance(SelectionKey key) throws IOException {
        SocketChannel socket = (SocketChannel) key.channel();
        try {
            if (key.isReadable()) {
                (socket.read(answer.clear()) > 0 ? tally.served() : tally.refused()).increment();
                socket.close();
            } else if (socket.finishConnect()) {
                socket.write(ByteBuffer.wrap(hello, 0, half ? hello.length / 2 : hello.length));
                key.interestOps(SelectionKey.OP_READ);
                tally.served().add(half ? 1 : 0);
            }
        } catch (IOException e) {
            tally.refused().increment();
            socket.close();
        }
    }
}
