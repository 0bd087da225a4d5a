package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;

import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.lockstep.ensemble.core.ViewRecord;

/** One run of some servers and their clients: trouble first, then calm, in which everything must come right. */
final class Simulation {
    private static final long STARTS_NANOS = 200 * World.MILLI;
    /** So long it may take until all are in one view again, and have answered what waits. */
    private static final long MEND_NANOS = 40 * World.SECOND;
    private static final int RELAPSE_TIMEOUTS_MAX = 512;

    private final SimConfig config;
    private final boolean realLog;
    private final World world;
    private final Network network;
    private Checker checker;
    private Histories histories;
    private Farewells farewells;
    private final Divergence divergence;
    private final WallClocks wallClocks;
    private final Nemesis nemesis;
    private final SimSettings settings;
    private final MembershipOperator operator;
    private final SubtreeLoad subtrees;
    private final Machine[] machines;
    private final List<Client> clients = new ArrayList<>();
    private final SessionLifetimes lifetimes = new SessionLifetimes(this);
    private final Map<ByteBuffer, Long> offeredBytes = new HashMap<>();
    private long demotions;
    private boolean isAwaitingWhole;
    private boolean hasAllDisks;
    private boolean coldCaches;
    private boolean hasRestoredDisks;

    /** What a run came to. */
    record Result(long hash, long answered, long views, long barriers, long expiries, long copies) {}

    /** @param trace where to print each step, or null */
    Simulation(SimConfig config, PrintStream trace) {
        this(config, trace, false);
    }

    /** @param realLog whether the real log runs as well, on files: one simulation at a time then */
    Simulation(SimConfig config, PrintStream trace, boolean realLog) {
        this.realLog = realLog;
        this.config = config;
        this.world = new World(config.seed(), trace);
        this.checker = new Checker(this);
        this.histories = new Histories(world);
        this.divergence = new Divergence(this);
        this.farewells = new Farewells(checker);
        this.network = new Network(world, checker, () -> settings().rollout(), config.servers(), config.delayNanos());
        this.wallClocks = new WallClocks(this);
        this.nemesis = new Nemesis(this);
        this.settings = new SimSettings(this, config);
        this.operator = new MembershipOperator(this);
        this.subtrees = new SubtreeLoad(this);
        this.machines = new Machine[config.servers() + 1];
        for (int id = 1; id < machines.length; id++) {
            machines[id] = new Machine(this, config, id);
        }
    }

    /** Makes servers {@linkplain ColdCache fetch} what they read. To be called before the run. */
    Simulation withColdCaches() {
        coldCaches = true;
        return this;
    }

    boolean hasColdCaches() {
        return coldCaches;
    }

    SimConfig config() {
        return config;
    }

    World world() {
        return world;
    }

    Network network() {
        return network;
    }

    Checker checker() {
        return checker;
    }

    SessionLifetimes lifetimes() {
        return lifetimes;
    }

    Histories histories() {
        return histories;
    }

    Divergence divergence() {
        return divergence;
    }

    Farewells farewells() {
        return farewells;
    }

    WallClocks wallClocks() {
        return wallClocks;
    }

    Nemesis nemesis() {
        return nemesis;
    }

    SimSettings settings() {
        return settings;
    }

    MembershipOperator operator() {
        return operator;
    }

    SubtreeLoad subtrees() {
        return subtrees;
    }

    List<Client> clients() {
        return clients;
    }

    int servers() {
        return config.servers();
    }

    Machine machine(int serverId) {
        return machines[serverId];
    }

    /** Whether the next step of a server that matters is to be its last. */
    boolean mayCrash() {
        return world.now() < config.calmNanos() && world.oneIn(config.crashPerStep());
    }

    Result run() {
        for (int id = 1; id <= servers(); id++) {
            machine(id).overrides.warmUpNanos = (config.seed() + id) % 3 * World.SECOND / 2;
        }
        return runAndClean(this::runAll);
    }

    /** Starts the servers and clients, and runs {@code script} once they have formed a view. */
    <T> T runScript(Supplier<T> script) {
        return runAndClean(() -> {
            begin();
            require(world.runTo(this::isWhole, MEND_NANOS), "no first view%n%s", this);
            return script.get();
        });
    }

    private <T> T runAndClean(Supplier<T> steps) {
        try {
            return steps.get();
        } finally {
            world.end();
            Arrays.stream(machines).skip(1).forEach(Machine::deleteFiles);
        }
    }

    boolean hasHadLowDisk() {
        return Arrays.stream(machines).skip(1).map(Machine::volume).anyMatch(Volume::hasHadSize);
    }

