package org.lockstep.bench.load;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.lockstep.bench.client.Handshake;
import org.lockstep.bench.client.Template;
import org.lockstep.bench.client.TlsChannel;

/**
 * Opens sessions one after the other in a fixed number of places: connect, handshake, closeSession, disconnect, again.
 *
 * <p>The latency is from the start of the connect to the answer to the handshake. The session is closed by request, so none is
 * left to expire; the socket is then reset rather than closed, because thousands of closes a second would use up the ports.
 *
 * <p>With {@link #arrive}, each place instead keeps its first session until {@link #close}.
 */
public final class ConnectLoop implements Closeable {
    private static final int SELECT_MILLIS = 100;
    private static final long STALL_NANOS = 20_000_000_000L;
    private static final int ARRIVAL_SECONDS_MAX = 180;
    private static final byte[] HANDSHAKE = Handshake.request();
    private static final Template CLOSE = Template.closeSession();
    /** Code counted for a place whose server refused or dropped the connection before the handshake was answered. */
    private static final int CONNECTION_LOSS = -4;

    private final BenchOptions options;
    private final Meter meter;
    private final Selector selector = Selector.open();
    private final List<Place> places = new ArrayList<>();
    private long lastProgressNanos;
    private long sessionsLeft;
    private int placesInUse;
    private int sessionsOpen;
    private int failedAttempts;
    private boolean keepsSessions;

    public ConnectLoop(BenchOptions options, Meter meter) throws IOException {
        this.options = options;
        this.meter = meter;
        sessionsLeft = options.count() == 0 ? Long.MAX_VALUE : options.count();
        for (int i = 0; i < options.connections(); i++) {
            places.add(new Place(options.servers().get(i % options.servers().size())));
        }
    }

    /** Runs warm-up and measurement. */
    BenchResult run() throws IOException {
        try (this) {
            lastProgressNanos = System.nanoTime();
            meter.start(lastProgressNanos);
            places.forEach(this::open);
            long now = System.nanoTime();
            while (meter.tick(now) && placesInUse > 0) {
                selector.select(this::onReady, SELECT_MILLIS);
                now = System.nanoTime();
                if (now - lastProgressNanos > STALL_NANOS) {
                    throw new IOException("no answer for " + STALL_NANOS / 1_000_000_000L + " s");
                }
            }
            return meter.result(now, 1);
        }
    }

    /** All places connect in the same moment, and one that is turned away tries again at once. Returns the seconds until all are in. */
    public double arrive() throws IOException {
        keepsSessions = true;
        long begin = System.nanoTime();
        places.forEach(this::open);
        if (placesInUse < places.size()) {
            throw new IOException("cannot open " + places.size() + " sockets; raise the limit of open files (ulimit -n)");
        }
        selectWhile(() -> sessionsOpen < places.size(), TimeUnit.SECONDS.toNanos(ARRIVAL_SECONDS_MAX));
        if (sessionsOpen < places.size()) {
            throw new IOException(places.size() - sessionsOpen + " of " + places.size() + " clients have no session after "
                    + ARRIVAL_SECONDS_MAX + " s");
        }
        return (System.nanoTime() - begin) / 1e9;
    }

    /** How often a place had to connect again. */
    public int repeated() {
        return failedAttempts;
    }

    /** Ends all sessions, so that none is left to expire in the next round. */
    @Override
    public void close() throws IOException {
        sessionsLeft = 0;
        try (selector) {
            for (Place place : places) {
                if (keepsSessions && place.isOpen) {
                    place.closeSession();
                }
            }
            long stalledNanos = keepsSessions ? 0 : System.nanoTime() - lastProgressNanos;
            keepsSessions = false;
            selectWhile(() -> placesInUse > 0, STALL_NANOS - stalledNanos);
        } finally {
            places.stream().filter(place -> place.channel != null).forEach(place -> finish(place, 0));
        }
    }

