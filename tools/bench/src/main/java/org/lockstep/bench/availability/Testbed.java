package org.lockstep.bench.availability;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.client.Clients;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.models.DelayedNetwork;
import org.lockstep.bench.models.SlowFsync;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.scenarios.HotZnode;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.support.Periodic;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** A running ensemble in a trial's {@link Setup}, with the means to make its servers fail. Servers count from 0. */
@NullMarked
final class Testbed implements Closeable {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int ASK_MILLIS = 5000;
    /** Answering mntr costs a server several milliseconds, which would show in the gaps. */
    private static final int POLL_MILLIS = 250;

    private static final int PAUSE_MILLIS = 300;
    private static final int REPEATED_PAUSE_MILLIS = 200;
    private static final int BETWEEN_PAUSES_MILLIS = 800;
    private static final Duration DISTANCE = Duration.ofMillis(20);
    private static final int[][] REGION_ROUND_TRIP_MILLIS = {{}, {30}, {50, 70}};

    private final Trial trial;
    private final Setup setup;
    private final boolean isLockstep;
    private final List<SlowFsync> disks = new ArrayList<>();
    private final @Nullable DelayedNetwork network;
    private final Service service;
    /** ZooKeeper's leader comes first. */
    private final List<Integer> voters = new ArrayList<>();

    private int victims;

    /** Starts the servers, without any delay so far. */
    Testbed(Contender contender, Trial trial) throws IOException {
        this(contender, trial, trial.setup());
    }

    /** With a variant of the trial's setup. */
    Testbed(Contender contender, Trial trial, Setup setup) throws IOException {
        this.trial = trial;
        this.setup = setup;
        isLockstep = contender.side() != Side.APACHE;
        boolean isScenario = Trial.SCENARIOS.contains(trial);
        for (int server = 0; !isScenario && server < setup.servers(); server++) {
            disks.add(new SlowFsync(contender.directory()));
        }
        network = setup.hasProxies() ? new DelayedNetwork(setup.servers(), contender.directory()) : null;
        try {
            service = contender
                    .withServers(isScenario ? contender.options().servers() : setup.servers())
                    .start(this::configure)
                    .withLogName(isScenario ? setup.word() : trial.word());
        } catch (IOException e) {
            closeNetwork();
            throw e;
        }
        IntStream.range(0, setup.voters()).forEach(voters::add);
        if (!isLockstep) {
            Collections.rotate(voters, -service.ensemble().leader(PATIENCE));
        }
    }

    private void configure(ServerOptions server) {
        if (!disks.isEmpty()) {
            server.environment(disks.get(server.serverId() - 1).variables());
        }
        if (network != null) {
            network.attach(server);
        }
        if (setup == Setup.OBSERVER) {
            String key = "server." + setup.servers();
            server.set(key, server.config().getProperty(key) + ":observer");
        }
        if (isLockstep && setup.hasStandby() && server.serverId() == setup.voters()) {
            server.set("standby", "true");
        }
        if (isLockstep && trial == Trial.BUSY_RETURN) {
            server.set("logKeptBytes", Integer.toString(BusyReturn.LOG_KEPT_BYTES));
        }
    }

    Service service() {
        return service;
    }

    ServerProcess server(int index) {
        return service.servers().get(index);
    }

    /** The voter with this position. At ZooKeeper, the first is the leader. */
    int voter(int position) {
        return voters.get(position % voters.size());
    }

    int last() {
        return voter(voters.size() - 1);
    }

    DelayedNetwork network() {
        return Objects.requireNonNull(network, "this setup has no proxies");
    }

    /** Saturates the servers for the JIT compiler. */
    void warmUp(double seconds) throws IOException {
        Bench.run(BenchOptions.of(service.addresses(), Op.MIX)
                .withShape(15, 4)
                .withReadPercent(50)
                .withTimes(seconds, 0));
    }

    /** Starts saturating writers at the first two voters. */
    Clients saturate(int valueBytes) {
        return Clients.saturating(List.of(service.address(voter(0)), service.address(voter(1))), valueBytes);
    }

    /** Writes a znode at one server, and reads it at the same rate at another. */
    HotZnode hotZnode(int writeAt, int readAt, double seconds, double warmupSeconds) throws IOException {
        return HotZnode.measure(
                service.address(writeAt), service.address(readAt), HotZnode.WRITE_RATE, seconds, warmupSeconds);
    }

    /** Applies the setup's delays. They need a write load, because this method waits for a slow fsync. */
    void slowDown() throws IOException {
        if (network != null && setup.hasRegions()) {
            for (int a = 0; a < voters.size(); a++) {
                for (int b = 0; b < a; b++) {
                    network.setDelay(voter(a), voter(b), oneWay(REGION_ROUND_TRIP_MILLIS[a][b]));
                }
            }
        } else if (network != null) {
            network.setDelay(last(), oneWay(trial.delayMillis()));
        }
        for (int server : voters) {
            if (trial.delayMillis() > 0 && setup.hasSlowDisk(server == last())) {
                delayFsyncs(server, trial.delayMillis());
            }
        }
    }

    void restoreDisks() throws IOException {
        for (SlowFsync disk : disks) {
            disk.setMillis(0);
        }
    }