    /** The size of each state that was offered to another server, by its mark. A real header includes it. */
    Map<ByteBuffer, Long> offeredBytes() {
        return offeredBytes;
    }

    boolean usesRealLog() {
        return realLog;
    }

    private void begin() {
        for (int id = 1; id <= servers(); id++) {
            world.after(world.some(STARTS_NANOS), machines[id]::start);
        }
        for (int i = 0; i < config.clients(); i++) {
            addClient();
        }
        checkPeriodically();
    }

    private void checkPeriodically() {
        lifetimes.sample();
        hasAllDisks = hasAllDisks || isWhole() && (config.changesMembership() || isViewOfAll());
        Arrays.stream(machines).skip(1).map(Machine::frontend).filter(Objects::nonNull).forEach(SimFrontend::checkMemory);
        world.after(SessionLifetimes.SAMPLE_NANOS, this::checkPeriodically);
    }

    /** Whether all voters have been in one view since the last disk was lost. */
    boolean hasAllDisks() {
        return hasAllDisks;
    }

    void diskLost() {
        hasAllDisks = false;
    }

    private Result runAll() {
        if (config.hasFleet()) {
            Fleet.start(this);
        }
        if (config.hasIllnesses()) {
            Illness.schedule(this);
        }
        wallClocks.start();
        begin();
        nemesis.start();
        settings.start();
        operator.start();
        world.runUntil(config.calmNanos());
        calm();
        world.runUntil(config.endNanos());
        awaitWhole();
        divergence.runUnderLoad();
        finish();
        require(config.lasting() != SimConfig.Lasting.NOTHING || counted().stream().allMatch(settings::hasLastLevel),
                "the feature level does not rise%n%s", this);
        wallClocks.requireOneTime(counted());
        divergence.runTies();
        return new Result(world.hash(), checker.acknowledged(), machines[1].replica().status().applied().viewId(), checker.barriers(),
                checker.expiries(), copies());
    }

    /** Only a voter that has relapsed may take longer than {@link #MEND_NANOS}. */
    void awaitWhole() {
        long deadline = world.now() + MEND_NANOS + RELAPSE_TIMEOUTS_MAX * Timeouts.of(config).failureNanos();
        isAwaitingWhole = true;
        while (!world.runTo(this::isWhole, MEND_NANOS)) {
            require(world.now() < deadline && counted().stream().anyMatch(Machine::hasRelapsed),
                    "no view of all after the faults have ended%n%s", this);
        }
        isAwaitingWhole = false;
    }

    /** How long clients pause between requests. The minutes until a relapsed voter returns are cheaper to simulate with few. */
    long thinkNanos() {
        return isAwaitingWhole && counted().stream().anyMatch(Machine::hasRelapsed) ? 20 * World.SECOND : config.thinkNanos();
    }

    /** The faults have ended: every client is answered again and leaves, and then the states and histories are checked. */
    void finish() {
        awaitWhole();
        long[] before = clients.stream().mapToLong(Client::answered).toArray();
        require(world.runTo(() -> allAnswered(before), MEND_NANOS), "a client is not answered after the faults have ended%n%s",
                this);
        clients.forEach(Client::fallSilent);
        require(world.runTo(this::isQuiet, MEND_NANOS), "sessions do not end, or the states differ%n%s", this);
        counted().forEach(machine -> checker.finalState(machine.serverId(), machine.state()));
        counted().forEach(machine -> subtrees.checkFinalState(machine.state()));
        if (!hasRestoredDisks) { // otherwise the registers begin with values that nobody is known to have written
            histories.requireLinearizable(checker::isLost);
        }
    }

    private long copies() {
        long copies = 0;
        for (int id = 1; id <= servers(); id++) {
            copies += machines[id].copies();
        }
        return copies;
    }

    Client addClient() {
        Client client = new Client(this, clients.size() + 1, 2000 + 500 * world.random().nextInt(4));
        clients.add(client);
        client.start();
        return client;
    }

    /** A client dies; another one comes. */
    void replaceClient() {
        clients.get(world.random().nextInt(clients.size())).fallSilent();
        addClient();
    }

    private void calm() {
        world.trace(0, "calm", 0);
        network.heal();
        for (int id = 1; id <= servers(); id++) {
            machines[id].disk().calm();
            machines[id].slowDown(1);
            world.after(world.some(STARTS_NANOS), machines[id]::start);
        }
        world.after(5 * World.SECOND, network::heal);
        world.after(STARTS_NANOS, this::sufferForGood);
    }

