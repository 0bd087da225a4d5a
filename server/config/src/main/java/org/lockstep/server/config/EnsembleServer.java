package org.lockstep.server.config;

import java.util.List;
import org.lockstep.ensemble.core.PeerAddress;

/**
 * One {@code server.N} line: a server of the ensemble and where it is found. Host names are as written, without the brackets of
 * an IPv6 address; they are resolved by whoever connects, at each connect.
 *
 * @param configuredId N
 * @param addresses in the order of the line; empty only for a single server without a line. The first is the one in use
 * @param observer false for a voter ({@code participant})
 * @param clientHost host part of the line's client address; null when the line gives none
 * @param clientPort port part of the line's client address; -1 when the line gives none
 * @param secureHost the same for clients that speak TLS
 * @param securePort likewise
 */
public record EnsembleServer(long configuredId, List<Address> addresses, boolean observer, String clientHost, int clientPort,
        String secureHost, int securePort) {
    public EnsembleServer {
        addresses = List.copyOf(addresses);
    }

    /**
     * Where other servers reach this one.
     *
     * @param quorumPort the port that the servers talk on
     * @param electionPort kept for ZooKeeper's sake: nobody listens on it
     */
    public record Address(String host, int quorumPort, int electionPort) {
        @Override
        public String toString() {
            return bracketed(host) + ':' + quorumPort + ':' + electionPort;
        }
    }

    /** The id that servers use among themselves: N, or its {@linkplain ServerIds alias}. */
    public int id() {
        return ServerIds.internal(configuredId);
    }

    /** The address in use. Only to be asked of a server that has a line. */
    public Address address() {
        return addresses.get(0);
    }

    /** Where the other servers find this one. Only to be asked of a server that has a line. */
    public PeerAddress peerAddress() {
        return new PeerAddress(id(), address().host(), address().quorumPort());
    }

    /** The line as {@code /zookeeper/config} and the four-letter word {@code conf} show it, which is as ZooKeeper's. */
    public String line() {
        StringBuilder text = new StringBuilder("server.").append(configuredId).append('=');
        for (int i = 0; i < addresses.size(); i++) {
            text.append(i == 0 ? "" : "|").append(addresses.get(i));
        }
        text.append(observer ? ":observer" : ":participant");
        if (clientPort >= 0 || securePort >= 0) {
            text.append(';').append(endpoint(clientHost, clientPort));
        }
        if (securePort >= 0) {
            text.append(';').append(endpoint(secureHost, securePort));
        }
        return text.toString();
    }

    @Override
    public String toString() {
        return line();
    }

    private static String endpoint(String host, int port) {
        return port < 0 ? "" : (host == null ? "0.0.0.0" : bracketed(host)) + ':' + port;
    }

    private static String bracketed(String host) {
        return host.indexOf(':') < 0 ? host : '[' + host + ']';
    }
}