    /** Unless the trial or its setup names one, the voters take turns, without ZooKeeper's leader. */
    int nextVictim(Trial next) throws IOException {
        if (setup == Setup.HEALTHY) {
            int leader = service.leader();
            if (next.hitsLeader()) {
                return leader;
            }
            if (!isLockstep) {
                Collections.rotate(voters, -voters.indexOf(leader));
            }
        }
        if (setup.isLastTheVictim()) {
            return last();
        }
        if (isLockstep && setup == Setup.OBSERVER) {
            String feeder = metric(setup.voters(), "zk_observer_master_id");
            if (!feeder.matches("[1-9]")) {
                throw new IOException("the observer follows no member");
            }
            return Integer.parseInt(feeder) - 1;
        }
        List<Integer> candidates =
                voters.subList(isLockstep ? 0 : 1, voters.size() - (setup.isLastABystander() ? 1 : 0));
        return candidates.get(victims++ % candidates.size());
    }

    /** The servers whose clients are measured: all that neither fail nor are slower than the others. */
    List<Integer> healthy(int victim) {
        return IntStream.range(0, setup.servers())
                .filter(server -> server != victim && !(server == last() && setup.isLastABystander()))
                .boxed()
                .toList();
    }

    void inflict(Fault fault, int victim) throws IOException {
        ServerProcess server = server(victim);
        switch (fault) {
            case KILL -> server.kill();
            case STOP -> server.stop();
            case FREEZE -> server.freeze();
            case PAUSE, PAUSES -> {
                server.freeze();
                Sleep.millis(fault == Fault.PAUSE ? PAUSE_MILLIS : REPEATED_PAUSE_MILLIS);
                server.thaw();
            }
            case HUNG_DISK -> delayFsyncs(victim, Integer.MAX_VALUE);
            default -> throw new IllegalArgumentException(fault.name());
        }
    }

    /** Keeps a server distant, or keeps pausing it, until the result is closed. */
    Closeable sustain(Fault fault, int victim) {
        if (fault == Fault.DISTANT) {
            network().setDelay(victim, DISTANCE);
            return () -> network().setDelay(victim, Duration.ZERO);
        }
        return new Periodic("pauses", BETWEEN_PAUSES_MILLIS, () -> inflict(fault, victim));
    }

    /** Restarts or resumes a server, without waiting for it. */
    void revive(int victim) throws IOException {
        if (server(victim).isAlive()) {
            server(victim).thaw();
        } else {
            server(victim).launch();
        }
    }

    /** A server that left the view with a slow disk would take long to try again. A restart makes it forget that. */
    void restartSlowStandbys() throws IOException {
        for (int server : voters) {
            if (!setup.hasStandby()
                    && setup.hasSlowDisk(server == last())
                    && metric(server, "zk_lockstep_standby").equals("1")) {
                server(server).kill();
                server(server).launch();
            }
        }
    }

    /** Whether all servers serve and, at Lockstep, all voters but a pinned standby are in the view. */
    boolean isComplete() {
        String members = Integer.toString(setup.voters() - (setup.hasStandby() ? 1 : 0));
        return service.isServing()
                && hasOneLeader()
                && (!isLockstep
                        || members.equals(metric(0, "zk_lockstep_view_members"))
                                && (setup.hasStandby() ? "1" : "0").equals(metric(last(), "zk_lockstep_standby")));
    }

    /** A leader that was frozen goes on calling itself that for a moment. */
    private boolean hasOneLeader() {
        return IntStream.range(0, setup.voters())
                        .filter(server -> service.ensemble().mode(server).equals("leader"))
                        .count()
                == 1;
    }

    boolean awaitComplete(Duration limit) throws IOException {
        return Sleep.until(limit, POLL_MILLIS, () -> {
            restartRelapsed();
            return isComplete();
        });
    }

    /** A server that has failed in several rounds would stay on standby for minutes. A planned restart ends that. */
    private void restartRelapsed() throws IOException {
        for (int server : voters) {
            if (isLockstep && metric(server, "zk_lockstep_standby_relapsed").equals("1")) {
                service.log("restarting server %d, which is on standby after repeated faults", server + 1);
                server(server).stop();
                server(server).start();
            }
        }
    }

    /** As {@link Service#awaitHealthy}, after a fault that may be a server's second. */
    void awaitHealthy() throws IOException {
        Sleep.until(PATIENCE, POLL_MILLIS, () -> {
            restartRelapsed();
            return service.isServing() && service.isViewComplete();
        });
        service.awaitHealthy();
    }

    void requireComplete() throws IOException {
        if (!awaitComplete(PATIENCE)) {
            throw new IOException(
                    "a server did not return:\n" + service.ensemble().logTails());
        }
    }

    @Override
    public void close() throws IOException {
        closeNetwork();
        service.close();
    }

    private void closeNetwork() {
        if (network != null) {
            network.close();
        }
    }

    private void delayFsyncs(int server, int millis) throws IOException {
        disks.get(server).setMillis(millis);
        if (!Sleep.until(PATIENCE, 1, disks.get(server)::hasDelayed)) {
            throw new IOException("no fsync of server " + (server + 1) + " was delayed");
        }
    }

    private static Duration oneWay(int roundTripMillis) {
        return Duration.ofMillis(roundTripMillis).dividedBy(2);
    }

    /** Empty if the server does not answer. */
    private String metric(int index, String name) {
        try {
            return FourLetterWord.monitor(server(index).host(), server(index).port(), ASK_MILLIS)
                    .getOrDefault(name, "");
        } catch (IOException silent) {
            return "";
        }
    }
}
