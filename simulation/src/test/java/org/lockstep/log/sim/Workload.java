package org.lockstep.log.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.ensemble.sim.LevelPlan;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.store.lsm.TableLimits;

/** Draws the faults, file sizes, views, batches and free space of one seed. */
final class Workload {
    private static final int MAX_BATCH_SLOTS = 50;
    private static final int PAGE_BYTES = 4096;
    /** The headers of a write-ahead record with one slot. */
    private static final int RECORD_OVERHEAD_BYTES = 56;

    private static final int LMDB_CHUNK_BYTES = 2014;
    private static final int LARGE_VALUE_BYTES = 64 << 10;

    private final Random random;
    private final LevelPlan plan;
    private final Set<StorageFault> faults;
    private final StorageOptions options;
    private final TableLimits tableLimits;
    private final int maxSlotsPerCheckpoint;
    private final int[] thresholds;
    private final FsyncPolicy firstPolicy;
    private FsyncPolicy policy;
    private int level;
    private int[] sizes;
    private int maxSlots;

    Workload(Random random, LevelPlan plan) {
        this.random = random;
        this.plan = plan;
        faults = StorageFault.draw(random);
        int tailBytes = 16 << 10 << random.nextInt(3);
        int segmentBytes = 64 << 10 << random.nextInt(3);
        options = new StorageOptions(256 << 20, tailBytes, random.nextInt(2) << 16, segmentBytes);
        thresholds = new int[] {
            0,
            segmentBytes / 512,
            LMDB_CHUNK_BYTES,
            PAGE_BYTES,
            2 * PAGE_BYTES,
            tailBytes / 4,
            tailBytes / 2,
            tailBytes,
            8 * tailBytes,
            LARGE_VALUE_BYTES,
            segmentBytes / 2,
            segmentBytes
        };
        firstPolicy = anyPolicy();
        policy = firstPolicy;
        level = plan.firstLevel();
        maxSlotsPerCheckpoint = 1 << random.nextInt(8);
        tableLimits = new TableLimits(
                64 << random.nextInt(5),
                512 << random.nextInt(7),
                4 << 10 << random.nextInt(10),
                1 << 10 << random.nextInt(9),
                64 << 10 << random.nextInt(4),
                1 << 10 << random.nextInt(8),
                1 << 20);
        changeLoad();
    }

    private FsyncPolicy anyPolicy() {
        return random.nextBoolean() ? FsyncPolicy.DURABLE : FsyncPolicy.values()[random.nextInt(3)];
    }

    void choosePolicy(FsyncPolicy next) {
        policy = next;
    }

    void chooseLevel(int next) {
        level = next;
    }

    boolean has(StorageFault fault) {
        return faults.contains(fault);
    }

    StorageOptions options() {
        return options;
    }

    TableLimits tableLimits() {
        return tableLimits;
    }

    /** Small checkpoints make many runs, and large ones make value files with many values. */
    int maxSlotsPerCheckpoint() {
        return maxSlotsPerCheckpoint;
    }

    /** The policy of a log that has no view yet. */
    FsyncPolicy configuredPolicy() {
        return firstPolicy;
    }

    /** A load keeps to a few sizes for a while, since a mixture of all would hide what needs a run of similar slots. */
    private void changeLoad() {
        sizes = IntStream.range(0, 1 + random.nextInt(3))
                .map(unused -> thresholds[random.nextInt(thresholds.length)])
                .toArray();
        maxSlots = 1 + random.nextInt(random.nextBoolean() ? 5 : MAX_BATCH_SLOTS);
    }

    /** The payload sizes of the next batch. */
    List<Integer> batch() {
        if (random.nextInt(10) == 0) {
            changeLoad();
        }
        List<Integer> batch = new ArrayList<>();
        long bytes = 0;
        for (int slots = 1 + random.nextInt(maxSlots); slots > 0 && bytes < 3L * options.segmentBytes(); slots--) {
            int size = sizes[random.nextInt(sizes.length)] - RECORD_OVERHEAD_BYTES * random.nextInt(2);
            size += random.nextBoolean() ? random.nextInt(3) - 1 : random.nextInt(200) - 100;
            batch.add(Math.max(0, size));
            bytes += size;
        }
        return batch;
    }

    /** Plenty, little, too little for segments and merges, or nearly nothing. */
    long freeBytes() {
        if (!has(StorageFault.LOW_DISK)) {
            return Long.MAX_VALUE;
        }
        return switch (random.nextInt(9)) {
            case 0 -> 32L * options.segmentBytes();
            case 1 -> 66L * options.segmentBytes();
            case 2 -> random.nextInt(4 * options.segmentBytes());
            case 3, 4, 5 -> 100L << 20;
            default -> Long.MAX_VALUE;
        };
    }

    /** The view after {@code previous}, which is null for the first. It may change the policy or the feature level. */
    ViewRecord nextView(ViewRecord previous, Trim cut) {
        if (plan.upgrades() && previous != null && random.nextInt(5) == 0) {
            level = plan.lastLevel();
        }
        if (random.nextInt(5) == 0) {
            policy = anyPolicy();
        }
        long viewId = previous == null ? 1 : previous.viewId() + 1;
        List<MemberId> members = IntStream.rangeClosed(1, random.nextBoolean() ? 1 : 3)
                .mapToObj(id -> new MemberId(id, new UUID(id, 1), viewId))
                .toList();
        List<Voter> voters = IntStream.rangeClosed(1, members.size())
                .mapToObj(id -> new Voter(id, new UUID(id, 1)))
                .toList();
        ViewRecord.Origin origin = previous == null ? ViewRecord.Origin.BOOTSTRAP : ViewRecord.Origin.SURVIVORS;
        MemberId source = previous == null ? null : members.get(0);
        UUID ensemble = new UUID(7, 7);
        ViewRecord view = new ViewRecord(viewId, ensemble, members, voters, origin, source, cut);
        SharedSettings settings = SharedSettings.of(level, policy);
        return new ViewRecord(viewId, ensemble, members, voters, origin, source, cut, view.roster(), settings);
    }

    /** A restart from restored disks, with the members and settings of {@code view}. Its trim ends the base view. */
    static ViewRecord restore(ViewRecord view, long viewId, long baseViewId, Trim cut) {
        Position after = Position.of(baseViewId, cut.lastOrder());
        Lineage lineage = Lineage.NONE.with(new Lineage.History(viewId, viewId, after, Lineage.Loss.RESTORE));
        return new ViewRecord(
                viewId,
                view.ensembleId(),
                view.members(),
                view.voters(),
                ViewRecord.Origin.RESTART,
                view.source(),
                cut,
                view.roster(),
                view.settings(),
                lineage);
    }
}
