package org.lockstep.compat.consistency;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.lockstep.compat.servers.EnsembleProcesses;

/** Does harm to an ensemble, one fault after another with some calm between, and mends each. One thread. */
final class Nemesis {
    static final Duration BACK_MAX = Duration.ofSeconds(Integer.getInteger("consistency.backSeconds", 180));
    private static final Duration LEADER_MAX = Duration.ofMillis(200);
    private static final Duration NOTICE_MAX = Duration.ofSeconds(30);
    private static final int POLL_MILLIS = 100;
    private static final int FREEZE_MILLIS = 3000;
    private static final int CUT_MILLIS = 4000;
    private static final int DOWN_MILLIS_MAX = 3000;

    private final EnsembleProcesses ensemble;
    private final Random random;
    private final List<Fault> faults;
    private final Map<Fault, Integer> done = new EnumMap<>(Fault.class);
    private Fault next;
    private int partitions;

    /** What may happen to servers. */
    enum Fault {
        /** kill -9 of one, which comes back a little later. */
        KILL,
        /** kill -9 of so many that no majority is left. */
        KILL_MAJORITY,
        /** kill -9 of all. */
        KILL_ALL,
        /** One stands still for three seconds. */
        FREEZE,
        /** One stands still, and meanwhile another is killed. */
        FREEZE_AND_KILL,
        /** One is cut off from the others; clients still reach it. */
        CUT_FROM_PEERS,
        /** One is cut off from everybody. */
        CUT_FROM_ALL;

        boolean isCut() {
            return this == CUT_FROM_PEERS || this == CUT_FROM_ALL;
        }
    }

    Nemesis(EnsembleProcesses ensemble, long seed) {
        this.ensemble = ensemble;
        random = new Random(seed);
        faults = new ArrayList<>(List.of(Fault.values()));
        // What costs no quorum is what happens most.
        faults.addAll(List.of(Fault.KILL, Fault.FREEZE, Fault.CUT_FROM_PEERS));
        faults.removeIf(fault -> fault.isCut() && !ensemble.canCut());
    }

    /** How often each fault was done. */
    Map<Fault, Integer> done() {
        return done;
    }

    /** How many cuts were seen to take effect: the isolated server stopped serving. */
    int partitions() {
        return partitions;
    }

    /** Makes {@code fault} the next one, in place of a random one. */
    void chooseNext(Fault fault) {
        next = fault;
    }

    /**
     * Does one fault, mends it, and waits until all servers serve again.
     *
     * @throws IOException when they do not within three minutes, or {@code consistency.backSeconds}
     */
    void strike() throws IOException, InterruptedException {
        Fault fault = next != null ? next : faults.get(random.nextInt(faults.size()));
        next = null;
        int victim = victim();
        int other = (victim + 1 + random.nextInt(ensemble.size() - 1)) % ensemble.size();
        System.out.println("fault " + fault + " of server " + victim);
        done.merge(fault, 1, Integer::sum);
        switch (fault) {
            case KILL -> ensemble.server(victim).kill();
            case KILL_MAJORITY -> {
                for (int i = 0; i <= ensemble.size() / 2; i++) {
                    ensemble.server((victim + i) % ensemble.size()).kill();
                }
            }
            case KILL_ALL -> ensemble.killAll();
            case FREEZE -> freeze(victim);
            case FREEZE_AND_KILL -> {
                ensemble.server(victim).freeze();
                Thread.sleep(random.nextInt(FREEZE_MILLIS));
                ensemble.server(other).kill();
                Thread.sleep(random.nextInt(FREEZE_MILLIS));
                ensemble.server(victim).thaw();
            }
            case CUT_FROM_PEERS -> {
                ensemble.cutFromPeers(victim);
                holdPartition(victim);
            }
            case CUT_FROM_ALL -> {
                ensemble.cutFromAll(victim);
                holdPartition(victim);
            }
        }
        if (!fault.isCut() && fault != Fault.FREEZE) {
            Thread.sleep(random.nextInt(DOWN_MILLIS_MAX));
        }
        mend(victim);
    }

    /** kill -9 of one, which starts at once again, with the settings of now. */
    void restart(int server) throws IOException {
        done.merge(Fault.KILL, 1, Integer::sum);
        ensemble.server(server).kill();
        mend(server);
    }

    /** Lets the cut last its time, and longer if the isolated server has not stopped serving by then. */
    private void holdPartition(int victim) throws IOException, InterruptedException {
        Thread.sleep(CUT_MILLIS);
        long deadline = System.nanoTime() + NOTICE_MAX.toNanos();
        while (ensemble.server(victim).isServing()) {
            if (System.nanoTime() > deadline) {
                throw new IOException("server " + victim + " still serves " + NOTICE_MAX.toSeconds() + " s after it was cut off");
            }
            Thread.sleep(POLL_MILLIS);
        }
        partitions++;
    }

    private void freeze(int victim) throws IOException, InterruptedException {
        ensemble.server(victim).freeze();
        Thread.sleep(FREEZE_MILLIS);
        ensemble.server(victim).thaw();
    }

    private void mend(int victim) throws IOException {
        long begin = System.nanoTime();
        ensemble.heal(victim);
        ensemble.launch();
        ensemble.awaitServing(BACK_MAX);
        System.out.println("all serve " + (System.nanoTime() - begin) / 1_000_000 + " ms after it was mended");
    }

    /** The leader half of the time. */
    private int victim() throws IOException {
        int leader = random.nextBoolean() ? ensemble.leader(LEADER_MAX) : -1;
        return leader >= 0 ? leader : random.nextInt(ensemble.size());
    }
}
