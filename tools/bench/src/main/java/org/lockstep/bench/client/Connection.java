package org.lockstep.bench.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;

/** One pipelined connection of the generator: its socket, buffers, and when each request in flight was sent. */
public final class Connection {
    private static final int IN_BYTES_INITIAL = 16 << 10;
    private static final int IN_BYTES_MAX = 128 << 20;

    public final int index;
    public final SocketChannel channel;
    public final ByteBuffer out;
    /** Null without TLS. */
    private final TlsChannel tls;
    private final long[] sentNanos;
    private final int mask;

    public ByteBuffer in = ByteBuffer.allocateDirect(IN_BYTES_INITIAL);
    public SelectionKey key;
    private int lastXidSent;
    private int lastXidAnswered;
    private int lastXidStamped;

    /** Connects and opens a session, blocking; the channel is non-blocking afterwards. */
    public Connection(int index, InetSocketAddress server, boolean overTls, int depth, int requestBytesMax, int timeoutMillis)
            throws IOException {
        this.index = index;
        int slots = Integer.highestOneBit(Math.max(1, depth - 1)) << 1;
        sentNanos = new long[slots];
        mask = slots - 1;
        // Whatever was not yet written belongs to requests in flight, so depth requests always fit.
        out = ByteBuffer.allocateDirect(Math.multiplyExact(depth, requestBytesMax));
        channel = SocketChannel.open();
        try {
            channel.socket().connect(server, timeoutMillis);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            tls = overTls ? new TlsChannel(channel) : null;
            openSession();
            channel.configureBlocking(false);
        } catch (IOException e) {
            channel.close();
            throw new IOException(Handshake.noSession(server, e), e);
        }
    }

    private void openSession() throws IOException {
        write(ByteBuffer.wrap(Handshake.request()));
        while (in.position() < Integer.BYTES || in.position() < Integer.BYTES + in.getInt(0)) {
            if (read() < 0) {
                throw new IOException("the server closed the connection during the handshake");
            }
        }
        if (!Handshake.granted(in, Integer.BYTES)) {
            throw new IOException("refused by the server");
        }
        in.clear();
    }

    /** Reads into {@link #in}; -1 when the server has closed. Go on while {@link #hasUnread}. */
    public int read() throws IOException {
        return tls == null ? channel.read(in) : tls.read(in);
    }

    /** Whether there is more to read that the selector does not know of. */
    public boolean hasUnread() {
        return tls != null && tls.hasUnread();
    }

    /** Whether bytes that {@link #write} took still wait for the socket. */
    public boolean hasUnsent() {
        return tls != null && tls.hasUnsent();
    }

    /** Writes as much as the socket takes; false when it has to be called again, be it with nothing new. */
    public boolean write(ByteBuffer bytes) throws IOException {
        if (tls == null) {
            channel.write(bytes);
            return !bytes.hasRemaining();
        }
        tls.write(bytes);
        return !bytes.hasRemaining() && !hasUnsent();
    }

    /** Writes as much of {@link #out} as the socket takes, and has the selector report when it takes the rest. */
    public void flush() throws IOException {
        if (out.position() == 0 && !hasUnsent()) {
            return;
        }
        int interest = write(out.flip()) ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE;
        out.compact();
        if (key.interestOps() != interest) {
            key.interestOps(interest);
        }
    }

    public void close() throws IOException {
        if (tls == null) {
            channel.close();
        } else {
            tls.close();
        }
    }

    public int inFlight() {
        return lastXidSent - lastXidAnswered;
    }

    /** How many requests it has sent. */
    public int sent() {
        return lastXidSent;
    }

    /** The xid for a new request, which is in flight from now on. */
    public int nextXid() {
        return ++lastXidSent;
    }

    /** Notes when the requests numbered since the last call are sent. */
    public void stamp(long nowNanos) {
        while (lastXidStamped < lastXidSent) {
            sentNanos[++lastXidStamped & mask] = nowNanos;
        }
    }

    /** Takes the answer to the oldest request in flight; returns when that was sent, or -1 when {@code xid} is not its number. */
    public long answered(int xid) {
        if (inFlight() == 0 || xid != lastXidAnswered + 1) {
            return -1;
        }
        lastXidAnswered = xid;
        return sentNanos[xid & mask];
    }

    /** Makes room behind what was read, moving it to the front and growing the buffer when one frame fills it. */
    public void keepFrom(int at) throws IOException {
        int end = in.position();
        if (at == end) {
            in.clear();
        } else if (at > 0) {
            in.limit(end).position(at);
            in.compact();
        } else if (end == in.capacity()) {
            if (end >= IN_BYTES_MAX) {
                throw new IOException("received a frame longer than " + IN_BYTES_MAX + " bytes");
            }
            ByteBuffer larger = ByteBuffer.allocateDirect(2 * end);
            in.flip();
            larger.put(in);
            in = larger;
        }
    }
}
