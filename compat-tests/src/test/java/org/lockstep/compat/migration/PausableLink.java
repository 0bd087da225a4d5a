package org.lockstep.compat.migration;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** TCP proxies that can hold back all bytes, in both directions, without losing any. */
final class PausableLink implements AutoCloseable {
    private final List<ServerSocket> listeners = new ArrayList<>();
    private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

    /** Adds a proxy. Each of its connections lasts until either end closes it. */
    void forward(InetSocketAddress from, InetSocketAddress to) throws IOException {
        ServerSocket listener = new ServerSocket();
        listeners.add(listener);
        listener.setReuseAddress(true);
        listener.bind(from);
        startDaemon(() -> accept(listener, to));
    }

    void pause() {
        resumed = new CompletableFuture<>();
    }

    void resume() {
        resumed.complete(null);
    }

    private void accept(ServerSocket listener, InetSocketAddress target) {
        while (!listener.isClosed()) {
            try {
                connect(listener.accept(), target);
            } catch (IOException closedOrRefused) {
                // The caller sees a closed connection, and dials again.
            }
        }
    }

    private void connect(Socket caller, InetSocketAddress target) throws IOException {
        try {
            Socket callee = new Socket(target.getAddress(), target.getPort());
            startDaemon(() -> pump(caller, callee));
            startDaemon(() -> pump(callee, caller));
        } catch (IOException refused) {
            caller.close();
            throw refused;
        }
    }

    private void pump(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[16 * 1024];
            int length;
            while ((length = from.getInputStream().read(buffer)) >= 0) {
                resumed.join();
                to.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException closed) {
            // Both sockets are closed now, which also ends the opposite pump.
        }
    }

    private static void startDaemon(Runnable work) {
        Thread thread = new Thread(work, "pausable-link");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        resume();
        for (ServerSocket listener : listeners) {
            listener.close();
        }
    }
}
