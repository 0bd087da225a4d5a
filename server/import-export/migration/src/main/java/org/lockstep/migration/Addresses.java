package org.lockstep.migration;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.zkfiles.ZooKeeperDataException;

/** Parses lists of server addresses. */
@NullMarked
public final class Addresses {
    private static final int PORT_MAX = 65_535;

    private Addresses() {}

    /**
     * Parses and resolves {@code HOST:PORT[,HOST:PORT...]}.
     *
     * @throws ZooKeeperDataException if an address is malformed
     */
    public static List<InetSocketAddress> parse(String text) {
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (String address : text.split(",")) {
            int colon = address.lastIndexOf(':');
            int port = address.matches(".+:[0-9]{1,5}") ? Integer.parseInt(address.substring(colon + 1)) : -1;
            if (port < 0 || port > PORT_MAX) {
                throw new ZooKeeperDataException("invalid address '" + address + "'; expected HOST:PORT");
            }
            addresses.add(new InetSocketAddress(address.substring(0, colon), port));
        }
        return addresses;
    }
}
