package org.lockstep.ensemble.tcp;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A port on loopback that hands everything on to another one, through a {@link Fault}. */
public final class FaultyRelay implements AutoCloseable {
    private static final int READ_BYTES = 16 << 10;

    /** Is called on a thread of its own for each direction of each connection, and may sleep. */
    public interface Fault {
        /**
         * Returns what to hand on instead of {@code bytes}, or throws to close the connection.
         *
         * @param offset how many bytes came before them in this direction
         */
        byte[] apply(byte[] bytes, long offset) throws IOException;
    }

    private final ServerSocket listener;
    private final int target;
    private final Fault fault;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    public FaultyRelay(int target, Fault fault) {
        this.target = target;
        this.fault = fault;
        try {
            listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofPlatform().daemon().start(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                connect(listener.accept());
            } catch (IOException closedOrRefused) {
                // The caller dials again.
            }
        }
    }

    private void connect(Socket caller) throws IOException {
        try {
            Socket called = new Socket(InetAddress.getLoopbackAddress(), target);
            Thread.ofPlatform().daemon().start(() -> pump(caller, called));
            Thread.ofPlatform().daemon().start(() -> pump(called, caller));
        } catch (IOException e) {
            caller.close();
            throw e;
        }
    }

    private void pump(Socket from, Socket to) {
        sockets.add(from);
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[READ_BYTES];
            long offset = 0;
            for (int count; (count = from.getInputStream().read(buffer)) > 0; offset += count) {
                to.getOutputStream().write(fault.apply(Arrays.copyOf(buffer, count), offset));
            }
        } catch (IOException ended) {
            // Both ends are closed, and notice that.
        }
        sockets.remove(from);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
