package org.lockstep.log;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.DataFiles;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.order.LmdbLog;

/** What the tests of this module share. */
public final class Fixtures {
    public static final StorageOptions SMALL = new StorageOptions(64 << 20, 64 << 10, 1 << 20);
    private static final int PART_BYTES = 64 << 10;

    private Fixtures() {}

    public static Position at(long view, long index) {
        return new Position(view, index, 0);
    }

    /** A slot whose payload follows from its place, so that a misplaced one shows. */
    public static Slot slot(Position position, int bytes) {
        byte[] payload = new byte[bytes];
        new Random(position.hashCode()).nextBytes(payload);
        return new Slot(position, payload);
    }

    public static List<Slot> slots(long view, int from, int to, int bytes) {
        List<Slot> slots = new ArrayList<>();
        for (int i = from; i < to; i++) {
            slots.add(slot(at(view, i), bytes));
        }
        return slots;
    }

    public static LmdbLog openLog(DataFiles directory, FsyncPolicy policy) {
        return LmdbLog.open(directory, policy, SMALL, new MetricRegistry());
    }

    /** Installs view 1 with one member: {@link MemberLog#flush} needs an installed view. */
    public static void installFirstView(MemberLog log) {
        ViewRecord view = Views.view(1, 1, null);
        log.install(view, view.members().get(0), Effect.Base.EMPTY, Trim.nothing(0));
    }

    /** Reads what follows {@code after}, up to the start of view {@code viewId}, in parts, as a server that recovers does. */
    public static void readInParts(MemberLog log, Position after, long viewId, Consumer<ViewRecord> views, Consumer<Slot> slots) {
        Position from = after;
        LogRange part;
        do {
            if (!log.reachesBackTo(from)) {
                throw new AssertionError("the log does not reach back to " + from);
            }
            part = log.read(from, viewId, Trim.nothing(0), PART_BYTES);
            part.forEach(views, slots);
            from = part.last();
        } while (!part.slots().isEmpty());
    }

    /** Every slot that follows {@code after}. */
    public static List<Slot> slotsAfter(MemberLog log, Position after) {
        List<Slot> found = new ArrayList<>();
        readInParts(log, after, Long.MAX_VALUE, view -> { }, found::add);
        return found;
    }

    public static LogDirectory openDirectory(Path dataDir) {
        return LogDirectory.open(dataDir, SMALL);
    }
}
