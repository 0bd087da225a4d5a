package org.lockstep.server.jmx;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.EnsembleServer.Address;
import org.lockstep.server.config.PeerTlsConfig;

/** The beans for the ensemble and its servers, which exist whether or not this server serves. */
@NullMarked
final class PeerBeans implements Bean.Source<PeerState> {
    /** ZooKeeper's number for its only election algorithm. */
    private static final int ELECTION_TYPE = 3;

    private final Supplier<PeerState> states;
    private final String startTime = new Date().toString();

    PeerBeans(Supplier<PeerState> states) {
        this.states = states;
    }

    @Override
    public <R> R ask(Function<PeerState, R> question) {
        return question.apply(states.get());
    }

    private static String ensembleName(EnsembleConfig ensemble) {
        return ServerBeans.DOMAIN + "name0=ReplicatedServer_id" + ensemble.myId();
    }

    /** The name of this server's own bean, below which the others are. */
    static String ownName(EnsembleConfig ensemble) {
        return ensembleName(ensemble) + ",name1=replica." + ensemble.myId();
    }

    Map<String, Supplier<Bean<?>>> all(PeerState now) {
        EnsembleConfig ensemble = now.config().ensemble();
        Map<String, Supplier<Bean<?>>> beans = new LinkedHashMap<>();
        beans.put(ensembleName(ensemble), this::quorum);
        for (EnsembleServer server : ensemble.servers()) {
            beans.put(ensembleName(ensemble) + ",name1=replica." + server.id(), () -> remote(server));
        }
        beans.put(ownName(ensemble), () -> local(ensemble.self()));
        if (now.isLooking()) {
            beans.put(ownName(ensemble) + ",name2=LeaderElection", this::election);
        }
        return beans;
    }

    private static EnsembleConfig ensemble(PeerState state) {
        return state.config().ensemble();
    }

    private Bean<PeerState> quorum() {
        return new Bean<>(this, "The ensemble as seen by this server")
                .with(
                        "Name",
                        String.class,
                        state -> "ReplicatedServer_id" + ensemble(state).myId())
                .with(
                        "QuorumSize",
                        int.class,
                        state -> ensemble(state).voterIds().size())
                .with("InitLimit", int.class, state -> ensemble(state).initLimitTicks())
                .with("SyncLimit", int.class, state -> ensemble(state).syncLimitTicks())
                .with("SslQuorum", boolean.class, state -> {
                    PeerTlsConfig tls = state.config().peerTls();
                    return tls != null && tls.dials();
                })
                .with("PortUnification", boolean.class, state -> {
                    PeerTlsConfig tls = state.config().peerTls();
                    return tls != null && tls.plainToo();
                })
                .with("ObserverElectionDelayMS", long.class, state -> 0L)
                .with("DigestEnabled", boolean.class, state -> true);
    }

    private Bean<PeerState> election() {
        String began = new Date().toString();
        return new Bean<>(this, "This server is waiting for a majority")
                .with("StartTime", String.class, state -> began);
    }

    /** A reconfig may change the server's line while the bean exists. */
    private static EnsembleServer current(PeerState state, EnsembleServer first) {
        EnsembleServer listed = ensemble(state).server(first.id());
        return listed == null ? first : listed;
    }

    private Bean<PeerState> remote(EnsembleServer server) {
        return new Bean<>(this, "One server of the ensemble")
                .with("Name", String.class, state -> "replica." + server.id())
                .with("QuorumAddress", String.class, state -> addresses(current(state, server), Address::quorumPort))
                .with(
                        "ElectionAddress",
                        String.class,
                        state -> addresses(current(state, server), Address::electionPort))
                .with("ClientAddress", String.class, state -> clientAddress(current(state, server)))
                .with(
                        "LearnerType",
                        String.class,
                        state -> current(state, server).observer() ? "OBSERVER" : "PARTICIPANT")
                .with("Leader", boolean.class, state -> state.leaderId() == server.id());
    }

    private Bean<PeerState> local(EnsembleServer self) {
        return remote(self)
                .with("ClientAddress", String.class, PeerBeans::ownClientAddress)
                .with("State", String.class, PeerState::state)
                .with("StartTime", String.class, state -> startTime)
                .with("Tick", int.class, state ->
                        (int) (state.leaderMillis() / state.config().tickTimeMillis()))
                .with("TickTime", int.class, state -> state.config().tickTimeMillis())
                .with("InitLimit", int.class, state -> ensemble(state).initLimitTicks())
                .with("SyncLimit", int.class, state -> ensemble(state).syncLimitTicks())
                .with("MinSessionTimeout", int.class, state -> state.config().minSessionTimeoutMillis())
                .with("MaxSessionTimeout", int.class, state -> state.config().maxSessionTimeoutMillis())
                .with(
                        "MaxClientCnxnsPerHost",
                        int.class,
                        state -> state.config().maxClientCnxns())
                .with("MaxCnxns", int.class, state -> state.config().maxCnxns())
                .with("ElectionType", int.class, state -> ELECTION_TYPE)
                .with("ConfigVersion", long.class, state -> ensemble(state).version())
                .with("QuorumSystemInfo", String.class, state -> ensemble(state).membershipText())
                .with("PartOfEnsemble", boolean.class, state -> ensemble(state).isListed());
    }

    static String addresses(EnsembleServer server, ToIntFunction<Address> port) {
        return server.addresses().stream()
                .map(address -> NetUtil.toSocketAddressString(address.host(), port.applyAsInt(address)))
                .collect(Collectors.joining("|"));
    }

    private static String clientAddress(EnsembleServer server) {
        String host = server.clientHost() == null ? "0.0.0.0" : server.clientHost();
        return server.clientPort() < 0 ? "" : NetUtil.toSocketAddressString(host, server.clientPort());
    }

    private static String ownClientAddress(PeerState state) {
        InetSocketAddress plain = state.config().bindAddress();
        return plain == null
                ? ""
                : NetUtil.toSocketAddressString(plain.getAddress().getHostAddress(), state.clientPort());
    }
}
