package org.lockstep.rdma.selftest;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The TCP connection that keeps the two hosts in step, and shows each of them the other's results and errors. */
@NullMarked
final class Control implements AutoCloseable {
    private static final byte[] GREETING = "lockstep rdma-test 1\n".getBytes(StandardCharsets.US_ASCII);
    private static final int GREETING_MILLIS = 10_000;
    private static final int STEP_MILLIS = 180_000;

    /** One host's part of a step. */
    interface Step {
        String run() throws IOException, InterruptedException;
    }

    /** A part without a result. */
    interface Check {
        void run() throws IOException;
    }

    private final Socket socket;
    private final boolean listens;
    private final DataInputStream in;
    private final DataOutputStream out;

    private Control(Socket socket, boolean listens) throws IOException {
        this.socket = socket;
        this.listens = listens;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(GREETING_MILLIS);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        // The listener speaks first, so nothing is ever sent to a server's port that was given by mistake.
        if (listens) {
            socket.getOutputStream().write(GREETING);
        }
        if (!Arrays.equals(GREETING, in.readNBytes(GREETING.length))) {
            throw new IOException("the other end is not this release's rdma-test");
        }
        if (!listens) {
            socket.getOutputStream().write(GREETING);
        }
        socket.setSoTimeout(STEP_MILLIS);
    }

    /** Waits for one client, and then frees the port for the transport. A port scan does not end the wait. */
    static Control accept(InetSocketAddress address, Consumer<String> progress) throws IOException {
        try (ServerSocket server = new ServerSocket()) {
            server.setReuseAddress(true);
            server.bind(address);
            progress.accept("Waiting at " + text(address) + " for the client.");
            while (true) {
                Socket socket = server.accept();
                try {
                    return new Control(socket, true);
                } catch (IOException e) {
                    socket.close();
                    progress.accept("Ignored a connection from "
                            + socket.getInetAddress().getHostAddress() + ": " + e.getMessage());
                }
            }
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen at the address " + text(address) + " (" + e.getMessage()
                            + "): HOST must be this host, and --port a free port",
                    e);
        }
    }

    static Control connect(InetSocketAddress address) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(address, GREETING_MILLIS);
            return new Control(socket, false);
        } catch (IOException e) {
            socket.close();
            throw new IOException(
                    "no test is listening at the address " + text(address) + " (" + e.getMessage()
                            + "): start it there with --listen, and open that TCP port in the firewall",
                    e);
        }
    }

    /** Shows the IP address, because a host's own name often resolves to 127.0.1.1. */
    private static String text(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }

    boolean listens() {
        return listens;
    }

    InetAddress localIp() {
        return socket.getLocalAddress();
    }

    /**
     * Runs this host's part of a step, and waits for the other's.
     *
     * @return both results, the listener's first
     * @throws IOException on both hosts if either has failed, with a line for each failure
     */
    List<String> onBoth(Step step) throws IOException, InterruptedException {
        String result = "";
        String failure = "";
        try {
            result = step.run();
        } catch (IOException e) {
            failure = "on the " + (listens ? "listener" : "client") + ": "
                    + Objects.toString(e.getMessage(), e.toString());
        }
        List<String> results = exchange(result);
        String failures = String.join("\n", exchange(failure)).strip();
        if (!failures.isEmpty()) {
            throw new IOException(failures);
        }
        return results;
    }

    void checkOnBoth(Check check) throws IOException, InterruptedException {
        onBoth(() -> {
            check.run();
            return "";
        });
    }

    private List<String> exchange(String mine) throws IOException {
        try {
            out.writeUTF(mine);
            out.flush();
            String theirs = in.readUTF().replaceAll("[\\p{Cc}\\p{Cf}&&[^\n]]", "?");
            return listens ? List.of(mine, theirs) : List.of(theirs, mine);
        } catch (IOException e) {
            throw new IOException("the other host has stopped responding (" + e + ")", e);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
