package org.lockstep.ensemble.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Breaks things at random times, in the ways that the seed allows. */
final class Nemesis {
    private final Simulation simulation;
    private final SimConfig config;
    private final List<Fault> kinds;
    private final Growth growth;
    private int rosters;

    Nemesis(Simulation simulation, SimConfig config) {
        this.simulation = simulation;
        this.config = config;
        growth = new Growth(simulation, config);
        kinds = new ArrayList<>(config.trouble().faults());
    }

    void start() {
        simulation.settings().rollout().schedule(config.seed(), config.changesVoters() ? 0 : config.members(), config.calmNanos() * 3 / 4,
                (action, nanos) -> simulation.after(nanos, action), serverId -> down(serverId, false));
        if (kinds.remove(Fault.RESTORED_DISKS)) {
            new Snapshots(simulation, config).schedule();
        }
        if (!kinds.isEmpty()) {
            next();
        }
    }

    private void next() {
        simulation.after(1 + random().nextLong(2 * config.trouble().gapNanos()), () -> {
            if (simulation.now() < config.calmNanos()) {
                Fault fault = kinds.get(random().nextInt(kinds.size()));
                strike(fault, 1 + random().nextInt(config.servers()));
                next();
            }
        });
    }

    private SplittableRandom random() {
        return simulation.random();
    }

    private long span(long fromMillis, long toMillis) {
        return (fromMillis + random().nextLong(toMillis - fromMillis)) * SimConfig.MILLI;
    }

    private void strike(Fault fault, int victim) {
        simulation.trace(victim, "fault " + fault, 0);
        SimNode node = simulation.node(victim);
        switch (fault) {
            case KILL_ONE -> down(victim, false);
            case POWER_ONE -> down(victim, true);
            case KILL_ALL -> several(config.servers(), false);
            case POWER_ALL -> blackout(victim);
            case POWER_SOME -> several(1 + random().nextInt(config.servers()), true);
            case PAUSE -> node.pause(span(20, 2000));
            case CUT_BOTH_WAYS -> cutBothWays();
            case CUT_ONE_WAY -> cutOneWay(victim);
            case BREAK_LINK -> simulation.network().breakLink(victim, other(victim));
            case CLOCK_JUMP -> node.jumpClock(span(-500, 3000));
            case FULL_DISK -> fullDisk(victim);
            case FLIPPED_BIT -> loseDisk(victim, false);
            case WIPED_DISK -> loseDisk(victim, true);
            case SLOW_DISK -> slowDisk(node);
            case PLANNED_CHANGE -> node.planViewChange();
            case LYING_DISK -> lie(victim);
            case LATE_MAJORITY -> lateMajority(victim);
            case OTHER_VOTERS -> changeVoters(victim);
            case OTHER_SETTINGS -> {
                down(victim, false);
                simulation.settings().change(victim);
            }
            case PROXY_CLOSES -> closeByProxy(victim);
            case STUTTER, SLUGGISH, DISTANT, BAD_LINKS, LOW_DISK, PLANNED_STOP -> new Sickness(simulation, config).strike(fault, victim);
            case SHARED_TROUBLE -> new Sickness(simulation, config).strikeAll();
            case SKIPPED_FEEDS -> IntStream.rangeClosed(1, config.servers()).forEach(id -> simulation.node(id).skipFeedsFor(span(1, 50)));
            case ABSENT_VOTER -> growth.addAbsentVoter();
            case CLONED_VOTER -> growth.addClonedVoter();
            default -> throw new IllegalArgumentException(fault.toString());
        }
    }

    /** One comes, one goes, one takes another's place, or all is anew but for somebody who stays. */
    private void changeVoters(int victim) {
        SimNode node = simulation.node(victim);
        if (!node.takesRequests()) {
            return;
        }
        int voters = 0;
        for (int serverId : simulation.voterIds()) {
            voters |= 1 << serverId;
        }
        int stays = voters & -voters;
        int next = switch (random().nextInt(4)) {
            case 0 -> voters | 1 << 1 + random().nextInt(config.servers());
            case 1 -> voters & ~(1 << 1 + random().nextInt(config.servers()));
            case 2 -> voters ^ 1 << 1 + random().nextInt(config.servers()) ^ 1 << 1 + random().nextInt(config.servers());
            default -> random().nextInt(1 << config.servers()) << 1 | stays;
        };
        if (config.victim() != 0) { // the voters must be able to do without it, and one of the others must stay
            next |= 1 << 1 + config.victim() % config.members();
            next &= Integer.bitCount(next) < 3 ? ~(1 << config.victim()) : next;
        }
        node.request(Payload.roster(++rosters, (next & voters) == 0 ? next | stays : next));
    }

    private int other(int victim) {
        int other = 1 + random().nextInt(config.servers() - 1);
        return other >= victim ? other + 1 : other;
    }

