package org.lockstep.compat.providers;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.File;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** For {@code context.supplier.class}: key and trust are in the files that {@code own.key} and {@code own.trust} name. */
public final class OwnKeys implements Supplier<SSLContext> {
    @Override
    public SSLContext get() {
        File key = new File(System.getProperty("zookeeper.own.key"));
        try {
            return ((JdkSslContext) SslContextBuilder.forServer(key, key).sslProvider(SslProvider.JDK)
                    .trustManager(new File(System.getProperty("zookeeper.own.trust"))).build()).context();
        } catch (SSLException e) {
            throw new IllegalStateException(e);
        }
    }
}
