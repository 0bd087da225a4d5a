package org.lockstep.server.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.lockstep.wire.door.ClientLog;
import org.lockstep.wire.door.FileReserve;

/**
 * Bounds how many connections there are, and what waits to be read by all of them together. Above that the one is closed that has
 * asked for nothing for longest: who looks now must not be kept out by those that only hold on. Used by one thread, that of the
 * sockets.
 */
@Sharable
final class OpenConnections extends ChannelInboundHandlerAdapter {
    private static final int MAX_IN_FILE_RESERVE = 16;

    private final ClientLog log = ClientLog.of(OpenConnections.class);
    private final int max;
    private final long unreadBytesMax;
    /** What each has still to read, those first that have asked for nothing for longest. */
    private final Map<Channel, Long> unread = new LinkedHashMap<>();
    /** Those that use a reserved file descriptor, in the same order. */
    private final Set<Channel> inFileReserve = new LinkedHashSet<>();
    private long unreadBytes;

    OpenConnections(int max, long unreadBytesMax) {
        this.max = max;
        this.unreadBytesMax = unreadBytesMax;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) throws Exception {
        unread.put(context.channel(), 0L);
        if (FileReserve.contains(context.channel())) {
            inFileReserve.add(context.channel());
        }
        if (inFileReserve.size() > MAX_IN_FILE_RESERVE) {
            close(inFileReserve.iterator().next(), "the server is short of open files; raise ulimit -n");
        }
        if (unread.size() > max) {
            close(unread.keySet().iterator().next(), "more than " + max + " are open, and it has been idle for longest");
        }
        super.channelActive(context);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        forget(context.channel());
        super.channelInactive(context);
    }

    private void forget(Channel channel) {
        inFileReserve.remove(channel);
        Long bytes = unread.remove(channel);
        unreadBytes -= bytes == null ? 0 : bytes;
    }

    /** {@code channel} has asked for something. */
    void asks(Channel channel) {
        Long bytes = unread.remove(channel);
        if (bytes != null) {
            unread.put(channel, bytes);
        }
        if (inFileReserve.remove(channel)) {
            inFileReserve.add(channel);
        }
    }

    /** An answer of {@code bytes} goes to {@code channel}; others that have not read theirs may have to make room for it. */
    void answers(Channel channel, long bytes) {
        if (unread.replace(channel, bytes) == null) {
            return; // it has gone
        }
        unreadBytes += bytes;
        while (unreadBytes > unreadBytesMax) {
            Channel slowest = slowestBut(channel);
            if (slowest == null) {
                return;
            }
            close(slowest, "it has not read its response, and others need that memory");
        }
    }

    private void close(Channel channel, String reason) {
        log.warn("Closing the HTTP connection of {}: {}", channel.remoteAddress(), reason);
        forget(channel);
        channel.close();
    }

    private Channel slowestBut(Channel channel) {
        for (Map.Entry<Channel, Long> one : unread.entrySet()) {
            if (one.getValue() > 0 && one.getKey() != channel) {
                return one.getKey();
            }
        }
        return null;
    }

    /** {@code channel} has taken its answer. */
    void hasRead(Channel channel) {
        Long bytes = unread.replace(channel, 0L);
        unreadBytes -= bytes == null ? 0 : bytes;
    }

    /** {@code channel} gets what takes long, and one at a time: it is not counted any more. */
    void downloads(Channel channel) {
        forget(channel);
    }
}