    void down(int victim, boolean powerLoss) {
        simulation.node(victim).kill(powerLoss);
        simulation.after(random().nextInt(3) == 0 ? span(500, 4000) : span(5, 300), simulation.node(victim)::start);
    }

    private void several(int count, boolean powerLoss) {
        int first = random().nextInt(config.servers());
        for (int i = 0; i < count; i++) {
            down(1 + (first + i) % config.servers(), powerLoss);
        }
    }

    /** The power fails everywhere, and it may be that a disk does not stand it and that some servers take long to return. */
    private void blackout(int victim) {
        boolean hurts = random().nextInt(3) == 0 && mayLoseDisk(victim);
        several(config.servers(), true);
        if (hurts) {
            simulation.node(victim).disk().flipBit();
        }
    }

    private void lateMajority(int victim) {
        int members = config.members();
        int inView = members / 2 + 1;
        boolean inTime = simulation.now() + 5 * SimConfig.SECOND < config.calmNanos();
        if (victim > members || !inTime || config.changesVoters() || !simulation.allInOneView()) {
            return;
        }
        for (int i = inView; i < members; i++) {
            simulation.node((victim + i - 1) % members + 1).kill(false);
        }
        simulation.after(1500 * SimConfig.MILLI, () -> {
            for (int i = 0; i < members; i++) {
                SimNode node = simulation.node((victim + i - 1) % members + 1);
                boolean late = i > 0 && i < inView;
                node.kill(true);
                simulation.after(late ? 3 * SimConfig.SECOND : span(5, 100), node::start);
            }
        });
    }

    /** With all members in one view, so that the disk before has been mended. */
    private void lie(int victim) {
        if (victim > config.members() || !simulation.allInOneView()) {
            return;
        }
        boolean power = random().nextBoolean();
        for (int i = 1; i <= config.members(); i++) {
            simulation.node(i).kill(power);
            simulation.after(span(5, 300), simulation.node(i)::start);
        }
        SimNode node = simulation.node(victim);
        simulation.checker().forgets(node.disk().diskId);
        if (random().nextInt(3) > 0 || !node.revertDisk()) {
            node.disk().forgetEnd(random());
        }
        if (power) {
            node.disk().losePower(random());
        }
    }

    private void fullDisk(int victim) {
        simulation.node(victim).kill(false);
        simulation.after(span(500, 2000), simulation.node(victim)::start);
    }

    private void slowDisk(SimNode node) {
        node.slowDown(20 + random().nextInt(200));
        simulation.after(span(200, 3000), () -> node.slowDown(1));
    }

    private void cutBothWays() {
        int groups = random().nextInt(1 << config.servers());
        if (random().nextInt(3) == 0) {
            int victim = 1 + random().nextInt(config.servers());
            int other = other(victim);
            simulation.network().cut(victim, other);
            simulation.network().cut(other, victim);
            groups = 0;
        }
        for (int a = 1; a <= config.servers(); a++) {
            for (int b = 1; b <= config.servers(); b++) {
                if (a != b && (groups >> a - 1 & 1) != (groups >> b - 1 & 1)) {
                    simulation.network().cut(a, b);
                }
            }
        }
        simulation.after(span(50, 3000), simulation.network()::heal);
    }

    private void closeByProxy(int victim) {
        SimNode node = simulation.node(victim);
        for (int other = 1; other <= config.servers() && node.isUp(); other++) {
            if (other != victim) {
                simulation.network().cut(victim, other);
                simulation.network().cut(other, victim);
                simulation.network().breakLink(victim, other);
                simulation.node(other).processGone(node.self());
            }
        }
        simulation.after(span(300, 1500), simulation.network()::heal);
    }

    private void cutOneWay(int victim) {
        boolean all = random().nextBoolean();
        int other = other(victim);
        for (int b = 1; b <= config.servers(); b++) {
            if (b != victim && (all || b == other)) {
                simulation.network().cut(all ? b : victim, all ? victim : b);
            }
        }
        simulation.after(span(50, 3000), simulation.network()::heal);
    }

    /** A restart from restored disks waits for every voter, and a run with a clone has a disk to replace already. */
    private boolean mayLoseDisk(int victim) {
        return !config.trouble().faults().contains(Fault.RESTORED_DISKS) && !kinds.contains(Fault.CLONED_VOTER)
                && simulation.canDoWithout(victim);
    }

    private void loseDisk(int victim, boolean wiped) {
        if (!mayLoseDisk(victim)) {
            return;
        }
        SimNode node = simulation.node(victim);
        if (wiped || node.disk().installed() == null) {
            node.wipe();
        } else {
            node.kill(false);
            node.disk().flipBit();
        }
        simulation.after(span(5, 2000), node::start);
    }
}