    private void selectWhile(BooleanSupplier waits, long limitNanos) throws IOException {
        long deadline = System.nanoTime() + limitNanos;
        while (waits.getAsBoolean() && System.nanoTime() < deadline) {
            selector.select(this::onReady, SELECT_MILLIS);
        }
    }

    private void open(Place place) {
        if (sessionsLeft == 0) {
            return;
        }
        sessionsLeft--;
        placesInUse++;
        place.restart();
        try {
            place.channel = SocketChannel.open();
            place.channel.configureBlocking(false);
            place.channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            place.channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            boolean connected = place.channel.connect(place.server);
            SelectionKey key = place.channel.register(selector, SelectionKey.OP_CONNECT, place);
            if (connected) {
                greet(key, place);
            }
        } catch (IOException e) {
            finish(place, CONNECTION_LOSS);
        }
    }

    private void onReady(SelectionKey key) {
        Place place = (Place) key.attachment();
        try {
            if (key.isConnectable()) {
                place.channel.finishConnect();
                greet(key, place);
            } else if ((place.tls == null ? place.channel.read(place.in) : place.tls.read(place.in)) < 0) {
                throw new IOException("closed by the server");
            } else if (!place.isFrameComplete()) {
                return;
            } else if (place.isOpen) {
                finish(place, 0);
            } else {
                granted(place);
            }
        } catch (IOException e) {
            // A server that closes after closeSession was sent, before its answer arrives, has done what was asked.
            finish(place, place.isOpen ? 0 : CONNECTION_LOSS);
        }
        if (place.channel == null) {
            open(place);
        }
    }

    private void greet(SelectionKey key, Place place) throws IOException {
        place.tls = options.tls() ? new TlsChannel(place.channel) : null;
        // A new socket's send buffer is empty: these few bytes are always taken at once.
        place.write(ByteBuffer.wrap(HANDSHAKE));
        key.interestOps(SelectionKey.OP_READ);
    }

    private void granted(Place place) throws IOException {
        if (!Handshake.granted(place.in, Integer.BYTES)) {
            throw new IOException("session refused");
        }
        long now = System.nanoTime();
        lastProgressNanos = now;
        meter.reply(now - place.startNanos, 0);
        place.isOpen = true;
        place.in.clear();
        sessionsOpen++;
        if (!keepsSessions) {
            place.closeSession();
        }
    }

    /** Gives the place's socket up; {@code error} is counted when the handshake was not answered. */
    private void finish(Place place, int error) {
        if (error != 0) {
            failedAttempts++;
            meter.reply(System.nanoTime() - place.startNanos, error);
        }
        try {
            if (place.tls != null) {
                place.tls.close();
            } else if (place.channel != null) {
                place.channel.close();
            }
        } catch (IOException e) {
            // The socket is reset on purpose; nothing can be lost with it.
        }
        sessionsOpen -= place.isOpen ? 1 : 0;
        place.isOpen = false;
        place.channel = null;
        place.tls = null;
        placesInUse--;
    }

    /** One of the places in which sessions follow one another. */
    private static final class Place {
        final InetSocketAddress server;
        final ByteBuffer in = ByteBuffer.allocateDirect(256);
        SocketChannel channel;
        TlsChannel tls;
        long startNanos;
        boolean isOpen;

        Place(InetSocketAddress server) {
            this.server = server;
        }

        void restart() {
            in.clear();
            startNanos = System.nanoTime();
        }

        void write(ByteBuffer bytes) throws IOException {
            if (tls == null) {
                channel.write(bytes);
            } else {
                tls.write(bytes);
            }
        }

        void closeSession() throws IOException {
            ByteBuffer close = ByteBuffer.allocate(CLOSE.length());
            CLOSE.append(close, 1);
            write(close.flip());
        }

        boolean isFrameComplete() {
            return in.position() >= Integer.BYTES && in.position() >= Integer.BYTES + in.getInt(0);
        }
    }
}
