package org.lockstep.log.sim;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import org.lockstep.files.DiskSpace;
import org.lockstep.state.Node;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateBase;
import org.lockstep.state.StateDoesNotFitException;
import org.lockstep.store.common.StateTransferException;

/**
 * One seed of {@link DiskSpaceTest}: a server fills its small disk, and then overwrites, deletes, is backed up, and
 * sends its state to a server that was absent. It admits what {@link DiskSpace} allows, as a real server does.
 */
public final class SpaceRun implements LongUnaryOperator {
    private static final int MEBIBYTE = 1 << 20;
    private static final int MAX_OVERHEAD_BYTES = 400;
    private static final int[][] SIZES = {{70_000, 200_000}, {100_000, 100_000}, {500, 20_000}, {2000, 150_000}};

    private Random random;
    private SmallServer server;
    private int[] sizes;
    private int nextName;

    /** The data length of each znode. */
    private final Map<String, Integer> lengths = new TreeMap<>();

    /** Runs the seed, and returns how many overwrites the low disk has admitted. */
    @Override
    public long applyAsLong(long seed) {
        random = new Random(seed * 0x9e3779b97f4a7c15L);
        sizes = SIZES[(int) (seed % SIZES.length)];
        lengths.clear();
        nextName = 0;
        return CrashRun.inScratchDirectory(this::run);
    }

    private long run(Path scratch) throws IOException {
        long diskBytes = (long) (56 + random.nextInt(16)) * MEBIBYTE;
        long reserveBytes = 2 * MEBIBYTE + random.nextInt(MEBIBYTE / 2);
        try (SmallServer first = new SmallServer(random, scratch.resolve("first"), diskBytes, reserveBytes);
                SmallServer absent = new SmallServer(random, scratch.resolve("absent"), diskBytes, reserveBytes)) {
            server = first;
            fill();
            rejoin(absent);
            List<Runnable> phases = new ArrayList<>(List.of(
                    this::deleteATwentieth,
                    this::backUp,
                    this::backUpOnATightDisk,
                    this::rewriteParents,
                    this::restart));
            long overwrites = 0;
            Collections.shuffle(phases, random);
            for (Runnable phase : phases) {
                overwrites += overwrite(40, random.nextInt(3));
                phase.run();
                fill();
            }
            rejoin(absent);
            server.verify(lengths);
            return overwrites;
        }
    }

    /** Creates znodes until they are refused even after merges have freed what they can. */
    private void fill() {
        while (!server.settle().isLow()) {
            while (!server.measure().isLow()) {
                Map<String, Integer> changes = new HashMap<>();
                long budget = 1 + random.nextLong(server.measure().changeBytesMax());
                for (long bytes = 0; bytes < budget; ) {
                    int length = sizes[0] + random.nextInt(1 + sizes[1] - sizes[0]);
                    changes.put("/n" + nextName++, length);
                    bytes += length;
                }
                write(changes);
                server.merge(random.nextInt(8));
            }
        }
        if (sizes[1] < Node.LARGE_DATA_BYTES) { // value files report their obsolete bytes only roughly
            long liveBytes = server.liveBytes();
            long neededBytes = dataBytes() + (long) lengths.size() * MAX_OVERHEAD_BYTES;
            Violation.require(liveBytes <= neededBytes, "space is lost: %d bytes hold %d", liveBytes, neededBytes);
        }
    }

    private long dataBytes() {
        return lengths.values().stream().mapToLong(length -> length).sum();
    }

    /**
     * Overwrites random znodes at the same size, and returns how many. Merges get so few steps that they fall behind,
     * but must let overwrites resume once they have caught up.
     */
    private long overwrite(int checkpoints, int stepsPerCheckpoint) {
        List<String> paths = new ArrayList<>(lengths.keySet());
        long admitted = 0;
        for (int i = 0; i < checkpoints; i++) {
            if (!server.measure().isCritical()) {
                Map<String, Integer> changes = new HashMap<>();
                for (long bytes = 0; bytes < 200_000; ) {
                    String path = paths.get(random.nextInt(paths.size()));
                    changes.put(path, lengths.get(path));
                    bytes += lengths.get(path);
                }
                write(changes);
                admitted += changes.size();
            }
            server.merge(stepsPerCheckpoint);
        }
        if (!server.isPinned()) {
            Violation.require(!server.settle().isCritical(), "overwrites stay refused: %s", server.measure());
        }
        return admitted;
    }

