package org.lockstep.ensemble.tcp;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.ServerSettings;

/**
 * Refuses processes that run on a copy of a server's disk. It refuses only the connections that they dial, so a server
 * that answers at its listed address is never locked out. On the event loop.
 */
@NullMarked
final class CopyGuard {
    /** Servers of these protocol versions announce their configured list, but prefer stored addresses to it. */
    private static final int FIRST_CHECKED_VERSION = 3;

    private static final int LAST_CHECKED_VERSION = 6;
    private static final int REMEMBERED_MAX = 64;

    private final TcpTransport transport;
    private final Map<MemberId, String> objections = new LinkedHashMap<>();
    private final Set<Integer> probedIds = new HashSet<>();

    CopyGuard(TcpTransport transport) {
        this.transport = transport;
    }

    /** Why this process is refused; null if it is not. */
    @Nullable
    String objectionTo(MemberId process) {
        return objections.get(process);
    }

    /** Whether an incoming connection must pass {@link #checkSettings} before it is used. */
    boolean needsSettings(PeerConnection connection) {
        return connection.version() >= FIRST_CHECKED_VERSION
                && connection.version() <= LAST_CHECKED_VERSION
                && connection.peerEnsembleId() != null
                && transport.options().filter().detectsCopies();
    }

    /** Ends the connection if it comes from a copy. */
    void checkSettings(PeerConnection connection, ServerSettings settings) {
        MemberId process = connection.member();
        if (transport.options().filter().isCopy(process.serverId(), settings)) {
            connection.end(refuse(
                    process,
                    "its zoo.cfg names no other server of this ensemble, so it seems to be a copy. Upgrade it, or"
                            + " correct its server.N lines"));
        }
    }

    /**
     * Whether a process must be reached at its listed address, where nobody was found, although it claims that address
     * from another host. As in ZooKeeper, a server with a higher id need not be, so that it works behind one-way NAT.
     */
    boolean needsCallback(Channel channel, Hello hello, PeerAddress listed, InetAddress vacantAt) {
        PeerAddress claimed = hello.address();
        return listed.serverId() < transport.self().serverId()
                && transport.hasDirectPeer() // or it may be this server that is behind NAT
                && !vacantAt.isLoopbackAddress()
                && !vacantAt.isAnyLocalAddress()
                && !vacantAt.equals(Sockets.remoteIp(channel))
                && claimed != null
                && (claimed.equals(listed) || AnnouncedAddress.isWildcard(claimed));
    }

    /** Two live processes claim one id. Finds out which of them listens at the listed address, and keeps that one. */
    void onDuplicate(PeerConnection connected, MemberId newcomer, PeerAddress listed, int attempt) {
        if (probedIds.add(listed.serverId())) {
            new Dial(transport, listed, Hello.Kind.LIFELINE, attempt, new Probe(connected, newcomer, listed))
                    .startAtListedHost();
        }
    }

    private String refuse(MemberId process, String reason) {
        String objection = "it claims to be server " + process.serverId() + ", but " + reason;
        objections.put(process, objection);
        if (objections.size() > REMEMBERED_MAX) {
            objections.remove(objections.keySet().iterator().next());
        }
        return objection;
    }

    /** Every release answers a lifeline with its identity, and ignores one that is closed before its first byte. */
    private final class Probe implements Dial.Outcome {
        private final PeerConnection connected;
        private final MemberId newcomer;
        private final PeerAddress listed;

        Probe(PeerConnection connected, MemberId newcomer, PeerAddress listed) {
            this.connected = connected;
            this.newcomer = newcomer;
            this.listed = listed;
        }

        @Override
        public void onWelcome(Channel channel, HelloReader reader, Hello welcome) {
            probedIds.remove(listed.serverId());
            channel.close();
            MemberId original = welcome.member();
            String reason = "that server was found running at " + listed
                    + ". Stop this copy, or give it the server.N lines of its own ensemble";
            if (original.equals(newcomer)) {
                connected.end(refuse(connected.member(), reason));
            } else if (original.equals(connected.member()) && original.diskId().equals(newcomer.diskId())) {
                refuse(newcomer, reason); // or it would take the seat when the original restarts
            }
        }

        @Override
        public void onRefused(Refusal refusal, String text) {
            onFailed(text);
        }

        @Override
        public void onFailed(String why) {
            probedIds.remove(listed.serverId());
        }
    }
}
