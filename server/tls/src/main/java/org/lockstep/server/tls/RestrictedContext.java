package org.lockstep.server.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigException;

/** A command's TLS context, limited to the versions and cipher suites that its client properties list. */
@NullMarked
public final class RestrictedContext extends SSLContext {
    private static final String PROTOCOLS = "zookeeper.ssl.enabledProtocols";
    private static final String SUITES = "zookeeper.ssl.ciphersuites";

    private RestrictedContext(SSLContext context, SSLParameters limits) {
        super(new Spi(context, limits), context.getProvider(), context.getProtocol());
    }

    /** Returns {@code context} itself if the settings list neither. */
    static SSLContext of(SSLContext context, Properties settings) throws ConfigException {
        if (ToolStores.text(settings, PROTOCOLS).isEmpty()
                && ToolStores.text(settings, SUITES).isEmpty()) {
            return context;
        }
        SSLParameters supported = context.getSupportedSSLParameters();
        SSLParameters defaults = context.getDefaultSSLParameters();
        return new RestrictedContext(
                context,
                new SSLParameters(
                        listed(settings, SUITES, supported.getCipherSuites(), defaults.getCipherSuites()),
                        listed(settings, PROTOCOLS, supported.getProtocols(), defaults.getProtocols())));
    }

    private static String[] listed(Properties settings, String key, String[] supported, String[] defaults)
            throws ConfigException {
        String text = ToolStores.text(settings, key);
        if (text.isEmpty()) {
            return defaults;
        }
        String[] usable = Stream.of(text.split("\\s*,\\s*"))
                .map(CipherSuites::jdkName)
                .filter(List.of(supported)::contains)
                .toArray(String[]::new);
        if (usable.length == 0) {
            throw new ConfigException(
                    key + "=" + text + " lists nothing that this JVM allows; use the JDK's names, or remove it");
        }
        return usable;
    }

    /** The same limits for ZooKeeper's client, which overrides those of the engines that it creates. */
    public Map<String, String> clientProperties() {
        SSLParameters limits = getDefaultSSLParameters();
        return Map.of(
                PROTOCOLS, String.join(",", limits.getProtocols()), SUITES, String.join(",", limits.getCipherSuites()));
    }

    private static final class Spi extends SSLContextSpi {
        private final SSLContext context;
        private final SSLParameters limits;

        Spi(SSLContext context, SSLParameters limits) {
            this.context = context;
            this.limits = limits;
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
            throw new UnsupportedOperationException("the context has its stores already");
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return new Sockets(context.getSocketFactory(), limits);
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            throw new UnsupportedOperationException("a command accepts no connections");
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return limited(context.createSSLEngine());
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return limited(context.createSSLEngine(host, port));
        }

        private SSLEngine limited(SSLEngine engine) {
            engine.setEnabledProtocols(limits.getProtocols());
            engine.setEnabledCipherSuites(limits.getCipherSuites());
            return engine;
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return context.getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return context.getClientSessionContext();
        }

        @Override
        protected SSLParameters engineGetDefaultSSLParameters() {
            return new SSLParameters(limits.getCipherSuites(), limits.getProtocols());
        }

        @Override
        protected SSLParameters engineGetSupportedSSLParameters() {
            return context.getSupportedSSLParameters();
        }
    }

    private static final class Sockets extends SSLSocketFactory {
        private final SSLSocketFactory factory;
        private final SSLParameters limits;

        Sockets(SSLSocketFactory factory, SSLParameters limits) {
            this.factory = factory;
            this.limits = limits;
        }

        private Socket limited(Socket socket) {
            ((SSLSocket) socket).setEnabledProtocols(limits.getProtocols());
            ((SSLSocket) socket).setEnabledCipherSuites(limits.getCipherSuites());
            return socket;
        }

        @Override
        public String[] getDefaultCipherSuites() {
            return limits.getCipherSuites();
        }

        @Override
        public String[] getSupportedCipherSuites() {
            return factory.getSupportedCipherSuites();
        }

        @Override
        public Socket createSocket(Socket plain, String host, int port, boolean closesPlain) throws IOException {
            return limited(factory.createSocket(plain, host, port, closesPlain));
        }

        @Override
        public Socket createSocket(String host, int port) throws IOException {
            return limited(factory.createSocket(host, port));
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
            return limited(factory.createSocket(host, port, local, localPort));
        }

        @Override
        public Socket createSocket(InetAddress host, int port) throws IOException {
            return limited(factory.createSocket(host, port));
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
            return limited(factory.createSocket(host, port, local, localPort));
        }
    }
}
