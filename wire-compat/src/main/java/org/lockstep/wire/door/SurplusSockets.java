package org.lockstep.wire.door;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps clients out of the {@link FileReserve}. A few of the newest sockets may stay in it, so that four-letter words
 * are still answered, but they get no session. This is the first handler of every client listener, so it sees each
 * socket before the next is accepted. Thread-safe.
 */
@NullMarked
@Sharable
final class SurplusSockets extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(SurplusSockets.class);
    private static final AttributeKey<SurplusSockets> OWNER = AttributeKey.valueOf(SurplusSockets.class, "owner");
    private static final int MAX_KEPT = 32;
    /** Includes sockets that their I/O thread has yet to close. */
    private static final int MAX_OPEN = 48;

    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Refusals refusals;
    /** Oldest first. */
    private final Queue<Channel> kept = new ArrayDeque<>();

    private int open;
    private long nextLogNanos = System.nanoTime();

    SurplusSockets(Refusals refusals) {
        this.refusals = refusals;
    }

    /** Whether a session on this socket must be refused. If so, this counts the refusal, and the caller closes it. */
    static boolean refusesSession(Channel socket) {
        if (!socket.hasAttr(OWNER)) {
            return false;
        }
        socket.attr(OWNER).get().refuseIfKept(socket);
        return true;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel socket = (Channel) accepted;
        if (!FileReserve.contains(socket)) {
            context.fireChannelRead(socket);
        } else if (tryCount()) {
            socket.attr(OWNER).set(this);
            socket.closeFuture().addListener(closed -> forget(socket));
            context.fireChannelRead(socket);
            // Only now does it have an event loop, which another listener's thread needs to close it.
            Channel oldest = keep(socket);
            if (oldest != null) {
                oldest.close();
            }
        } else {
            socket.unsafe().closeForcibly();
        }
    }

    private synchronized boolean tryCount() {
        if (open == MAX_OPEN) {
            report();
            return false;
        }
        open++;
        return true;
    }

    /** Returns the socket that must make way for this one, if any. */
    private synchronized @Nullable Channel keep(Channel socket) {
        if (socket.isOpen()) {
            kept.add(socket);
        }
        if (kept.size() <= MAX_KEPT) {
            return null;
        }
        report();
        return kept.remove();
    }

    private synchronized void refuseIfKept(Channel socket) {
        if (kept.remove(socket)) {
            report();
        }
    }

    private synchronized void forget(Channel socket) {
        kept.remove(socket);
        open--;
    }

    private void report() {
        Refusal kind = refusals.add(Refusal.OPEN_FILES);
        long now = System.nanoTime();
        if (now - nextLogNanos >= 0) {
            nextLogNanos = now + LOG_INTERVAL_NANOS;
            LOG.warn(
                    "Refusing new clients ({} so far): this process may open {} files, and the last {} are reserved for"
                            + " storage and peers. Raise the limit (ulimit -n, or LimitNOFILE under systemd), or set"
                            + " maxClientCnxns if one host opens too many connections [{}]",
                    refusals.count(kind),
                    FileReserve.limit(),
                    FileReserve.size(FileReserve.limit()),
                    kind.figure());
        }
    }
}
