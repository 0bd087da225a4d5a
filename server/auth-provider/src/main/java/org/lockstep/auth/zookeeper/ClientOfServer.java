package org.lockstep.auth.zookeeper;

import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.zookeeper.server.DumbWatcher;
import org.lockstep.auth.AuthClient;
import org.lockstep.wire.Id;

/**
 * A client's connection as ZooKeeper's providers know one: who is there, from where, with which certificate, and what he has
 * proven so far. What a provider writes to it goes nowhere, which is what ZooKeeper's {@code DumbWatcher} is for: some methods
 * of a connection can only be had from ZooKeeper's own package.
 */
final class ClientOfServer extends DumbWatcher implements AuthClient {
    private final Facts facts;
    private volatile Certificate[] certificates;
    private volatile boolean closing;

    ClientOfServer(Facts facts) {
        super(facts.sessionId());
        this.facts = facts;
        this.certificates = facts.certificates();
    }

    // ---- towards the server

    /** In the order in which they came, as far as that is known; providers keep no order. */
    @Override
    public synchronized List<Id> ids() {
        Set<Id> now = new LinkedHashSet<>();
        getAuthInfo().forEach(id -> now.add(new Id(id.getScheme(), id.getId())));
        return new ArrayList<>(now);
    }

    @Override
    public synchronized void hold(List<Id> ids) {
        ids.forEach(id -> addAuthInfo(new org.apache.zookeeper.data.Id(id.scheme(), id.id())));
    }

    @Override
    public boolean isToBeClosed() {
        return closing;
    }

    // ---- towards providers

    @Override
    public InetSocketAddress getRemoteSocketAddress() {
        return facts.address();
    }

    @Override
    public boolean isSecure() {
        return facts.secure();
    }

    @Override
    public Certificate[] getClientCertificateChain() {
        return certificates == null ? null : certificates.clone();
    }

    @Override
    public void setClientCertificateChain(Certificate[] chain) {
        certificates = chain == null ? null : chain.clone();
    }

    @Override
    public void close(DisconnectReason reason) {
        closing = true;
    }

    @Override
    public void sendCloseSession() {
        closing = true;
    }
}
