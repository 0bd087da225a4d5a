package org.lockstep.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The body of a response as a stream whose reads time out. The JDK's own stream waits forever for a silent server. */
@NullMarked
final class TimedBody extends InputStream implements HttpResponse.BodySubscriber<InputStream> {
    private final Duration timeout;
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    /** At most one requested delivery, and the end. */
    private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();

    private final ArrayDeque<ByteBuffer> buffers = new ArrayDeque<>();
    private @Nullable Delivery end;

    private record Delivery(
            List<ByteBuffer> buffers,
            boolean last,
            @Nullable Throwable failure) {}

    TimedBody(Duration timeout) {
        this.timeout = timeout;
    }

    @Override
    public CompletionStage<InputStream> getBody() {
        return CompletableFuture.completedFuture(this);
    }

    @Override
    public void onSubscribe(Flow.Subscription value) {
        subscription.complete(value);
        value.request(1);
    }

    @Override
    public void onNext(List<ByteBuffer> item) {
        deliveries.add(new Delivery(item, false, null));
    }

    @Override
    public void onError(Throwable failure) {
        deliveries.add(new Delivery(List.of(), true, failure));
    }

    @Override
    public void onComplete() {
        deliveries.add(new Delivery(List.of(), true, null));
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
        while (length > 0) {
            ByteBuffer buffer = buffers.peek();
            if (buffer != null && buffer.hasRemaining()) {
                int count = Math.min(length, buffer.remaining());
                buffer.get(to, offset, count);
                return count;
            } else if (buffer != null) {
                buffers.poll();
            } else if (end == null) {
                awaitDelivery();
            } else if (end.failure() == null) {
                return -1;
            } else {
                throw new IOException("the download broke off: " + end.failure().getMessage(), end.failure());
            }
        }
        return 0;
    }

    private void awaitDelivery() throws IOException {
        Delivery delivery;
        try {
            delivery = deliveries.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the download was interrupted");
        }
        if (delivery == null) {
            throw timedOut(timeout);
        }
        buffers.addAll(delivery.buffers());
        if (delivery.last()) {
            end = delivery;
        } else {
            subscription.thenAccept(open -> open.request(1));
        }
    }

    static HttpTimeoutException timedOut(Duration timeout) {
        return new HttpTimeoutException("timed out: the server sent nothing for " + timeout.toSeconds() + " s");
    }

    @Override
    public void close() {
        subscription.thenAccept(Flow.Subscription::cancel);
    }
}
