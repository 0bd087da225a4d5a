package org.lockstep.compat.clients;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.lockstep.compat.clients.ReconnectProgram.Disruption;
import org.lockstep.compat.clients.ReconnectProgram.Round;
import org.lockstep.compat.clients.ReconnectProgram.Watch;
import org.lockstep.compat.clients.ReconnectProgram.Write;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Runs a {@link ReconnectProgram} on one service. Each round has two stretches, before and after its disruption, and
 * the result lists what was heard in each.
 */
final class ReconnectRun {
    /**
     * @param disturbed by watch and stretch, the events of the clients that lose their connections
     * @param undisturbed the same for their twins at the writer's server
     * @param all by stretch, every event that any watch could hear at the writer's server
     */
    record Heard(
            Map<Watch, List<List<String>>> disturbed,
            Map<Watch, List<List<String>>> undisturbed,
            List<List<String>> all) {}

    private final ReconnectProgram program;
    private final ServerProcess writersServer;
    private final List<ServerProcess> servers;
    private final Runnable afterKill;
    private final WatchingClients disturbed = new WatchingClients();
    private final WatchingClients twins = new WatchingClients();
    private final Events all = new Events();
    private final Heard heard = new Heard(new HashMap<>(), new HashMap<>(), new ArrayList<>());
    private final String fenceRoot;
    private ZooKeeper writer;
    private int current;

    /** @param servers where the disturbed clients connect in turn */
    ReconnectRun(
            ReconnectProgram program, ServerProcess writersServer, List<ServerProcess> servers, Runnable afterKill) {
        this.afterKill = afterKill;
        this.program = program;
        this.writersServer = writersServer;
        this.servers = servers;
        this.fenceRoot = program.root() + "-fences";
    }

    Heard run() throws Exception {
        try (Relay relay = new Relay(servers.get(current));
                Relay writers = new Relay(writersServer)) {
            writer = new ZooKeeper(writers.connectString(), EnsembleExtension.SESSION_TIMEOUT_MILLIS, event -> {});
            try {
                begin(relay, writers);
                for (Round round : program.rounds()) {
                    run(round, relay, writers);
                }
            } finally {
                disturbed.close();
                twins.close();
                writer.close();
            }
        }
        return heard;
    }

    private void begin(Relay relay, Relay writers) throws Exception {
        create(program.root(), CreateMode.PERSISTENT);
        create(fenceRoot, CreateMode.PERSISTENT);
        for (String path : ReconnectProgram.PATHS) {
            writer.addWatch(program.root() + path, all, AddWatchMode.PERSISTENT);
        }
        disturbed.connect(relay.connectString(), fenceRoot);
        twins.connect(writers.connectString(), fenceRoot);
    }

    private void run(Round round, Relay relay, Relay writers) throws Exception {
        for (Watch watch : round.watches()) {
            disturbed.add(watch);
            twins.add(watch);
        }
        write(round.heard());
        endStretch();

        ServerProcess server = servers.get(current);
        if (round.disruption() == Disruption.PLANNED_STOP) {
            server.stop();
        } else if (round.disruption() == Disruption.KILL) {
            server.kill();
            afterKill.run();
        }
        relay.cut();
        if (!writersServer.isAlive()) {
            writers.cut(); // ZooKeeper can leave a client hanging that connects while it starts
            writersServer.start();
            writers.join();
        } else if (!server.isAlive()) {
            server.start();
        }
        write(round.missed());
        current = round.disruption() == Disruption.CUT ? current : (current + 1) % servers.size();
        relay.joinTo(servers.get(current));
        endStretch();
    }

    private void write(List<Write> writes) throws Exception {
        Await.until("the writer is connected", () -> {
            try {
                return writer.exists("/", false) != null;
            } catch (KeeperException.ConnectionLossException notYet) {
                return false;
            }
        });
        for (Write write : writes) {
            try {
                switch (write.kind()) {
                    case CREATE -> create(write.path(), CreateMode.PERSISTENT);
                    case SET -> writer.setData(write.path(), null, -1);
                    case DELETE -> writer.delete(write.path(), -1);
                }
            } catch (KeeperException.NoNodeException
                    | KeeperException.NodeExistsException
                    | KeeperException.NotEmptyException noChange) {
                // The program does not track the tree.
            }
        }
    }

    private String create(String path, CreateMode mode) throws Exception {
        return writer.create(path, null, Ids.OPEN_ACL_UNSAFE, mode);
    }

    private void endStretch() throws Exception {
        fence();
        fence(); // a replay can bring the first fence ahead of the catch-ups
        Events.fence(writer);
        for (Watch watch : program.watches()) {
            heard.disturbed()
                    .computeIfAbsent(watch, unused -> new ArrayList<>())
                    .add(disturbed.take(watch));
            heard.undisturbed()
                    .computeIfAbsent(watch, unused -> new ArrayList<>())
                    .add(twins.take(watch));
        }
        heard.all().add(all.drain());
    }

    /**
     * Waits without a request from the clients, whose reply would advance their zxids. ZooKeeper drops early fences.
     */
    private void fence() throws Exception {
        List<String> fences = new ArrayList<>();
        Await.until("all clients hear a fence", () -> {
            fences.add(create(fenceRoot + "/", CreateMode.PERSISTENT_SEQUENTIAL));
            return fences.stream().anyMatch(fence -> disturbed.haveAllHeard(fence) && twins.haveAllHeard(fence));
        });
    }
}
