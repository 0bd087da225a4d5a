package org.lockstep.wire.door;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.Id;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands where a connection comes in until its client has shaken hands; then the {@link ClientConnection} takes its place, which
 * the {@link Reception} has not heard of before. Lives on the I/O loop of the socket; the connection lives on the main event
 * loop, and Netty carries bytes from one to the other.
 */
final class TlsEntrance extends ChannelInboundHandlerAdapter {
    private static final ClientLog LOG = ClientLog.of(TlsEntrance.class);
    private static final Logger DETAILS = LoggerFactory.getLogger(TlsEntrance.class);
    /** How a TLS handshake begins. Neither a four-letter word nor the length of a ZooKeeper handshake does. */
    private static final byte HANDSHAKE_RECORD = 22;
    /** A handshake that takes longer waits for its client, not for this server: it goes on, but keeps nobody else out. */
    private static final int PLACE_MILLIS = 1_000;

    /** What all entrances of a door have in common. */
    record Common(EventLoop main, Supplier<ClientConnection> connections, TlsTerms terms, HandshakeRoom room,
            int timeoutMillis, boolean plainToo, Refusals refusals) {}

    private final Common common;
    private Future<?> deadline;
    private Future<?> placeDeadline;
    private HandshakeRoom.Arrival arrival;
    /** What has come while the client waits for a place, or to be identified. */
    private ByteBuf held;
    private boolean speaksTls;
    private boolean identifying;
    private boolean inputEnded;
    private InetAddress address;
    /** Those that it is identified by; a later handshake may bring others, which do not count. */
    private Certificate[] certificates;

    TlsEntrance(Common common) {
        this.common = common;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        // A four-letter word is answered on another thread, by when its sender may have closed its half of the socket.
        ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        address = ((InetSocketAddress) ctx.channel().remoteAddress()).getAddress();
        deadline = ctx.executor().schedule(() -> {
            LOG.info(common.refusals.add(Refusal.SILENT), "Closing {}: the TLS handshake timed out", ctx.channel().remoteAddress());
            ctx.close();
        }, common.timeoutMillis, TimeUnit.MILLISECONDS);
        int most = common.terms.arrivalsOfAddressMax();
        arrival = common.room.arrive(address, most, () -> ctx.executor().execute(() -> shakeHands(ctx)));
        if (arrival == null) {
            LOG.warn(common.refusals.add(Refusal.CONNECTION_LIMIT),
                    "Refusing {}: maxClientCnxns={} connections from that address have not completed the TLS handshake yet",
                    ctx.channel().remoteAddress(), most);
            ctx.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (held != null) {
            ctx.channel().config().setAutoRead(false);
            held.writeBytes(bytes);
            bytes.release();
        } else if (speaksTls || arrival == null || !bytes.isReadable()) {
            bytes.release(); // there is a reader for all that comes after the handshake, unless the socket closes
        } else if (bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD) {
            held = bytes;
            ctx.channel().config().setAutoRead(false);
            speaksTls = true;
            common.room.askForPlace(arrival);
        } else if (common.plainToo) {
            held = bytes;
            letIn(ctx, List.of());
        } else {
            bytes.release();
            LOG.warn(common.refusals.add(Refusal.TLS),
                    "Closing {}: it does not speak TLS, which this port requires", ctx.channel().remoteAddress());
            ctx.close();
        }
    }

    /** There is room now, perhaps later than this client was ready to wait. */
    private void shakeHands(ChannelHandlerContext ctx) {
        if (!ctx.channel().isActive() || held == null) {
            return;
        }
        placeDeadline = ctx.executor().schedule(() -> common.room.givePlaceBack(arrival), PLACE_MILLIS, TimeUnit.MILLISECONDS);
        SslHandler handler = common.terms.newHandler(ctx.alloc(), address);
        handler.setHandshakeTimeoutMillis(common.timeoutMillis);
        FirstRecordGate gate = new FirstRecordGate();
        for (ChannelHandler each : List.of(gate, handler, gate.observer())) {
            ctx.pipeline().addBefore(ctx.name(), null, each);
        }
        ByteBuf bytes = held;
        held = null;
        ctx.channel().config().setAutoRead(true);
        ctx.pipeline().fireChannelRead(bytes);
        ctx.pipeline().fireChannelReadComplete();
    }

    private void leaveRoom() {
        deadline.cancel(false);
        if (placeDeadline != null) {
            placeDeadline.cancel(false);
        }
        if (arrival != null) {
            common.room.leave(arrival);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            if (!identifying) {
                ctx.pipeline().firstContext().close(); // past the TLS handler, which then reports that the client has gone
            }
        }
        if (!(event instanceof SslHandshakeCompletionEvent shaken)) {
            return;
        }
        if (!shaken.isSuccess()) {
            refuse(ctx, shaken.cause());
            return;
        }
        if (held != null) {
            return; // it shakes hands once more while it is being identified
        }
        held = Unpooled.buffer(0);
        identifying = true;
        SSLSession session = ctx.pipeline().get(SslHandler.class).engine().getSession();
        certificates = certificatesOf(session);
        common.terms.identify(session, address).whenComplete((identities, failure) -> {
            Runnable next = failure == null ? () -> letIn(ctx, identities) : () -> refuse(ctx, failure);
            if (ctx.executor().inEventLoop()) {
                next.run();
            } else {
                ctx.executor().execute(next);
            }
        });
    }

    private static Certificate[] certificatesOf(SSLSession session) {
        try {
            return session.getPeerCertificates();
        } catch (SSLPeerUnverifiedException none) {
            return null;
        }
    }

    private void refuse(ChannelHandlerContext ctx, Throwable why) {
        LOG.warn(common.refusals.add(Refusal.TLS),
                "Closing {}: TLS handshake failed: {}", ctx.channel().remoteAddress(), common.terms.onFailure(address, why));
        ctx.close();
    }

    /** The connection hears of its beginning on the main event loop, before it gets any byte. */
    private void letIn(ChannelHandlerContext ctx, List<Id> identities) {
        leaveRoom();
        if (!ctx.channel().isActive()) {
            return; // nobody would hear of its end
        }
        ClientConnection connection = common.connections.get();
        connection.prove(identities, certificates);
        ctx.channel().config().setAutoRead(true); // from here on the connection decides that
        connection.joinFromIoThread(ctx.pipeline(), common.main);
        ctx.fireChannelActive();
        if (held.isReadable()) {
            ctx.fireChannelRead(held);
            ctx.fireChannelReadComplete();
        } else {
            held.release();
        }
        held = null;
        if (inputEnded) {
            ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
        ctx.pipeline().remove(this);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        leaveRoom();
        if (held != null) {
            held.release();
            held = null;
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof Error) {
            StrictEventLoop.report(cause);
        }
        DETAILS.debug("Connection from {} failed during the TLS handshake: {}",
                ctx.channel().remoteAddress(), ClientText.shown(cause.toString()));
        ctx.close();
    }
}
