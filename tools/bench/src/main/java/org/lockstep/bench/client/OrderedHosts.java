package org.lockstep.bench.client;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.client.HostProvider;
import org.jspecify.annotations.NullMarked;

/** Has ZooKeeper's client try its servers in a given order, so that every run places its clients alike. */
@NullMarked
final class OrderedHosts implements HostProvider {
    private final List<InetSocketAddress> servers;
    private int next;
    private int attempts;

    OrderedHosts(List<InetSocketAddress> servers, int first) {
        this.servers = servers.stream().map(OrderedHosts::named).toList();
        next = first;
    }

    /** The client would otherwise ask DNS for the name. */
    private static InetSocketAddress named(InetSocketAddress server) {
        try {
            byte[] address = server.getAddress().getAddress();
            return new InetSocketAddress(InetAddress.getByAddress(server.getHostString(), address), server.getPort());
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(e);
        }
    }

    @Override
    public int size() {
        return servers.size();
    }

    @Override
    public InetSocketAddress next(long spinDelayMillis) {
        if (attempts > 0 && attempts % size() == 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(spinDelayMillis));
        }
        attempts++;
        return servers.get(next++ % size());
    }

    @Override
    public void onConnected() {
        attempts = 1;
    }

    @Override
    public boolean updateServerList(Collection<InetSocketAddress> addresses, InetSocketAddress current) {
        throw new UnsupportedOperationException("the list of servers is fixed");
    }
}
