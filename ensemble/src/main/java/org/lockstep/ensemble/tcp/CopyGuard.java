package org.lockstep.ensemble.tcp;

import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.PeerAddress;

/**
 * Refuses processes that run on a copy of a server's disk. It refuses only the connections that they dial, so a server
 * that answers at its listed address is never locked out. On the event loop.
 */
@NullMarked
final class CopyGuard {
    private static final int REMEMBERED_MAX = 64;
    private static final long DIRECT_PEER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final TcpTransport transport;
    private final Map<MemberId, String> objections = new LinkedHashMap<>();
    private final Set<Integer> probedIds = new HashSet<>();
    private final long createdNanos;
    private boolean hadDirectPeer;

    CopyGuard(TcpTransport transport) {
        this.transport = transport;
        this.createdNanos = transport.nanoTime();
    }

    /** Why this process is refused; null if it is not. */
    @Nullable
    String objectionTo(MemberId process) {
        return objections.get(process);
    }

    /** A peer is connected at the address where it is dialed. */
    void onDirectPeer() {
        hadDirectPeer = true;
    }

    /**
     * Refuses a process that claims its listed address from another host, so that it has to answer there. As in
     * ZooKeeper, a server with a higher id need not, so that it works behind one-way NAT. Nor need one that is listed
     * by name, because the name may still lead to its former host.
     *
     * @param vacant whether the last dial of {@code listed} found nobody
     * @return whether it was refused
     */
    boolean refuseUntilCalledBack(Channel channel, Hello hello, PeerAddress listed, boolean vacant) {
        InetAddress home = NetUtil.createInetAddressFromIpAddressString(listed.host());
        boolean isElsewhere = home != null
                && !home.isLoopbackAddress()
                && !home.isAnyLocalAddress()
                && !home.equals(Sockets.remoteIp(channel));
        PeerAddress claimed = hello.address();
        boolean claimsHome = claimed.equals(listed) || AnnouncedAddress.isWildcard(claimed);
        if (!isElsewhere || !claimsHome || listed.serverId() > transport.self().serverId() || isBehindNat()) {
            return false;
        }
        String why = "it claims to be server " + listed.serverId() + ", but connects from another host than " + listed
                + ". It can join once it answers there. If it is a copy, give it the server.N lines of its own ensemble";
        if (!vacant) {
            HelloReader.refuse(channel, Refusal.NOT_NEEDED, why); // normal for a host with several addresses
        } else {
            transport.refuse(channel, Refusal.DUPLICATE_ID, why);
        }
        return true;
    }

    /** Such a server may be unable to call anybody back, and every peer seems to come from another host. */
    private boolean isBehindNat() {
        return !hadDirectPeer && transport.nanoTime() - createdNanos > DIRECT_PEER_WAIT_NANOS;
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
