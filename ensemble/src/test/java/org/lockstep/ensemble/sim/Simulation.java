package org.lockstep.ensemble.sim;

import java.io.PrintStream;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;

/** One run: virtual time, events in order, everything random from one seed. */
final class Simulation {
    /** Longer than the longest queue can take with the slowest disks. */
    private static final long QUEUES_NANOS = 20 * SimConfig.SECOND;

    /** So much longer it may take until a server that was put out again and again is trusted. */
    private static final long TRUST_NANOS = 8 * SimConfig.SECOND;

    /** Rule P1: the longest penalty that a voter sets itself. The members may know of fewer strikes. */
    private static final long PENALTY_NANOS = 128 * SimConfig.FAILURE_TIMEOUT_NANOS;

    /** The longest that a voter stays on standby after a relapse. */
    private static final long RELAPSE_NANOS = 512 * SimConfig.FAILURE_TIMEOUT_NANOS;

    /** Where this thread's runs print each step, or null. */
    static final ThreadLocal<PrintStream> DEFAULT_TRACE = ThreadLocal.withInitial(() -> Boolean.getBoolean("sim.trace") ? System.out : null);

    private final SimConfig config;
    private final SplittableRandom random;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final SimNode[] nodes;
    private final Network network;
    private final Clients clients;
    private Checker checker;
    private final Freshness freshness = new Freshness();
    private final Nemesis nemesis;
    private final SimSettings settings;
    private final PrintStream trace;
    private long now;
    private long sequence;
    private long hash = 1;
    private int victim;

