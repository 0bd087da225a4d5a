package org.lockstep.server.http;

import static org.lockstep.server.http.Command.Need.ADMINISTRATOR;
import static org.lockstep.server.http.Command.Need.NOTHING;
import static org.lockstep.server.http.Command.Need.SERVING;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.lockstep.server.admin.EnsembleStatus;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.EnsembleServer.Address;

/** The commands that tell of the other servers. Fields and their order are ZooKeeper's; the leader is the member of rank 0. */
final class EnsembleCommands {
    private static final int ZXID_COUNTER_BITS = 32;

    static final List<Command> ALL = List.of(
            Command.of(SERVING, EnsembleCommands::leader, "leader", "lead"),
            Command.of(SERVING, EnsembleCommands::observers, "observers", "obsr"),
            Command.of(ADMINISTRATOR, self -> Map.of(), "observer_connection_stat_reset", "orst"),
            Command.of(SERVING, self -> Map.of("current_config", votingView(self)), "voting_view"),
            new Command(List.of("zabstate"), NOTHING, EnsembleCommands::zabState));

    private EnsembleCommands() {}

    private static Map<String, Object> leader(ServerFacts self) {
        EnsembleStatus status = self.ensemble();
        if (status == null) {
            return Map.of("error", "server is not initialized");
        }
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("is_leader", status.rank() == 0);
        if (!status.members().isEmpty()) {
            int leader = status.members().get(0);
            EnsembleServer server = self.config().ensemble().server(leader);
            data.put("leader_id", server == null ? leader : server.configuredId());
            data.put("leader_ip", server == null ? "" : server.address().host());
        }
        return data;
    }

    private static Map<String, Object> observers(ServerFacts self) {
        EnsembleStatus status = self.ensemble();
        List<Object> observers = new ArrayList<>();
        if (status != null && status.rank() == 0) {
            for (int id : status.observers()) {
                Map<String, Object> observer = new LinkedHashMap<>();
                EnsembleServer server = self.config().ensemble().server(id);
                observer.put("remote_socket_address", server == null ? "" : endpoint(server.address(), Address::quorumPort));
                observer.put("sid", server == null ? id : server.configuredId());
                observers.add(observer);
            }
        }
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("synced_observers", observers.size());
        data.put("observers", observers);
        return data;
    }

    private static Map<String, Object> votingView(ServerFacts self) {
        Map<String, Object> data = new LinkedHashMap<>();
        if (self.ensemble() == null) {
            return data;
        }
        EnsembleConfig config = self.config().ensemble();
        for (int id : config.voterIds()) {
            EnsembleServer server = config.server(id);
            Map<String, Object> voter = new LinkedHashMap<>();
            voter.put("server_addresses", endpoints(server, Address::quorumPort));
            voter.put("election_addresses", endpoints(server, Address::electionPort));
            voter.put("client_address", clientAddress(server, self));
            voter.put("learner_type", "participant");
            data.put(Long.toString(server.configuredId()), voter);
        }
        return data;
    }

    /** What other servers take clients on is known only if their lines say so. */
    private static String clientAddress(EnsembleServer server, ServerFacts self) {
        if (server.id() == self.config().ensemble().myId()) {
            InetSocketAddress plain = self.config().bindAddress();
            return plain == null ? "" : NetUtil.toSocketAddressString(plain.getAddress().getHostAddress(), self.clientPort());
        }
        return server.clientPort() < 0 ? ""
                : NetUtil.toSocketAddressString(server.clientHost() == null ? "0.0.0.0" : server.clientHost(), server.clientPort());
    }

    private static String endpoint(Address address, ToIntFunction<Address> port) {
        return NetUtil.toSocketAddressString(address.host(), port.applyAsInt(address));
    }

    private static List<String> endpoints(EnsembleServer server, ToIntFunction<Address> port) {
        return server.addresses().stream().map(address -> endpoint(address, port)).toList();
    }

    private static Map<String, Object> zabState(Facts facts, Query query) {
        Map<String, Object> known = facts.ask(self -> self.config().ensemble().standalone() ? null : zabState(self));
        if (known != null) {
            return known;
        }
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("voting", false);
        data.put("zabstate", "");
        return data;
    }

    private static Map<String, Object> zabState(ServerFacts self) {
        EnsembleConfig config = self.config().ensemble();
        boolean serving = self.isServing();
        long zxid = self.lastZxid();
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("myid", self.config().configuredServerId());
        data.put("is_leader", serving && self.ensemble().rank() == 0);
        data.put("quorum_address", address(config.self(), Address::quorumPort));
        data.put("election_address", address(config.self(), Address::electionPort));
        data.put("client_address", clientAddress(config.self(), self));
        data.put("voting", !config.isObserver());
        data.put("last_zxid", "0x" + Long.toHexString(zxid));
        data.put("zab_epoch", zxid >>> ZXID_COUNTER_BITS);
        data.put("zab_counter", zxid & (1L << ZXID_COUNTER_BITS) - 1);
        data.put("zabstate", serving ? "broadcast" : "election");
        return data;
    }

    private static Map<String, Object> address(EnsembleServer server, ToIntFunction<Address> port) {
        List<String> all = endpoints(server, port);
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("empty", all.isEmpty());
        data.put("all_addresses", all);
        data.put("wildcard_addresses", server.addresses().stream().map(address -> "0.0.0.0:" + port.applyAsInt(address)).toList());
        data.put("all_ports", server.addresses().stream().mapToInt(port).boxed().toList());
        data.put("all_host_strings", server.addresses().stream().map(Address::host).toList());
        data.put("reachable_address", all.get(0));
        data.put("all_reachable_addresses", all);
        data.put("all_reachable_addresses_or_all", all);
        data.put("reachable_or_one", all.get(0));
        data.put("one", all.get(0));
        return data;
    }
}
