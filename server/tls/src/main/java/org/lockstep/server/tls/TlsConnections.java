package org.lockstep.server.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.wire.door.ClientLog;

/**
 * The open TLS connections of a port. A handshake checks a certificate only once, so this closes those whose
 * certificate has been revoked or has lost its CA since. Thread-safe.
 */
@NullMarked
final class TlsConnections {
    private static final ClientLog LOG = ClientLog.of(TlsConnections.class);
    /** As long as the JDK caches a revocation list. */
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The other end's certificates, which may be none. */
    private final Map<Channel, List<X509Certificate>> chains = new ConcurrentHashMap<>();

    private volatile @Nullable TlsMaterial material;
    private CompletableFuture<Void> check = CompletableFuture.completedFuture(null);
    private long checkedNanos;

    /** Adds the handler's connection once its handshake has succeeded, and returns the handler. */
    SslHandler watch(SslHandler handler) {
        handler.handshakeFuture().addListener(handshake -> {
            if (handshake.getNow() instanceof Channel channel) {
                chains.put(channel, chainOf(handler));
                channel.closeFuture().addListener(_ -> chains.remove(channel));
            }
        });
        return handler;
    }

    private static List<X509Certificate> chainOf(SslHandler handler) {
        try {
            return Arrays.stream(handler.engine().getSession().getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    /** Checks all connections against these stores, on another thread, because a revocation check can block. */
    synchronized void checkAgainst(TlsMaterial current) {
        material = current;
        checkedNanos = System.nanoTime();
        if (!chains.isEmpty()) {
            check = CompletableFuture.runAsync(() -> closeDistrusted(current), ServerTls.HELPERS);
        }
    }

    /** To be called every few seconds. It finds revocations, and handshakes that had begun before a reload. */
    synchronized void checkIfDue() {
        TlsMaterial current = material;
        if (current != null && check.isDone() && System.nanoTime() - checkedNanos >= INTERVAL_NANOS) {
            checkAgainst(current);
        }
    }

    private void closeDistrusted(TlsMaterial stores) {
        TrustReview review = new TrustReview(stores);
        chains.forEach((channel, chain) -> {
            if (stores.equals(material)) { // otherwise a newer check has taken over
                review.whyDistrusted(chain).ifPresent(why -> close(channel, why));
            }
        });
    }

    /** Closes the connections whose own certificate passes the test. */
    void closeIf(Predicate<X509Certificate> test, String why) {
        chains.forEach((channel, chain) -> {
            if (!chain.isEmpty() && test.test(chain.getFirst())) {
                close(channel, why);
            }
        });
    }

    private static void close(Channel channel, String why) {
        LOG.warn("Closing {} on {}: {}", channel.remoteAddress(), channel.localAddress(), why);
        channel.close();
    }
}
