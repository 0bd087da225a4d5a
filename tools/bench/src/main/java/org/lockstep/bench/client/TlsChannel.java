package org.lockstep.bench.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.GeneralSecurityException;
import java.util.Queue;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * The client's side of TLS over a socket, blocking or not. The certificate is not looked at: a load generator has no secrets.
 * What the socket does not take at once is kept; {@link #hasUnsent} tells. Used by one thread, and ends with its socket.
 */
public final class TlsChannel implements AutoCloseable {
    private static final int READ_BYTES = 64 << 10;
    private static final SslContext CONTEXT = context();

    private final SocketChannel socket;
    private final EmbeddedChannel tls = new EmbeddedChannel(CONTEXT.newHandler(UnpooledByteBufAllocator.DEFAULT));
    private ByteBuf sealed = Unpooled.EMPTY_BUFFER;
    private ByteBuf opened = Unpooled.EMPTY_BUFFER;

    /** @param socket connected; the handshake begins with the first {@link #write} and goes on with each {@link #read} */
    public TlsChannel(SocketChannel socket) {
        this.socket = socket;
    }

    private static SslContext context() {
        try {
            return SslContextBuilder.forClient().sslProvider(OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK)
                    .trustManager(InsecureTrustManagerFactory.INSTANCE).endpointIdentificationAlgorithm(null).build();
        } catch (IOException e) {
            throw new IllegalStateException("cannot initialize TLS: " + e.getMessage(), e);
        }
    }

    /** Unconnected blocking sockets that speak TLS likewise. */
    static Socket blockingSocket() throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
            return context.getSocketFactory().createSocket();
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot initialize TLS: " + e.getMessage(), e);
        }
    }

    /** As a socket's; what is ready and finds no room in {@code target} is there for the next call: see {@link #hasUnread}. */
    public int read(ByteBuffer target) throws IOException {
        if (!opened.isReadable()) {
            ByteBuf in = tls.alloc().directBuffer(READ_BYTES);
            int count = -1;
            try {
                count = in.writeBytes(socket, READ_BYTES);
            } finally {
                if (count <= 0) {
                    in.release();
                }
            }
            if (count <= 0) {
                return count;
            }
            open(in);
            opened.release();
            opened = gather(tls.inboundMessages());
            flush(); // a handshake's next step
        }
        int count = Math.min(opened.readableBytes(), target.remaining());
        int limit = target.limit();
        opened.readBytes(target.limit(target.position() + count));
        target.limit(limit);
        return count;
    }

    private void open(ByteBuf in) throws IOException {
        try {
            tls.writeInbound(in);
        } catch (DecoderException e) {
            throw new IOException("TLS handshake failed: " + e.getCause(), e);
        }
    }

    /** Takes everything, or nothing while something older is {@linkplain #hasUnsent unsent}. */
    public void write(ByteBuffer source) throws IOException {
        if (!flush() || !source.hasRemaining()) {
            return;
        }
        tls.writeOutbound(Unpooled.copiedBuffer(source));
        source.position(source.limit());
        flush();
    }

    /** Sends what it can; true when nothing is left. */
    private boolean flush() throws IOException {
        while (true) {
            if (!sealed.isReadable()) {
                sealed.release();
                sealed = gather(tls.outboundMessages());
                if (!sealed.isReadable()) {
                    return true;
                }
            }
            if (sealed.readBytes(socket, sealed.readableBytes()) == 0) {
                return false;
            }
        }
    }

    boolean hasUnsent() {
        return sealed.isReadable();
    }

    boolean hasUnread() {
        return opened.isReadable();
    }

    private static ByteBuf gather(Queue<Object> messages) {
        if (messages.size() == 1) {
            return (ByteBuf) messages.poll();
        }
        ByteBuf all = Unpooled.buffer();
        for (ByteBuf part = (ByteBuf) messages.poll(); part != null; part = (ByteBuf) messages.poll()) {
            all.writeBytes(part);
            part.release();
        }
        return all;
    }

    /** Frees what TLS took, without a farewell, and closes the socket. */
    @Override
    public void close() throws IOException {
        sealed.release();
        opened.release();
        sealed = Unpooled.EMPTY_BUFFER;
        opened = Unpooled.EMPTY_BUFFER;
        try (socket) {
            tls.finishAndReleaseAll();
        } catch (SSLException ofTheHandshake) {
            // Netty tells once more of one that failed or timed out; everything is freed all the same
        }
    }
}
