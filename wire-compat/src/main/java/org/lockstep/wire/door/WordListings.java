package org.lockstep.wire.door;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends {@linkplain WordAnswer.Listing listings}, one part per iteration of the main event loop, and then closes their
 * connections. Only one listing is sent at a time, so memory use does not grow with the number of clients that ask.
 */
@NullMarked
final class WordListings {
    private static final int PART_CHARS = 64 * 1024;
    /** A client whose socket takes no part for this long is disconnected, so that the next one gets its turn. */
    private static final int STALL_SECONDS = 10;

    private final Map<ClientConnection, Transfer> waiting = new LinkedHashMap<>();
    private @Nullable Transfer current;

    void add(ClientConnection connection, ChannelHandlerContext context, WordAnswer.Listing listing) {
        waiting.put(connection, new Transfer(connection, context, listing));
        if (current == null) {
            startNext();
        }
    }

    void closed(ClientConnection connection) {
        waiting.remove(connection);
        if (current != null && current.connection == connection) {
            startNext();
        }
    }

    private void startNext() {
        current = null;
        Iterator<Transfer> queue = waiting.values().iterator();
        if (queue.hasNext()) {
            current = queue.next();
            queue.remove();
            current.sendLater();
        }
    }

    private final class Transfer {
        private final ClientConnection connection;
        private final ChannelHandlerContext context;
        private final WordAnswer.Listing listing;
        private @Nullable Iterator<String> lines;

        Transfer(ClientConnection connection, ChannelHandlerContext context, WordAnswer.Listing listing) {
            this.connection = connection;
            this.context = context;
            this.listing = listing;
        }

        /**
         * Unlike a task that is submitted with {@code execute}, a scheduled one lets the loop poll its sockets first.
         */
        void sendLater() {
            context.executor().schedule(this::sendPart, 0, TimeUnit.MILLISECONDS);
        }

        private void sendPart() {
            if (current != this) {
                return;
            }
            try {
                if (lines == null) {
                    lines = listing.lines().get();
                }
                StringBuilder part = new StringBuilder();
                while (part.length() < PART_CHARS && lines.hasNext()) {
                    part.append(lines.next());
                }
                send(part, lines.hasNext());
            } catch (RuntimeException e) {
                connection.closeAfterError(e); // in a task of the loop, it would end the process
            }
        }

        private void send(CharSequence part, boolean hasMore) {
            ChannelFuture sent =
                    context.writeAndFlush(Unpooled.wrappedBuffer(part.toString().getBytes(StandardCharsets.UTF_8)));
            Future<?> stall = context.executor().schedule(connection::close, STALL_SECONDS, TimeUnit.SECONDS);
            sent.addListener(result -> {
                stall.cancel(false);
                if (result.isSuccess() && hasMore) {
                    sendLater();
                } else {
                    connection.close();
                }
            });
        }
    }
}
