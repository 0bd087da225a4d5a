package org.lockstep.server.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.io.OutputStream;

/** The body of one response. One part is on its way to the client while the next is made; who writes waits for it. */
final class ResponseBody extends OutputStream {
    private final Channel channel;
    private ChannelFuture sent;

    ResponseBody(Channel channel) {
        this.channel = channel;
    }

    void begin(HttpResponse head) throws IOException {
        send(head);
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        send(new DefaultHttpContent(Unpooled.copiedBuffer(bytes, offset, length)));
    }

    private void send(Object part) throws IOException {
        ChannelFuture next = channel.writeAndFlush(part);
        awaitSent();
        sent = next;
    }

    private void awaitSent() throws IOException {
        if (sent != null && !sent.awaitUninterruptibly().isSuccess()) {
            throw new IOException("the client has disconnected", sent.cause());
        }
    }

    @Override
    public void close() throws IOException {
        if (sent != null) {
            send(LastHttpContent.EMPTY_LAST_CONTENT);
            awaitSent();
        }
    }
}
