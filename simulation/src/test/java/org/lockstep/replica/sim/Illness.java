package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.List;

/** A lasting fault of one server. */
final class Illness {
    enum Kind {
        PACKET_LOSS,
        NARROW_LINK,
        DROPPED_LARGE_PACKETS,
        FLAPPING_LINK,
        RESTART_LOOP,
        STARVED_CPU,
        HUNG_DISK,
        LOW_DISK,
        EXHAUSTED_DISK
    }

    private static final List<Kind> IN_RANDOM_RUNS =
            List.of(Kind.PACKET_LOSS, Kind.NARROW_LINK, Kind.LOW_DISK, Kind.EXHAUSTED_DISK);

    private final Network network;
    private final World world;
    private final Machine machine;
    private boolean isCured;

    /** @param loadBytesPerSecond what the clients write; a narrow link carries less */
    Illness(Kind kind, Simulation simulation, Machine machine, long loadBytesPerSecond) {
        this.network = simulation.network();
        this.world = simulation.world();
        this.machine = machine;
        world.trace(machine.serverId(), "falls ill with " + kind, 0);
        switch (kind) {
            case PACKET_LOSS ->
                setLink(LinkFault.losingOneIn(20 + world.random().nextInt(40), world));
            case NARROW_LINK -> setLink(LinkFault.limitedTo(loadBytesPerSecond * 3 / 4, world));
            case DROPPED_LARGE_PACKETS -> setLink(LinkFault.droppingLargePackets());
            case FLAPPING_LINK -> repeat(7 * SECOND, this::flap);
            case RESTART_LOOP -> repeat(7 * SECOND, this::restart);
            case STARVED_CPU -> repeat(100 * MILLI, () -> machine.standStill(90 * MILLI));
            case HUNG_DISK -> machine.disk().stick(true);
            case LOW_DISK -> machine.setFreeDisk(FreeDisk.LOW);
            case EXHAUSTED_DISK -> machine.setFreeDisk(FreeDisk.EXHAUSTED);
            default -> throw new IllegalArgumentException(kind.name());
        }
    }

    /** Adds a few illnesses to a random run, of the kinds that {@link Nemesis} lacks. They end with its faults. */
    static void schedule(Simulation simulation) {
        World world = simulation.world();
        long calmNanos = simulation.config().calmNanos();
        for (int i = 0; i < 3; i++) {
            Kind kind = IN_RANDOM_RUNS.get(world.random().nextInt(IN_RANDOM_RUNS.size()));
            Machine machine = simulation.machine(1 + world.random().nextInt(simulation.servers()));
            world.at(world.random().nextLong(calmNanos), () -> {
                Illness illness = new Illness(kind, simulation, machine, 10_000);
                world.at(Math.min(calmNanos, world.now() + world.random().nextLong(calmNanos)), illness::cure);
            });
        }
    }

    void cure() {
        world.trace(machine.serverId(), "is cured", 0);
        isCured = true;
        setLink(null);
        machine.disk().stick(false);
        machine.setFreeDisk(FreeDisk.AMPLE);
    }

    private void setLink(LinkFault fault) {
        network.setLinkFault(machine.serverId(), fault);
    }

    private void flap() {
        network.isolate(machine.serverId());
        world.after(2 * SECOND, network::heal);
    }

    private void restart() {
        machine.kill(false);
        world.after(SECOND, machine::start);
    }

    private void repeat(long periodNanos, Runnable fault) {
        if (!isCured) {
            fault.run();
            world.after(periodNanos, () -> repeat(periodNanos, fault));
        }
    }
}
