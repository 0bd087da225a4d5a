package org.lockstep.server.config;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.fsync.FsyncPolicy;

/**
 * Which servers there are, which of them this is, and how long they wait for each other. A single server is an ensemble of one.
 *
 * @param myId this server's id; one of {@code servers}, unless it follows an ensemble that does not list it
 * @param servers in ascending order of their ids
 * @param standalone true when ZooKeeper would run its standalone server: one server, and {@code standaloneEnabled}
 * @param version of the membership: the suffix of the dynamic file's name, else 0
 * @param listenOnAllIps {@code quorumListenOnAllIPs}: other servers are accepted on every address of the machine
 * @param initLimitTicks {@code initLimit}, shown by {@code conf} and otherwise without effect
 * @param syncLimitTicks {@code syncLimit}: how long clients are held while this server is cut off
 * @param heartbeatMillis {@code heartbeatMillis}: how often a server says that it makes progress
 * @param failureTimeoutMillis {@code failureTimeout}: who has said nothing for so long is voted out; at least 8 {@code
 *     heartbeatMillis}, so that {@link #patienceMillis} is twice as long as a coordinator is silent at most
 * @param slowTimeoutMillis {@code slowTimeout}: who has held back the others' writes for so long is voted out
 * @param restartGraceMillis {@code restartGrace}: how long a restart of all waits for the servers that may know more
 * @param minView views have at least so many members; 1 to the number of voters
 * @param bootstrapExpect so many voters must be there, and blank, to form the first view; a majority to all of them
 * @param transport what carries the order between them
 * @param configuredSelf this server's line in zoo.cfg
 * @param bootstrapWaitMillis {@code bootstrap.wait}; 0 when an empty server does not look for an existing ensemble
 * @param membersFile where this server remembers its ensemble; null when there is no zoo.cfg
 */
public record EnsembleConfig(int myId, List<EnsembleServer> servers, boolean standalone, long version, boolean listenOnAllIps,
        int initLimitTicks, int syncLimitTicks, int heartbeatMillis, int failureTimeoutMillis, int slowTimeoutMillis,
        int restartGraceMillis, int minView, int bootstrapExpect, TransportConfig transport, EnsembleServer configuredSelf,
        int bootstrapWaitMillis, MembersFile membersFile) {
    /** What a request may grow by on its way into a slot: who sent it, with which identities. */
    private static final int REQUEST_OVERHEAD_BYTES = 1 << 20;
    /** Slots of this size are accepted from other servers, whose {@code jute.maxbuffer} may be larger than this one's. */
    private static final int SLOT_BYTES_MIN = 61 << 20;

    public EnsembleConfig {
        servers = List.copyOf(servers);
    }

    /** How many servers there are, observers included. */
    public int size() {
        return servers.size();
    }

    /** The servers that vote, in ascending order. */
    public List<Integer> voterIds() {
        return ServerList.voterIds(servers);
    }

    /** The servers that only follow, in ascending order. */
    public List<Integer> observerIds() {
        return servers.stream().filter(EnsembleServer::observer).map(EnsembleServer::id).toList();
    }

    /** The server with this id, or null. */
    public EnsembleServer server(int id) {
        return servers.stream().filter(server -> server.id() == id).findFirst().orElse(null);
    }

    /** This server's line; that of zoo.cfg when the ensemble does not list it. */
    public EnsembleServer self() {
        return isListed() ? server(myId) : configuredSelf;
    }

    public boolean isListed() {
        return server(myId) != null;
    }

    /** Whether this server is the only one. */
    public boolean isAlone() {
        return size() == 1 && isListed();
    }

    public boolean isObserver() {
        return self().observer();
    }

    /**
     * Where to listen for other servers: the own line's quorum port, on its host or, with {@link #listenOnAllIps}, on all
     * addresses. A host is not resolved yet. Only to be asked of a configuration with a server line.
     */
    public InetSocketAddress peerBindAddress() {
        EnsembleServer.Address own = self().address();
        return listenOnAllIps ? new InetSocketAddress(own.quorumPort())
            : InetSocketAddress.createUnresolved(own.host(), own.quorumPort());
    }

    /** Where to reach the other servers, voters and observers, in ascending order of their ids. */
    public List<PeerAddress> peers() {
        return servers.stream().filter(server -> server.id() != myId).map(EnsembleServer::peerAddress).toList();
    }

    /** What clients read in {@code /zookeeper/config}: the server lines and {@code version=}; empty when {@link #standalone}. */
    public String membershipText() {
        if (standalone) {
            return "";
        }
        return ServerList.write(servers) + "version=" + Long.toHexString(version);
    }

    /**
     * The same server among these others.
     *
     * @param all in ascending order of their ids
     * @param newVersion of the membership
     */
    public EnsembleConfig with(List<EnsembleServer> all, long newVersion) {
        int voters = ServerList.voterIds(all).size();
        int majority = voters / 2 + 1;
        return new EnsembleConfig(myId, all, false, newVersion, listenOnAllIps, initLimitTicks, syncLimitTicks, heartbeatMillis,
            failureTimeoutMillis, slowTimeoutMillis, restartGraceMillis, isMajorityView() ? majority : Math.min(minView, voters), voters,
            transport, configuredSelf, bootstrapWaitMillis, membersFile);
    }

    /** Whether views are to have a majority of the voters, however many there are, and no more. */
    public boolean isMajorityView() {
        return minView == voterIds().size() / 2 + 1;
    }

    /** Who belongs to the ensemble, and where to reach them, for the core. */
    public Roster roster(long rosterVersion) {
        return new Roster(rosterVersion, voterIds(), observerIds(), servers.stream().filter(server -> !server.addresses().isEmpty())
            .map(EnsembleServer::peerAddress).toList());
    }

    /**
     * How long a rival leaves a coordinator that says nothing alone: four heartbeats at least, twice the time after which a
     * coordinator repeats itself.
     */
    public int patienceMillis() {
        return failureTimeoutMillis / 2;
    }

    /**
     * What the core has to know.
     *
     * @param maxUnsyncedMillis lazy policies: how far the medium may be behind
     * @param requestBytesMax the largest request frame of a client: a slot must hold it
     * @param ensembleId the ensemble's id should this process form the first view
     */
    public EnsembleOptions options(FsyncPolicy policy, int maxUnsyncedMillis, int requestBytesMax, UUID ensembleId) {
        EnsembleOptions defaults = EnsembleOptions.of(voterIds(), policy, ensembleId);
        int slotBytesMax = (int) Math.min(Integer.MAX_VALUE - 8L,
            Math.max(SLOT_BYTES_MIN, (long) requestBytesMax + REQUEST_OVERHEAD_BYTES));
        return new EnsembleOptions(voterIds(), policy, nanos(heartbeatMillis), nanos(failureTimeoutMillis),
            nanos(slowTimeoutMillis), nanos(restartGraceMillis), nanos(maxUnsyncedMillis), nanos(patienceMillis()), minView,
            bootstrapExpect, defaults.windowSlots(), defaults.windowBytes(), slotBytesMax, ensembleId);
    }

    private static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
