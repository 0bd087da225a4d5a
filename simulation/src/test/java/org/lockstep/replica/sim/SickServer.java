package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.io.PrintStream;
import java.util.List;
import java.util.stream.IntStream;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.sim.Illness.Kind;

/**
 * One server is ill for two minutes, and the clients of the others must hardly notice. In odd runs, so many others then
 * fail that the sick server is needed. Once cured, it must return by itself. Every third run has a server of
 * the last release.
 */
final class SickServer {
    private static final long ILL_NANOS = 120 * SECOND;
    private static final long RETURN_NANOS = 600 * SECOND;
    private static final int VIEW_CHANGES_MAX = 5;
    /** A healthy ensemble needs a few milliseconds. */
    private static final long SLOW_NANOS = 30 * MILLI;

    private static final Bystander.Load LOAD = new Bystander.Load(80 * MILLI, 1500, 1500 * MILLI);
    /** Of two bystanders, every second write of which is a create. */
    private static final long BYTES_PER_SECOND = LOAD.valueBytes() * SECOND / LOAD.intervalNanos();

    private final Kind kind;
    private final boolean othersFail;
    private final Simulation simulation;
    private final World world;
    private final Machine sick;
    private final List<Machine> healthy;

    SickServer(Kind kind, long number, PrintStream trace) {
        this.kind = kind;
        othersFail = number % 2 == 1;
        int voters = number % 5 == 3 ? 5 : 3;
        int observers = number % 4 == 0 ? 1 : 0;
        FsyncPolicy policy = number % 7 == 5 ? FsyncPolicy.WRITE_BARRIER : FsyncPolicy.DURABLE;
        simulation = new Simulation(SimConfig.withDefaultTimeouts(number, voters, observers, policy), trace);
        world = simulation.world();
        sick = simulation.machine(
                observers > 0 ? voters + 1 : 1 + world.random().nextInt(voters));
        if (kind == Kind.EXHAUSTED_DISK) {
            // A state copy needs more space than is left, so the server depends on its reserve file.
            sick.volume().format(FreeDisk.AMPLE.bytes, FreeDisk.RESERVE_BYTES);
        }
        healthy = IntStream.rangeClosed(1, voters)
                .mapToObj(simulation::machine)
                .filter(machine -> machine != sick)
                .toList();
        if (number % 3 == 2) {
            simulation.settings().keepLastReleaseOn(id -> id == healthy.get(0).serverId());
        }
    }

    static void run(Kind kind, long number) {
        new SickServer(kind, number, null).run();
    }

    /** Returns a summary of what the illness has cost. */
    String run() {
        return simulation.runScript(this::script);
    }

    private String script() {
        List<Bystander> bystanders = healthy.stream()
                .limit(2)
                .map(machine -> new Bystander(simulation, machine.serverId(), LOAD))
                .toList();
        // These check consistency, also at the sick server.
        simulation.addClient().moveTo(sick.serverId());
        simulation.addClient();
        pass(10 * SECOND + world.some(SECOND)); // the lag timeout starts long
        bystanders.forEach(Bystander::takeLatencies);
        long firstViewId = viewId();

        Illness illness = new Illness(kind, simulation, sick, BYTES_PER_SECOND);
        pass(ILL_NANOS);
        String cost = checkCost(bystanders, viewId() - firstViewId);
        bystanders.forEach(Bystander::leave);
        if (othersFail) {
            failOthers(illness);
        }

        illness.cure();
        healthy.forEach(Machine::start);
        require(world.runTo(simulation::isWhole, RETURN_NANOS), "the cured server does not return%n%s", simulation);
        simulation.finish();
        return cost;
    }

    private String checkCost(List<Bystander> bystanders, long viewChanges) {
        List<Long> latencies = bystanders.stream()
                .flatMap(bystander -> bystander.takeLatencies().stream())
                .sorted()
                .toList();
        long latency = latencies.get(latencies.size() * 99 / 100);
        String cost = "p99 %d ms, longest %d ms, %d view changes"
                .formatted(latency / MILLI, latencies.get(latencies.size() - 1) / MILLI, viewChanges);
        require(viewChanges <= VIEW_CHANGES_MAX, "the sick server causes too many view changes: %s", cost);
        require(latency <= SLOW_NANOS, "the sick server slows the others' writes: %s", cost);
        return cost;
    }

    /** However long the sick server was to stay out, it must join now, as soon as it is able to take the log. */
    private void failOthers(Illness illness) {
        healthy.stream().limit(healthy.size() / 2).forEach(machine -> machine.kill(world.oneIn(2)));
        if (kind == Kind.HUNG_DISK || kind == Kind.DROPPED_LARGE_PACKETS || kind == Kind.NARROW_LINK) {
            pass(3 * SECOND);
            illness.cure();
        }
        WriteProbe probe = new WriteProbe(simulation);
        probe.requireWrites(8 * SECOND, 15 * SECOND);
        probe.stop();
    }

    private long viewId() {
        return healthy.get(0).replica().status().applied().viewId();
    }

    private void pass(long nanos) {
        world.runUntil(world.now() + nanos);
    }
}
