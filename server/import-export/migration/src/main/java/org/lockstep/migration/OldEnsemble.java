package org.lockstep.migration;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.lockstep.wire.Dialer;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.ClientLink;

/**
 * The servers of a running ZooKeeper, as its membership lists them.
 *
 * @param lines the membership, its {@code server.N}, {@code group.N} and {@code weight.N} lines joined by spaces
 * @param servers the same, understood
 * @param clients where clients come, as far as is known
 */
record OldEnsemble(String lines, List<Server> servers, List<InetSocketAddress> clients) {
    private static final String CLIENTS = "clients=";
    private static final String GROUP = "group.";
    private static final Pattern LINE = Pattern.compile(
            "server\\.(-?\\d+)=(\\[[^\\]]+\\]|[^:]+):(\\d+):(\\d+)(?:\\|[^:]+:\\d+:\\d+)*"
            + "(?::(participant|observer))?(?:;(?:(.*):)?(\\d+))?");
    private static final int PROBE_MILLIS = 1_000;

    /**
     * One server.
     *
     * @param clients where its clients come; null when the membership does not tell
     */
    record Server(long id, String host, int quorumPort, int electionPort, boolean isVoter, InetSocketAddress clients) {
        /**
         * Whether no process listens at any of its ports: its machine has said so. Silence, or a machine that is not to be
         * reached, says nothing.
         */
        boolean isGone() {
            return refuses(new InetSocketAddress(host, electionPort)) && refuses(new InetSocketAddress(host, quorumPort))
                    && (clients == null || refuses(clients));
        }

        private static boolean refuses(InetSocketAddress address) {
            try (Socket socket = new Socket()) {
                socket.connect(address, PROBE_MILLIS);
                return false;
            } catch (ConnectException e) {
                return e.getMessage() != null && e.getMessage().contains("refused");
            } catch (IOException e) {
                return false;
            }
        }
    }

    /** Asks the first of {@code addresses} that answers, as any client may. */
    static OldEnsemble ask(Dialer dialer, List<InetSocketAddress> addresses) throws IOException {
        IOException last = new IOException("no address given");
        for (InetSocketAddress address : addresses) {
            try (ClientLink link = new ClientLink(dialer, address, false)) {
                ClientLink.Answer answer = link.getConfig();
                String membership = answer.error() == 0 ? answer.text() : "";
                if (membership.isEmpty()) {
                    throw new ZooKeeperDataException(address + " lists no servers in /zookeeper/config. Live migration needs"
                            + " an ensemble of ZooKeeper 3.5 or later; migrate a standalone server in place");
                }
                return of(named(membership, address) + ' ' + CLIENTS + String.join(",",
                        addresses.stream().map(each -> each.getHostString() + ':' + each.getPort()).toList()));
            } catch (MalformedRecordException e) {
                last = new IOException(address + ": " + e.getMessage(), e);
            } catch (IOException e) {
                last = new IOException("no response from " + address + ": " + e.getMessage(), e);
            }
        }
        throw last;
    }

    /** A server that listens at all its addresses may have that in place of its own name, in what it tells itself. */
    static String named(String membership, InetSocketAddress teller) {
        String host = teller.getHostString();
        String named = host.indexOf(':') >= 0 && !host.startsWith("[") ? '[' + host + ']' : host;
        return membership.replaceAll("(server\\.-?\\d+=)(0\\.0\\.0\\.0|\\[[0:]+\\]):", "$1" + Matcher.quoteReplacement(named) + ':');
    }

    /** Reads a membership, with its lines apart by any white space; what {@link #text} has written, too. */
    static OldEnsemble of(String text) {
        List<Server> servers = new ArrayList<>();
        List<InetSocketAddress> clients = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        for (String line : text.trim().split("\\s+")) {
            Matcher match = LINE.matcher(line);
            if (match.matches()) {
                lines.add(line);
                servers.add(server(match));
            } else if (line.startsWith(GROUP) || line.startsWith("weight.")) {
                lines.add(line);
            } else if (line.startsWith(CLIENTS)) {
                clients.addAll(Addresses.parse(line.substring(CLIENTS.length())));
            }
        }
        if (servers.isEmpty()) {
            throw new ZooKeeperDataException("the old ensemble's /zookeeper/config has no server lines: " + text);
        }
        return new OldEnsemble(String.join(" ", lines), servers, clients);
    }

    /** For another process that goes on with it. */
    String text() {
        return lines + ' ' + CLIENTS + String.join(",",
                clients.stream().map(each -> each.getHostString() + ':' + each.getPort()).toList());
    }

    private static Server server(Matcher match) {
        String host = match.group(2);
        String bound = match.group(6);
        boolean everywhere = bound == null || bound.matches("0\\.0\\.0\\.0|\\[?[0:]+\\]?");
        InetSocketAddress clients = match.group(7) == null ? null
                : new InetSocketAddress(everywhere ? host : bound, Integer.parseInt(match.group(7)));
        return new Server(Long.parseLong(match.group(1)), host, Integer.parseInt(match.group(3)),
                Integer.parseInt(match.group(4)),
                !"observer".equals(match.group(5)), clients);
    }

    /** Joins the leader, which is the only one that listens at its quorum port. */
    Learner join(long lastZxid, long bytesPerSecond) throws IOException {
        IOException last = null;
        for (Server server : servers) {
            if (server.isVoter()) {
                try {
                    return Learner.join(new InetSocketAddress(server.host(), server.quorumPort()), lastZxid, bytesPerSecond);
                } catch (Learner.TruncatedException e) {
                    throw e;
                } catch (IOException e) {
                    last = last == null || !(e instanceof ConnectException) ? e : last;
                }
            }
        }
        throw new IOException("no leader among " + lines + " (" + (last == null ? "no voters" : last.getMessage()) + ")", last);
    }

    /** How many voters are gone for sure: by their machine's word, or by that of somebody who gives their numbers. */
    long goneVoters(Set<Long> knownAsGone) {
        return servers.stream().filter(Server::isVoter)
                .filter(server -> knownAsGone.contains(server.id()) || server.isGone()).count();
    }

    /**
     * How many voters, whichever they are, share a server with every quorum. Once so many have stopped, nothing can be committed, and
     * their logs have all that was. With weights, or with two voters and an oracle, a single server can be a quorum.
     */
    long votersInEveryQuorum() {
        long voters = servers.stream().filter(Server::isVoter).count();
        boolean hasGroups = Stream.of(lines.split(" ")).anyMatch(line -> line.startsWith(GROUP));
        return hasGroups || voters == 2 ? voters : (voters + 1) / 2;
    }

    /** Whether so many are gone that nothing can be committed any more. */
    boolean hasLostQuorum(Set<Long> knownAsGone) {
        return goneVoters(knownAsGone) >= votersInEveryQuorum();
    }
}