    private void deleteATwentieth() {
        DiskSpace before = server.settle();
        long goal = deleteOneIn(20);
        DiskSpace after = server.settle();
        Violation.require(
                after.stateBytes() - before.stateBytes() > goal / 2 && !after.isLow(),
                "deleting %d bytes does not let creates resume: from %s to %s",
                goal,
                before,
                after);
    }

    /** Deletes this part of the data, and returns about how many bytes that is. */
    private long deleteOneIn(int parts) {
        List<String> paths = new ArrayList<>(lengths.keySet());
        Collections.shuffle(paths, random);
        long goal = dataBytes() / parts;
        Map<String, Integer> changes = new HashMap<>();
        for (long bytes = 0; bytes < goal; ) {
            String path = paths.remove(paths.size() - 1);
            changes.put(path, null);
            bytes += lengths.get(path);
        }
        write(changes);
        return goal;
    }

    /** Deleting a child rewrites its parent. Batches of deletes follow each other at once, and then a session ends. */
    private void rewriteParents() {
        server.settle();
        for (int batch = 0; batch < 3; batch++) {
            rewriteLargest(StateBase.ALWAYS_ALLOWED_CHANGES);
        }
        rewriteLargest(SmallServer.EPHEMERALS);
    }

    /** Data that is stored apart would not be written again. */
    private void rewriteLargest(int count) {
        write(lengths.entrySet().stream()
                .filter(znode -> znode.getValue() < Node.LARGE_DATA_BYTES)
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .limit(count)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    /** The disk is not low, but has no space for a second copy of the state. */
    private void backUpOnATightDisk() {
        deleteOneIn(3);
        server.settle();
        backUp();
    }

    /** Overwrites must not abort a backup, unless that keeps the disk from being low. */
    private void backUp() {
        try (OutgoingState backup = server.export()) {
            boolean mayGiveWay = false;
            for (int chunks = 0; ; chunks++) {
                if (chunks % 100 == 0) {
                    for (int i = 0; i < 3; i++) {
                        mayGiveWay |= needsItsSpace(server.measure());
                        overwrite(1, 2);
                    }
                }
                try {
                    if (backup.next() == null) {
                        return;
                    }
                } catch (StateTransferException e) {
                    Violation.require(mayGiveWay, "overwrites have aborted a backup: %s", server.measure());
                    return;
                }
            }
        }
    }

    /** Whether the next overwrite can make the disk nearly low, and merges could undo that. */
    private static boolean needsItsSpace(DiskSpace space) {
        long unmergedBytes = space.reserveBytes() / 6; // at most; merging them frees that much too
        return space.isLow()
                ? space.recoversWith(space.usage().obsoleteBytes() + unmergedBytes)
                : space.spareBytes() == 0;
    }

    private void restart() {
        server.merge(random.nextInt(4));
        server.restart();
    }

    /** A disk of the same size has space for the state, though perhaps only instead of its own. */
    private void rejoin(SmallServer absent) {
        long foreignBytes = random.nextBoolean() ? absent.measure().stateBytes() * 3 / 4 : 0;
        absent.takeByOtherProgram(foreignBytes);
        StateDoesNotFitException refusal = tryCopy(absent);
        if (refusal != null && !refusal.fitsInstead()) {
            Violation.require(foreignBytes > 0, "an absent server cannot rejoin: %s", refusal.getMessage());
            absent.takeByOtherProgram(-foreignBytes);
            foreignBytes = 0;
            refusal = tryCopy(absent);
        }
        if (refusal != null) {
            Violation.require(refusal.fitsInstead(), "an absent server cannot rejoin: %s", refusal.getMessage());
            absent.discardState();
            Violation.require(tryCopy(absent) == null, "a server has deleted its state in vain");
        }
        absent.takeByOtherProgram(-foreignBytes);
        absent.verify(lengths);
    }

    /** Returns why the copy was refused, or null. A refusal must come before anything is written. */
    private StateDoesNotFitException tryCopy(SmallServer absent) {
        long writtenBefore = absent.receivedChunks();
        long freeBefore = absent.measure().stateBytes();
        try (OutgoingState state = server.export()) {
            absent.receive(state.headerWithSize(), state);
            return null;
        } catch (StateDoesNotFitException e) {
            Violation.require(absent.receivedChunks() == writtenBefore, "a transfer begins without enough space");
            Violation.require(absent.measure().stateBytes() == freeBefore, "a refused transfer keeps its space");
            return e;
        }
    }

    private void write(Map<String, Integer> changes) {
        server.write(changes);
        changes.forEach((path, length) -> lengths.compute(path, (same, old) -> length));
    }
}
