package org.lockstep.server.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.lockstep.server.admin.ProcessToken;
import org.lockstep.wire.ClientText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns one connection's requests into {@link Query}s, one after the other, and answers them. */
final class HttpExchange extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpExchange.class);

    /** Browsers load and run only what this server has as a file of its own: nothing that a client has made becomes a script. */
    private static final String CONTENT_POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
            + "img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";

    private final Function<Query, Answer> pages;
    private final Workers workers;
    private final OpenConnections connections;
    private final boolean isOnlyAddress;
    private CompletableFuture<Void> turn = CompletableFuture.completedFuture(null);
    /** Requests that have come and are not answered. Used on the thread of the sockets. */
    private int underWay;
    /** The client waits for this server, and not the other way round. */
    private volatile boolean owesBytes;

    /**
     * Where answers are made.
     *
     * @param answers where {@code pages} may wait
     * @param readiness where nobody else waits than who asks whether the server is ready
     * @param balancers for their probes, which must be answered while a plain one waits for a stalled main loop
     * @param lookups for what waits for other servers
     * @param downloads where what is too large for memory is made
     */
    record Workers(Executor answers, Executor readiness, Executor balancers, Executor listings, Executor lookups, Executor downloads) {
        /** Probes decide whether a server is restarted: theirs must not wait for what others ask. */
        private Executor of(Query query) {
            return switch (query == null ? "" : query.path()) {
                case HealthPages.LIVE -> Runnable::run; // which takes no time
                case HealthPages.READY -> HealthPages.isOfBalancer(query) ? balancers : readiness;
                case EventsPage.URL, SessionsPage.URL -> lookups;
                default -> answers;
            };
        }
    }

    HttpExchange(Function<Query, Answer> pages, Workers workers, OpenConnections connections, boolean isOnlyAddress) {
        this.pages = pages;
        this.workers = workers;
        this.connections = connections;
        this.isOnlyAddress = isOnlyAddress;
    }

    /** Nothing more is read until this is answered, and the client has taken the answer; what has come with it takes its turn. */
    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        boolean ends = !HttpUtil.isKeepAlive(request) || request.decoderResult().isFailure();
        boolean head = request.method().equals(HttpMethod.HEAD);
        Query query = query(context, request);
        String refusal = query == null ? "malformed request\n" : null;
        int status = 400;
        if (!head && !request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.POST)) {
            refusal = "only GET, HEAD and POST are supported\n";
            status = 405;
        }
        Answer refused = refusal == null ? null : Answer.text(status, refusal);
        Channel channel = context.channel();
        channel.config().setAutoRead(false);
        connections.asks(channel);
        underWay++;
        turn = turn.thenApplyAsync(before -> refused == null ? answer(query) : refused, workers.of(query))
                .thenComposeAsync(answer -> send(context, answer, head, ends), context.executor())
                .thenRun(() -> {
                    if (--underWay == 0 && channel.attr(Upload.KEY).get() == null) {
                        channel.config().setAutoRead(true);
                    }
                });
        turn.exceptionally(failure -> {
            channel.close(); // nothing that comes behind would be answered
            return null;
        });
    }

    /** On the thread of the sockets. Ends when the client has taken the answer. */
    private CompletableFuture<Void> send(ChannelHandlerContext context, Answer answer, boolean head, boolean ends) {
        Channel channel = context.channel();
        if (answer.download() != null && answer.download().isListing()) {
            return CompletableFuture.runAsync(() -> {
                if (channel.isActive()) {
                    send(channel, answer, head);
                }
            }, workers.listings());
        }
        if (answer.download() != null) {
            connections.downloads(channel);
            return CompletableFuture.runAsync(() -> send(channel, answer, head), workers.downloads());
        }
        CompletableFuture<Void> taken = new CompletableFuture<>();
        connections.answers(channel, head ? 0 : answer.body().length);
        write(context, answer, head, ends).addListener(sent -> {
            connections.hasRead(channel);
            if (sent.isSuccess()) {
                taken.complete(null);
            } else {
                taken.completeExceptionally(sent.cause());
            }
        });
        return taken;
    }

    private void send(Channel channel, Answer answer, boolean head) {
        try (Download download = answer.download(); ResponseBody body = new ResponseBody(channel)) {
            owesBytes = true;
            long length = download.length();
            owesBytes = false;
            HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(download.status()));
            response.headers().set(HttpHeaderNames.CONTENT_TYPE, download.type()).set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            if (length >= 0) {
                response.headers().set(HttpHeaderNames.CONTENT_LENGTH, length);
            } else if (!download.isListing()) { // JSON shows where it ends, and scripts that use nc cannot decode chunks
                HttpUtil.setTransferEncodingChunked(response, true);
            }
            download.headers().forEach(response.headers()::set);
            body.begin(response);
            if (!head) {
                download.writeTo(body);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("A download by {} ended early: {}", channel.remoteAddress(), e.getMessage());
        } finally {
            end(channel); // behind what was written; a client sees by the length whether it has everything
        }
    }

    private static void end(Channel channel) {
        Upload upload = channel.attr(Upload.KEY).get();
        if (upload == null) {
            channel.close();
        } else {
            upload.closeBehind();
        }
    }

    /** Null when it cannot be read. */
    private Query query(ChannelHandlerContext context, FullHttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return null;
        }
        try {
            QueryStringDecoder uri = new QueryStringDecoder(request.uri());
            Map<String, String> parameters = new HashMap<>();
            uri.parameters().forEach((name, values) -> parameters.put(name, values.get(0)));
            return new Query(request.method().name(), uri.path(), parameters, request.headers().get(HttpHeaderNames.AUTHORIZATION),
                    Origin.of(context.channel(), request.headers(), isOnlyAddress), body(context, request));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static InputStream body(ChannelHandlerContext context, FullHttpRequest request) {
        if (request.method().equals(HttpMethod.POST) && request.content().isReadable()) {
            return new ByteArrayInputStream(ByteBufUtil.getBytes(request.content()));
        }
        return context.channel().attr(Upload.KEY).get();
    }

    private Answer answer(Query query) {
        try {
            return pages.apply(query);
        } catch (RuntimeException e) {
            LOG.error("Failed to handle {} {}", query.method(), ClientText.shown(query.path()), e);
            return Answer.text(500, "internal error; see the server's log\n");
        }
    }

    private static ChannelFuture write(ChannelHandlerContext context, Answer answer, boolean head, boolean ends) {
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(answer.status()),
                head ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(answer.body()));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, answer.type());
        response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, answer.body().length);
        response.headers().set(HttpHeaderNames.CACHE_CONTROL, "no-store");
        response.headers().set("X-Content-Type-Options", "nosniff");
        response.headers().set("Content-Security-Policy", CONTENT_POLICY);
        response.headers().set("Referrer-Policy", "no-referrer");
        response.headers().set(ProcessToken.HEADER, ProcessToken.VALUE);
        response.headers().set(HttpHeaderNames.CONNECTION, ends ? HttpHeaderValues.CLOSE : HttpHeaderValues.KEEP_ALIVE);
        ChannelFuture sent = context.writeAndFlush(response);
        if (ends) {
            sent.addListener((ChannelFutureListener) done -> end(done.channel()));
        }
        return sent;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof IdleStateEvent) {
            if (!owesBytes) {
                context.close();
            }
        } else {
            super.userEventTriggered(context, event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close(); // a client that went away, or sent too much
    }
}