    private record Event(long at, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(at, other.at);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }
    }

    /** What a run came to. */
    record Result(long hash, long acknowledged, long views, long restarts, long cuts, long slots, long events) {}

    Simulation(SimConfig config) {
        this(config, DEFAULT_TRACE.get());
    }

    /** {@code trace}: where to print each step, or null. */
    Simulation(SimConfig config, PrintStream trace) {
        this.config = config;
        this.trace = trace;
        if (trace != null) {
            trace.println(config + ", " + config.levels());
        }
        random = new SplittableRandom(config.seed());
        nodes = new SimNode[config.servers() + 1];
        checker = new Checker(config, freshness);
        network = new Network(this, config);
        clients = new Clients(this, config);
        nemesis = new Nemesis(this, config);
        settings = new SimSettings(this, config);
        for (int i = 1; i < nodes.length; i++) {
            nodes[i] = new SimNode(this, config, i);
        }
    }

    long now() {
        return now;
    }

    SplittableRandom random() {
        return random;
    }

    Network network() {
        return network;
    }

    Clients clients() {
        return clients;
    }

    Checker checker() {
        return checker;
    }

    /** Disks are about to be restored. */
    void allowBranches(History beforeCopies) {
        checker = new BranchChecker(this, config, beforeCopies);
        freshness.disable();
    }

    SimSettings settings() {
        return settings;
    }

    Freshness freshness() {
        return freshness;
    }

    /** The server that suffers lastingly and need not work; 0: none. */
    int victim() {
        return victim;
    }

    SimNode node(int serverId) {
        return nodes[serverId];
    }

    void at(long time, Runnable action) {
        events.add(new Event(Math.max(time, now), sequence++, action));
    }

    void after(long nanos, Runnable action) {
        at(now + nanos, action);
    }

    /** Starts the servers and the clients. */
    void begin() {
        for (int i = 1; i < nodes.length; i++) {
            after(random.nextLong(200 * SimConfig.MILLI), nodes[i]::start);
        }
        clients.start();
    }

    Result run() {
        begin();
        nemesis.start();
        at(config.calmNanos(), this::endFaults);
        long calm = config.endNanos() - config.calmNanos();
        runUntil(config.calmNanos() + calm * 5 / 8);
        while (now < config.calmNanos() + calm * 7 / 8 + TRUST_NANOS && !hasOneView()) {
            runUntil(now + 50 * SimConfig.MILLI);
        }
        awaitRelapsedVoters();
        awaitPenalties();
        if (asksForRecovery() || isSplitEvenly()) {
            return result();
        }
        if (!hasOneView() && !lacksOnlySlowDisks()) {
            throw new SimulationFailure("no view of all after the faults have ended\n" + states()
                    + (config.changesVoters() ? "asked for last: " + SimRoster.at(checker.order()).newest() + ", " + checker.lastDecided() : ""));
        }
        clients.spread(working());
        long[] before = clients.acknowledgedBy();
        runUntil(Math.max(config.endNanos(), now + calm / 8));
        for (int i = 0; i < 30 && idle(before) != 0; i++) {
            runUntil(now + 100 * SimConfig.MILLI);
        }
        if (idle(before) != 0) {
            throw new SimulationFailure("server " + idle(before) + " answers nobody after the faults have ended\n" + states());
        }
        demandAnswers();
        for (int i : working()) {
            if (nodes[i].readsWaitSince(now - 3 * SimConfig.SECOND)) {
                throw new SimulationFailure("server " + i + " never answers a read\n" + states());
            }
        }
        return result();
    }

    /** Whether the voters wait for an operator, because a restored state may have skipped a slot of the newest log. */
    boolean asksForRecovery() {
        return IntStream.rangeClosed(1, config.members()).anyMatch(id -> nodes[id].cause().contains("fits the newest log"));
    }

    /** Restored disks have left two histories. Neither has a majority, so only an operator can choose. */
    private boolean isSplitEvenly() {
        return checker.lastDecided() != null && checker.lastDecided().voters().stream()
                .allMatch(voter -> !nodes[voter.serverId()].serves() && nodes[voter.serverId()].cause().contains("from another history"));
    }

    /** A voter whose disk is always slow may hold up writes whenever it returns, and then rightly stays a standby. */
    private boolean lacksOnlySlowDisks() {
        return !config.changesVoters() && working().stream().allMatch(id -> nodes[id].serves() && (id > config.members()
                || checker.lastDecided().equals(nodes[id].view())
                || nodes[id].hasSlowDisk() && nodes[id].standbys().get(id) == StandbyReason.RELAPSED));
    }

    Result result() {
        return new Result(hash, checker.acknowledgements(), checker.views(), checker.restarts(), checker.cuts(),
                nodes[1].applied().count, sequence);
    }

    private void awaitPenalties() {
        while (now < config.calmNanos() + PENALTY_NANOS + TRUST_NANOS && !hasOneView()
                && working().stream().allMatch(id -> nodes[id].serves())) {
            runUntil(now + SimConfig.SECOND);
        }
    }

    /** Their wait is longer than the rest of the run, so in most seeds an operator ends it with a planned restart. */
    private void awaitRelapsedVoters() {
        long last = now + RELAPSE_NANOS;
        for (long end = now; now <= end && !hasOneView(); runUntil(now + SimConfig.SECOND)) {
            List<Integer> relapsed = working().stream().distinct()
                    .filter(id -> nodes[id].serves() && nodes[id].standbys().get(id) == StandbyReason.RELAPSED).toList();
            end = now < last && !relapsed.isEmpty() ? now + TRUST_NANOS : end;
            if (config.seed() % 11 != 0) {
                relapsed.forEach(new Sickness(this, config)::stop);
            }
        }
    }

    /**
     * Nothing may be forgotten. How long an answer takes is another matter: with a window of one slot, slow disks, and all
     * clients at one server before they were spread, what has queued there takes seconds. So when somebody has waited for long
     * all clients fall silent, and then every queue must come to its end.
     */
    void demandAnswers() {
        if (clients.forgotten() == null) {
            return;
        }
        clients.fallSilent();
        long last = now + QUEUES_NANOS;
        while (now < last && clients.waits()) {
            runUntil(now + 100 * SimConfig.MILLI);
        }
        if (clients.waits()) {
            throw new SimulationFailure(clients.forgotten() + "\n" + states());
        }
    }

    void runUntil(long time) {
        runUntil(time, () -> false);
    }

    /** Stops early, and returns true, after the first event that leaves {@code condition} true. */
    boolean runUntil(long time, BooleanSupplier condition) {
        while (!events.isEmpty() && events.peek().at() <= time) {
            Event event = events.poll();
            now = event.at();
            event.action().run();
            if (condition.getAsBoolean()) {
                return true;
            }
        }
        now = time;
        return false;
    }

    private void endFaults() {
        trace(0, "faults end", 0);
        settings.calm();
        network.heal();
        for (int i = 1; i < nodes.length; i++) {
            nodes[i].slowDown(1);
            after(random.nextLong(300 * SimConfig.MILLI), nodes[i]::start);
        }
        after(500 * SimConfig.MILLI, () -> {
            network.heal();
            network.connectAll();
            // Until the next view, the victim may have the only copy of what a disk has lied about.
            boolean mayBeNeeded = config.trouble().faults().contains(Fault.LYING_DISK) && !hasOneView();
            victim = config.victim() != 0 && !mayBeNeeded && canDoWithout(config.victim()) ? config.victim() : 0;
            suffer();
        });
    }

    private void suffer() {
        if (victim == 0) {
            return;
        }
        trace(victim, "suffers for good " + config.trouble().lasting(), 0);
        for (int other = 1; other < nodes.length; other++) {
            if (other != victim && config.trouble().lasting() == SimConfig.Lasting.DEAF) {
                network.cutForGood(other, victim);
            } else if (other != victim && config.trouble().lasting() == SimConfig.Lasting.MUTE) {
                network.cutForGood(victim, other);
            }
        }
        if (config.trouble().lasting() == SimConfig.Lasting.DEAD) {
            nodes[victim].die();
        } else if (config.trouble().lasting() == SimConfig.Lasting.STUCK_DISK) {
            nodes[victim].stickDisk();
        } else if (config.trouble().lasting() == SimConfig.Lasting.HUNG_FLUSHES) {
            nodes[victim].hangFlushes();
        }
    }

    /** The servers that must serve when the faults have ended. */
    List<Integer> working() {
        return IntStream.rangeClosed(1, config.servers()).map(id -> id == victim ? 1 + id % config.servers() : id).boxed().toList();
    }

    /** Who votes, as far as anybody knows. */
    List<Integer> voterIds() {
        ViewRecord last = checker.lastDecided();
        return last == null ? config.options().voterIds() : last.voters().stream().map(Voter::serverId).toList();
    }

    /** Whether all those live in one view that the last request for other voters has named. */
    private boolean hasNewestVoters() {
        Roster newest = SimRoster.at(checker.order()).newest();
        ViewRecord last = checker.lastDecided();
        List<Integer> expected = voterIds().stream().filter(serverId -> serverId != victim).toList();
        return last != null && last.members().size() == expected.size()
                && (newest == null || last.rosterVersion() == newest.version() && voterIds().equals(newest.voterIds()))
                && expected.stream().allMatch(serverId -> last.equals(nodes[serverId].view()));
    }

    /** Whether all that need work live in one view, and the observers and guests serve. */
    boolean hasOneView() {
        if (config.changesVoters()) {
            return hasNewestVoters() && working().stream().allMatch(serverId -> nodes[serverId].serves());
        }
        ViewRecord view = nodes[victim == 1 ? 2 : 1].view();
        int expected = victim == 0 ? config.members() : config.members() - 1;
        for (int i = 1; i <= config.members(); i++) {
            if (i != victim && (view == null || !view.equals(nodes[i].view()) || view.members().size() != expected)) {
                return false;
            }
        }
        for (int i = config.members() + 1; i < nodes.length; i++) {
            if (!nodes[i].serves()) {
                return false;
            }
        }
        return true;
    }

    /** Whether every member lives in the last view, holds its base, and has not been asked about the next one. */
    boolean allInOneView() {
        ViewRecord last = checker.lastDecided();
        for (int i = 1; i <= config.members(); i++) {
            SimDisk disk = nodes[i].disk();
            if (last == null || !last.equals(nodes[i].view()) || !last.equals(disk.installed()) || disk.hasPromised()
                    || last.members().size() < config.members()) {
                return false;
            }
        }
        return true;
    }

    /** A server that has answered no request since {@code before}; 0 when there is none. */
    private int idle(long[] before) {
        long[] after = clients.acknowledgedBy();
        for (int i : working()) {
            if (after[i] <= before[i]) {
                return i;
            }
        }
        return 0;
    }

    String states() {
        StringBuilder out = new StringBuilder();
        for (int i = 1; i < nodes.length; i++) {
            out.append(nodes[i]).append('\n');
        }
        return out.toString();
    }

    /** Whether the other intact disks are a majority of the voters, and of those that were asked for last. */
    boolean canDoWithout(int serverId) {
        Roster newest = config.changesVoters() ? SimRoster.at(checker.order()).newest() : null;
        return checker.lastDecided() != null && hasMajorityWithout(serverId, voterIds())
                && (newest == null || hasMajorityWithout(serverId, newest.voterIds()) && areVotersKnownWithout(serverId));
    }

    /** Until a remaining voter has learned of a change, the former voters are needed to tell it. */
    private boolean areVotersKnownWithout(int serverId) {
        return voterIds().stream().filter(other -> other != serverId).map(other -> nodes[other].disk().recover().decided())
                .anyMatch(known -> known != null && known.voters().equals(checker.lastDecided().voters()));
    }

    /** Whether the first servers, and all voters that have caught up since, have their disks. */
    boolean allDisksServe() {
        ViewRecord last = checker.lastDecided();
        return last != null && last.voters().stream().filter(voter -> voter.hasDisk() || voter.serverId() <= config.members())
                .allMatch(voter -> hasIntactDisk(voter.serverId()));
    }

    private boolean hasMajorityWithout(int serverId, List<Integer> voterIds) {
        return voterIds.stream().filter(other -> other != serverId && hasIntactDisk(other)).count() > voterIds.size() / 2;
    }

    /** A disk that has lied counts as lost until it has the last view again, and all the writes that its state has. */
    private boolean hasIntactDisk(int serverId) {
        ViewRecord last = checker.lastDecided();
        SimDisk disk = nodes[serverId].disk();
        if (disk.recover().damaged() || !last.listsDisk(serverId, disk.diskId) || disk.installed() == null) {
            return false;
        }
        return !config.trouble().faults().contains(Fault.LYING_DISK) || last.memberOn(serverId) == null
                || disk.installed().viewId() >= last.viewId() && !disk.isBehindState();
    }

    /** Whether the disk of {@code member} holds the base of {@code view}, or what is to be cut to it. */
    boolean holdsBase(MemberId member, ViewRecord view) {
        SimDisk disk = nodes[member.serverId()].disk();
        if (!disk.diskId.equals(member.diskId()) || view.viewId() == 1 || disk.isDamaged()) {
            return true;
        }
        boolean staged = disk.hasStaged(view);
        return staged || disk.installed() != null && disk.installed().viewId() >= view.viewId() - 1;
    }

    /** Steps towards a next view are where a crash hurts most. */
    void maybeCrash(SimNode node, Effect effect) {
        boolean step = effect instanceof Effect.Store || effect instanceof Effect.Install || effect instanceof Effect.Stage
                || effect instanceof Effect.FlushAll || effect instanceof Effect.BeginView
                || effect instanceof Effect.Send send && (send.message() instanceof Message.Accept
                        || send.message() instanceof Message.Decided || send.message() instanceof Message.JoinReady
                        || send.message() instanceof Message.Promise);
        if (step && config.trouble().crashPerStep() > 0 && now < config.calmNanos()
                && random.nextInt(config.trouble().crashPerStep()) == 0 && node.isUp()) {
            long delay = random.nextBoolean() ? 0 : random.nextLong(3 * config.machines().flushNanos());
            boolean power = random.nextInt(3) == 0;
            if (delay == 0) {
                nemesis.down(node.serverId(), power);
            } else {
                after(delay, () -> nemesis.down(node.serverId(), power));
            }
        }
    }

    void trace(int serverId, String what, long detail) {
        hash = History.mix(hash, now);
        hash = History.mix(hash, serverId * 31L + what.hashCode());
        hash = History.mix(hash, detail);
        if (trace != null) {
            trace.printf("%12.3f ms  %d %s %d%n", now / 1e6, serverId, what, detail);
        }
    }

    void traceNote(int serverId, String text) {
        trace(serverId, text, 0);
    }

    void traceMessage(int from, int to, Message message) {
        hash = History.mix(hash, now);
        hash = History.mix(hash, from * 64L + to);
        hash = History.mix(hash, message.getClass().getName().hashCode());
        if (trace != null) {
            trace.printf("%12.3f ms  %d <- %d %s%n", now / 1e6, to, from, message);
        }
    }
}
