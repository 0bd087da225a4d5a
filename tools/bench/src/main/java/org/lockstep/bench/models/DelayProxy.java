package org.lockstep.bench.models;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Background;

/** Forwards TCP connections and delays their bytes in both directions, as distance does. Needs no privileges. */
@NullMarked
final class DelayProxy implements Closeable {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int MAX_QUEUED_CHUNKS = 1024;
    private static final int CONNECT_TIMEOUT_MILLIS = 10_000;

    private final ServerSocket listener = new ServerSocket();
    private final InetSocketAddress target;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile long delayNanos;

    /** An empty chunk is the end of the stream. */
    private record Chunk(byte[] bytes, long dueNanos) {}

    DelayProxy(InetSocketAddress address, InetSocketAddress target) throws IOException {
        this.target = target;
        try {
            listener.bind(address);
        } catch (IOException e) {
            listener.close();
            throw new IOException("the delay proxy cannot listen on " + address + ": " + e.getMessage(), e);
        }
        Background.run("delay-proxy", this::accept);
    }

    /** Sets the one-way delay of the bytes that arrive from now on. They never overtake earlier ones. */
    void setDelay(Duration delay) {
        delayNanos = delay.toNanos();
    }

    @Override
    public void close() {
        closeQuietly(listener);
        sockets.forEach(this::drop);
    }

    private void accept() {
        try {
            while (true) {
                connect(listener.accept());
            }
        } catch (IOException closed) {
            close();
        }
    }

    private void connect(Socket caller) {
        Socket callee = new Socket();
        sockets.add(caller);
        sockets.add(callee);
        try {
            callee.connect(target, CONNECT_TIMEOUT_MILLIS);
            caller.setTcpNoDelay(true);
            callee.setTcpNoDelay(true);
            forward(caller, callee);
            forward(callee, caller);
        } catch (IOException targetIsDown) {
            drop(caller);
            drop(callee);
        }
    }

    private void forward(Socket from, Socket to) {
        BlockingQueue<Chunk> queue = new ArrayBlockingQueue<>(MAX_QUEUED_CHUNKS);
        Background.run("delay-proxy", () -> receive(from, queue));
        Background.run("delay-proxy", () -> {
            deliver(queue, to);
            drop(from);
            drop(to);
        });
    }

    private void receive(Socket from, BlockingQueue<Chunk> queue) throws InterruptedException {
        byte[] buffer = new byte[CHUNK_BYTES];
        int length;
        do {
            try {
                length = Math.max(0, from.getInputStream().read(buffer));
            } catch (IOException reset) {
                length = 0;
            }
            queue.put(new Chunk(Arrays.copyOf(buffer, length), System.nanoTime() + delayNanos));
        } while (length > 0);
    }

    /** Returns at the end of the stream. It keeps emptying the queue after an error, so that the receiver can end. */
    private void deliver(BlockingQueue<Chunk> queue, Socket to) throws InterruptedException {
        Chunk chunk;
        do {
            chunk = queue.take();
            while (chunk.dueNanos() - System.nanoTime() > 0) {
                LockSupport.parkNanos(chunk.dueNanos() - System.nanoTime());
            }
            try {
                to.getOutputStream().write(chunk.bytes());
            } catch (IOException reset) {
                drop(to);
            }
        } while (chunk.bytes().length > 0);
    }

    private void drop(Socket socket) {
        sockets.remove(socket);
        closeQuietly(socket);
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException ignored) {
            // The socket is unusable either way.
        }
    }
}