    /** Not before the others can do without the victim. */
    private void sufferForGood() {
        if (needsVictim()) {
            world.after(100 * World.MILLI, this::sufferForGood);
            return;
        }
        Machine victim = machines[config.voters()];
        world.trace(victim.serverId(), "suffers for good " + config.lasting(), 0);
        switch (config.lasting()) {
            case NOTHING -> { }
            case DEAD -> victim.die(world.oneIn(2));
            case STUCK_DISK -> victim.disk().stick(true);
            case BROKEN_LINK -> network.cutForGood(1, victim.serverId());
        }
    }

    /** The first view needs all. Under a non-durable policy, a running server with a hung disk may have the only copy of the last writes. */
    private boolean needsVictim() {
        if ((config.losesDisks() || config.bootstrapExpect() < config.voters()) && !hasAllDisks) {
            return true; // the others would have no majority of the disks
        }
        return switch (config.lasting()) {
            case STUCK_DISK -> !isViewOfAll()
                    && Arrays.stream(machines).skip(1).map(Machine::disk).anyMatch(disk -> disk.installed == null || disk.lazy);
            case DEAD, BROKEN_LINK -> Arrays.stream(machines).skip(1).allMatch(machine -> machine.disk().installed == null);
            case NOTHING -> false;
        };
    }

    private boolean isViewOfAll() {
        ViewRecord view = machines[1].isUp() ? machines[1].replica().status().view() : null;
        return view != null && view.members().size() == config.voters()
                && view.members().stream().allMatch(member -> machines[member.serverId()].isUp()
                        && view.equals(machines[member.serverId()].replica().status().view()));
    }

    /** The machines that must work in the end. */
    private List<Machine> counted() {
        return Arrays.stream(machines).skip(1).filter(machine -> !config.isLeftOut(machine.serverId()))
                .filter(machine -> operator.lists(machine.serverId())).toList();
    }

    /** All voters are in one view, but for one that cannot be, and every server serves that can. */
    boolean isWhole() {
        if (config.changesMembership()) {
            return operator.isWhole();
        }
        ViewRecord view = machines[1].isUp() ? machines[1].replica().status().view() : null;
        if (config.lasting() == SimConfig.Lasting.BROKEN_LINK && view == null && machines[config.voters()].isUp()) {
            view = machines[config.voters()].replica().status().view();
        }
        int missing = config.lasting() == SimConfig.Lasting.NOTHING ? 0 : 1;
        if (view == null || view.members().size() < config.voters() - missing) {
            return false;
        }
        for (Machine machine : counted()) {
            SimFrontend frontend = machine.frontend();
            boolean isMember = view.members().stream().anyMatch(member -> member.serverId() == machine.serverId());
            if (frontend == null || !frontend.isServing() || isMember && !view.equals(machine.replica().status().view())) {
                return false;
            }
        }
        return true;
    }

    /** As {@link #isWhole}, but a voter that has crashed repeatedly may still be a standby. */
    boolean doAllServe() {
        List<Machine> all = counted();
        return all.stream().allMatch(machine -> machine.frontend() != null && machine.frontend().isServing())
                && (isWhole() || all.stream().anyMatch(Machine::hasRelapsed));
    }

    private boolean allAnswered(long[] before) {
        for (int i = 0; i < before.length; i++) {
            if (clients.get(i).isActive() && clients.get(i).answered() == before[i]) {
                return false;
            }
        }
        return true;
    }

    /** Every session has ended, and all states are the same. */
    private boolean isQuiet() {
        long digest = counted().get(0).state().digest();
        return counted().stream().map(Machine::state)
                .allMatch(state -> state.sessionCount() == 0 && state.digest() == digest);
    }

    @Override
    public String toString() {
        StringBuilder out = new StringBuilder(config.toString());
        for (int id = 1; id <= servers(); id++) {
            out.append('\n').append(machines[id]);
        }
        clients.forEach(client -> out.append('\n').append(client));
        return out.toString();
    }

    void noteDemotion() {
        demotions++;
    }

    /** How often a member has moved to standby. */
    long demotions() {
        return demotions;
    }

    /** Disks are restored while all servers are down. New clients take over, and of the earlier writes only {@code kept} must survive. */
    void beginAfterRestore(Set<String> kept) {
        hasRestoredDisks = true;
        clients.forEach(Client::fallSilent);
        checker = checker.keepingOnly(kept);
        histories = new Histories(world);
        farewells = new Farewells(checker);
        for (int i = 0; i < config.clients(); i++) {
            addClient();
        }
    }

    boolean hasRestoredDisks() {
        return hasRestoredDisks;
    }
}
