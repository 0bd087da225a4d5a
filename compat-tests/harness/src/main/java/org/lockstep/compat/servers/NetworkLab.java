package org.lockstep.compat.servers;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Hosts on one machine whose cables can be pulled: a network namespace each, with one cable to a bridge for clients, on which
 * this JVM's own namespace has an address, and another to a bridge for peers, on which it has none. Needs Linux, root, and
 * {@code ip} of iproute2; all that was made goes with {@link #close()}, or with this JVM.
 *
 * <p>Addresses are taken from 198.18.0.0/15, which is set aside for tests (RFC 2544), and names carry the number of the network
 * there: whoever has made the bridge of that name has the network to himself. Not thread-safe.
 */
public final class NetworkLab implements AutoCloseable {
    private static final int NETWORKS = 250;
    private static final String TAKEN = "File exists";
    private static final int FIRST_HOST = 11;
    private static final String NOBODYS_ADDRESS = "02:00:00:00:00:01";

    private final String prefix;
    private final int network;
    private final int hosts;
    private final Thread cleanup = new Thread(this::remove, "network-cleanup");

    /**
     * Makes namespaces, bridges and cables.
     *
     * @throws IOException when the machine does not allow it; nothing is left then
     */
    public NetworkLab(int hosts) throws IOException {
        network = takeNetwork();
        prefix = prefix(network);
        this.hosts = hosts;
        Runtime.getRuntime().addShutdownHook(cleanup);
        try {
            ip("link", "set", bridge('c'), "up");
            addBridge(bridge('p'));
            ip("addr", "add", "198.18." + network + ".1/24", "dev", bridge('c'));
            for (int host = 0; host < hosts; host++) {
                ip("netns", "add", namespace(host));
                in(host, "link", "set", "lo", "up");
                addCable(host, 'c', clientAddress(host));
                addCable(host, 'p', peerAddress(host));
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Makes the bridge for clients of the first network that has none. */
    private static int takeNetwork() throws IOException {
        int first = (int) (ProcessHandle.current().pid() % NETWORKS);
        for (int i = 0;; i++) {
            int number = (first + i) % NETWORKS + 1;
            try {
                ip("link", "add", prefix(number) + 'c', "type", "bridge");
                return number;
            } catch (IOException e) {
                if (i == NETWORKS || !e.getMessage().contains(TAKEN)) {
                    throw e;
                }
            }
        }
    }

    /** Interface names have at most 15 characters. */
    private static String prefix(int network) {
        return "lk" + network;
    }

    /** Why this machine has no such network; empty when it has. */
    public static Optional<String> unavailableReason() {
        try {
            new NetworkLab(1).close();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** Runs a command line that is put behind it on that host; the process id stays the same. */
    public List<String> commandPrefix(int host) {
        // "ip netns exec" would copy all mounts, and so keep the disks of other tests mounted while the process lives.
        return List.of("nsenter", "--net=/var/run/netns/" + namespace(host));
    }

    /** Where this JVM reaches the host. */
    public String clientAddress(int host) {
        return "198.18." + network + "." + (FIRST_HOST + host);
    }

    /** Where the other hosts reach it. */
    public String peerAddress(int host) {
        return "198.19." + network + "." + (FIRST_HOST + host);
    }

    /** Pulls the cable to the peers: what they send each other is lost without a word, clients still reach the host. */
    public void cutFromPeers(int host) throws IOException {
        ip("link", "set", cable(host, 'p'), "down");
    }

    /** Pulls the cable to the clients. */
    public void cutFromClients(int host) throws IOException {
        ip("link", "set", cable(host, 'c'), "down");
    }

    /** Plugs in both cables. Harmless when they are. */
    public void heal(int host) throws IOException {
        ip("link", "set", cable(host, 'p'), "up");
        ip("link", "set", cable(host, 'c'), "up");
    }

    /**
     * From now on what one host sends to another's {@link #peerAddress} is lost without a word, and nothing else is: it goes to
     * an Ethernet address that nobody has.
     */
    public void cutLink(int from, int to) throws IOException {
        in(from, "neigh", "replace", peerAddress(to), "lladdr", NOBODYS_ADDRESS, "dev", "eth-p", "nud", "permanent");
    }

    /** Undoes {@link #cutLink}. */
    public void healLink(int from, int to) throws IOException {
        in(from, "neigh", "del", peerAddress(to), "dev", "eth-p");
    }

    /** Drops this share of the packets between a host and its peers, in both directions. Needs {@code iptables}. */
    public void dropRandomPackets(int host, double share) throws IOException {
        drop(host, "-m statistic --mode random --probability " + share);
    }

    /** Drops this share of the packets on every link between peers. Needs {@code iptables}. */
    public void dropRandomPacketsEverywhere(double share) throws IOException {
        for (int receiver = 0; receiver < hosts; receiver++) {
            dropAt(receiver, "-m statistic --mode random --probability " + share);
        }
    }

    /** Drops the larger packets between a host and its peers, as a wrong MTU does. Needs {@code iptables}. */
    public void dropPacketsAbove(int host, int bytes) throws IOException {
        drop(host, "-m length ! --length 0:" + bytes);
    }

    /** Limits each direction between a host and its peers, with a queue of 200 ms. */
    public void limitBandwidth(int host, int kilobitsPerSecond) throws IOException {
        String limit = " root tbf burst 4kb latency 200ms rate " + kilobitsPerSecond + "kbit";
        run(commandPrefix(host), "tc qdisc add dev eth-p" + limit);
        run(List.of(), "tc qdisc add dev " + cable(host, 'p') + limit);
    }

    /** The receivers drop the packets, because a sender's firewall would report the loss to TCP. */
    private void drop(int host, String match) throws IOException {
        for (int receiver = 0; receiver < hosts; receiver++) {
            String source = receiver == host ? "" : "-s " + peerAddress(host) + " ";
            dropAt(receiver, source + match);
        }
    }

    private void dropAt(int receiver, String match) throws IOException {
        in(receiver, "link", "set", "eth-p", "gso_max_segs", "1"); // or several packets would travel as one
        run(commandPrefix(receiver), "iptables -w -A INPUT -i eth-p " + match + " -j DROP");
    }

    private static void run(List<String> prefix, String command) throws IOException {
        Command.run(Stream.concat(prefix.stream(), Stream.of(command.split(" "))).toArray(String[]::new));
    }

    private void addBridge(String name) throws IOException {
        ip("link", "add", name, "type", "bridge");
        ip("link", "set", name, "up");
    }

    private void addCable(int host, char kind, String address) throws IOException {
        ip("link", "add", cable(host, kind), "type", "veth", "peer", "name", "eth-" + kind, "netns", namespace(host));
        ip("link", "set", cable(host, kind), "master", bridge(kind), "up");
        in(host, "addr", "add", address + "/24", "dev", "eth-" + kind);
        in(host, "link", "set", "eth-" + kind, "up");
    }

    private String bridge(char kind) {
        return prefix + kind;
    }

    private String cable(int host, char kind) {
        return prefix + kind + host;
    }

    private String namespace(int host) {
        return String.format(Locale.ROOT, "%sn%d", prefix, host);
    }

    private void in(int host, String... words) throws IOException {
        String[] all = new String[words.length + 2];
        all[0] = "-n";
        all[1] = namespace(host);
        System.arraycopy(words, 0, all, 2, words.length);
        ip(all);
    }

    private static void ip(String... words) throws IOException {
        String[] all = new String[words.length + 1];
        all[0] = "ip";
        System.arraycopy(words, 0, all, 1, words.length);
        Command.run(all);
    }

    @Override
    public void close() {
        remove();
        try {
            Runtime.getRuntime().removeShutdownHook(cleanup);
        } catch (IllegalStateException shuttingDown) {
            // the hook runs by itself now
        }
    }

    /** A namespace whose last process is still dying goes with it; its cables go now. */
    private void remove() {
        for (int host = 0; host < hosts; host++) {
            attempt("link", "del", cable(host, 'c'));
            attempt("link", "del", cable(host, 'p'));
            attempt("netns", "del", namespace(host));
        }
        attempt("link", "del", bridge('p'));
        attempt("link", "del", bridge('c')); // from now on the network may be taken
    }

    private static void attempt(String... words) {
        try {
            ip(words);
        } catch (IOException neverMade) {
            // what was not made, or is gone already, need not be removed
        }
    }
}
