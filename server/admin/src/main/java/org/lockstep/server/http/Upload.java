package org.lockstep.server.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The body of a request that may be larger than memory. It is taken off the socket as fast as somebody reads this stream, and not
 * at all before that; who is refused has sent nothing, or goes on in vain.
 */
final class Upload extends InputStream {
    static final AttributeKey<Upload> KEY = AttributeKey.valueOf(Upload.class, "body");
    private static final byte[] END = {};
    private static final int SILENCE_SECONDS = 30;

    private final Channel channel;
    private final long announcedBytes;
    private final BlockingQueue<byte[]> parts = new LinkedBlockingQueue<>();
    private byte[] part = new byte[1];
    private int position = 1;
    private volatile boolean mustBeInvited;
    private volatile boolean isWhole;
    /** On the thread of the socket. */
    private boolean isUnwanted;

    private Upload(Channel channel, boolean mustBeInvited, long announcedBytes) {
        this.announcedBytes = announcedBytes;
        this.channel = channel;
        this.mustBeInvited = mustBeInvited;
    }

    /** Stands before whatever collects whole requests, and lets it have those without such a body. */
    static final class Handler extends ChannelInboundHandlerAdapter {
        private final Predicate<String> isFor;
        private Upload upload;

        /** @param isFor whether a POST to this URI has such a body */
        Handler(Predicate<String> isFor) {
            this.isFor = isFor;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpRequest request && request.method().equals(HttpMethod.POST) && isFor.test(request.uri())
                    && !request.decoderResult().isFailure()) {
                upload = new Upload(context.channel(), HttpUtil.is100ContinueExpected(request), HttpUtil.getContentLength(request, 0L));
                context.channel().attr(KEY).set(upload);
                DefaultFullHttpRequest head = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, request.method(), request.uri(),
                        Unpooled.EMPTY_BUFFER, request.headers().copy(), LastHttpContent.EMPTY_LAST_CONTENT.trailingHeaders());
                HttpUtil.set100ContinueExpected(head, false);
                HttpUtil.setKeepAlive(head, false); // what follows belongs to this one
                context.fireChannelRead(head);
            } else if (upload != null && message instanceof HttpContent content) {
                upload.take(content);
                ReferenceCountUtil.release(message);
            } else {
                context.fireChannelRead(message);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) throws Exception {
            if (upload != null) {
                upload.parts.add(END);
            }
            super.channelInactive(context);
        }
    }

    /** The Content-Length, or 0 for a chunked upload. */
    long announcedBytes() {
        return announcedBytes;
    }

    private void take(HttpContent content) {
        byte[] bytes = isUnwanted ? END : ByteBufUtil.getBytes(content.content());
        if (bytes.length > 0) {
            parts.add(bytes);
        }
        if (content instanceof LastHttpContent) {
            isWhole = !content.decoderResult().isFailure();
            parts.add(END);
            if (isUnwanted) {
                channel.close();
            }
        }
    }

    /** Closes the connection when the client has sent the rest: before that it may not see its answer. */
    void closeBehind() {
        channel.eventLoop().execute(() -> {
            if (isWhole || mustBeInvited) {
                channel.close();
            } else {
                isUnwanted = true;
                parts.clear();
                channel.config().setAutoRead(true);
            }
        });
    }

    /** False at the end. */
    private boolean fill() throws IOException {
        if (mustBeInvited) {
            mustBeInvited = false;
            channel.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
        while (position == part.length) {
            byte[] next = parts.poll();
            if (next == null) {
                channel.read();
                next = await();
            }
            if (next == END) {
                parts.add(END);
                if (!isWhole) {
                    throw new IOException("the upload was interrupted");
                }
                return false;
            }
            part = next;
            position = 0;
        }
        return true;
    }

    private byte[] await() throws IOException {
        try {
            byte[] next = parts.poll(SILENCE_SECONDS, TimeUnit.SECONDS);
            if (next == null) {
                throw new IOException("no data received for " + SILENCE_SECONDS + " s");
            }
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public int read() throws IOException {
        return fill() ? part[position++] & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, part.length - position);
        System.arraycopy(part, position, into, offset, count);
        position += count;
        return count;
    }
}
