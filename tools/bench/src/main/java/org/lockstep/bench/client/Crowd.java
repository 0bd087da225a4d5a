package org.lockstep.bench.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/** Many clients that connect over TLS in the same moment, each with a full handshake. Who is turned away tries again at once. */
public final class Crowd implements AutoCloseable {
    private static final int SELECT_MILLIS = 100;
    private static final int ANSWER_BYTES_MAX = 256;
    private static final long ARRIVAL_NANOS_MAX = 180_000_000_000L;
    private static final long FAREWELL_NANOS_MAX = 20_000_000_000L;
    private static final double NANOS_PER_SECOND = 1e9;
    private static final Template CLOSE = Template.closeSession();

    private final List<Guest> guests = new ArrayList<>();
    private final Selector selector = Selector.open();
    private int waiting;
    private int repeated;
    private boolean leaving;

    /** @param servers ports that take TLS; guest i goes to server i modulo their number */
    public Crowd(List<InetSocketAddress> servers, int size) throws IOException {
        for (int i = 0; i < size; i++) {
            guests.add(new Guest(servers.get(i % servers.size())));
        }
    }

    private static final class Guest {
        final InetSocketAddress server;
        final ByteBuffer in = ByteBuffer.allocate(ANSWER_BYTES_MAX);
        SocketChannel socket;
        TlsChannel tls;

        Guest(InetSocketAddress server) {
            this.server = server;
        }
    }

    /** Returns when all have their sessions, with the seconds that it took. */
    public double arrive() throws IOException {
        long begin = System.nanoTime();
        waiting = guests.size();
        for (Guest guest : guests) {
            connect(guest);
        }
        select(begin + ARRIVAL_NANOS_MAX);
        if (waiting > 0) {
            throw new IOException(waiting + " of " + guests.size() + " clients have no session after "
                    + ARRIVAL_NANOS_MAX / (long) NANOS_PER_SECOND + " s");
        }
        return (System.nanoTime() - begin) / NANOS_PER_SECOND;
    }

    /** How often one of them had to connect again. */
    public int repeated() {
        return repeated;
    }

    private void select(long deadlineNanos) throws IOException {
        while (waiting > 0 && System.nanoTime() < deadlineNanos) {
            selector.select(this::onReady, SELECT_MILLIS);
        }
    }

    private void connect(Guest guest) throws IOException {
        guest.in.clear();
        guest.tls = null;
        guest.socket = SocketChannel.open();
        guest.socket.configureBlocking(false);
        guest.socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        guest.socket.register(selector, SelectionKey.OP_CONNECT, guest);
        guest.socket.connect(guest.server);
    }

    private void onReady(SelectionKey key) {
        Guest guest = (Guest) key.attachment();
        try {
            if (key.isConnectable()) {
                guest.socket.finishConnect();
                guest.tls = new TlsChannel(guest.socket);
                guest.tls.write(ByteBuffer.wrap(Handshake.request()));
            } else if (read(guest)) {
                waiting--;
                guest.in.clear();
            }
            key.interestOps(guest.tls.flush() ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE);
        } catch (IOException e) {
            if (leaving) {
                key.cancel(); // closed by the server, which was asked to
                waiting--;
            } else {
                again(guest);
            }
        }
    }

    /** True when an answer is complete: to the handshake, or to the end of the session. */
    private static boolean read(Guest guest) throws IOException {
        int count = guest.tls.read(guest.in);
        if (count < 0) {
            throw new IOException("closed by the server");
        }
        ByteBuffer in = guest.in;
        return count > 0 && in.position() >= Integer.BYTES && in.position() >= Integer.BYTES + in.getInt(0);
    }

    private void again(Guest guest) {
        try {
            close(guest);
            repeated++;
            connect(guest);
        } catch (IOException e) {
            throw new IllegalStateException("cannot open a socket: " + e.getMessage(), e);
        }
    }

    private static void close(Guest guest) throws IOException {
        if (guest.tls != null) {
            guest.tls.close();
        } else if (guest.socket != null) {
            guest.socket.close();
        }
    }

    /** Ends all sessions, so that none is left to expire in the next round. */
    @Override
    public void close() throws IOException {
        if (waiting == 0) {
            leaving = true;
            for (Guest guest : guests) {
                if (guest.tls != null) {
                    ByteBuffer frame = ByteBuffer.allocate(CLOSE.length());
                    CLOSE.append(frame, 1);
                    guest.tls.write(frame.flip());
                    waiting++;
                }
            }
            select(System.nanoTime() + FAREWELL_NANOS_MAX);
        }
        for (Guest guest : guests) {
            close(guest);
        }
        selector.close();
    }
}
