package org.lockstep.ensemble.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Row;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.UnappliedWrites;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.PlantedBug;

/**
 * The reads of one member's clients, answered as the server does it: behind what it has secured and not applied, under a lease.
 */
final class SimReads {
    private final Simulation simulation;
    private final SimNode node;
    private final PlantedBug bug;
    private final UnappliedWrites writes = new UnappliedWrites(this::touch);
    private final Position[] lastWrites = new Position[Freshness.PATHS];
    private List<Read> held = new ArrayList<>();
    private boolean alone;

    private record Read(int path, Position floor, long viewId, long order, long since) {}

    SimReads(Simulation simulation, SimNode node, PlantedBug bug) {
        this.simulation = simulation;
        this.node = node;
        this.bug = bug;
    }

    private void touch(byte[] payload) {
        for (long request : Payload.decode(payload)) {
            writes.touch(Freshness.pathOf(request));
        }
    }

    void received(Effect secure) {
        writes.received(List.of(secure));
        if (alone) {
            writes.toldAll();
        }
    }

    void told(Row row) {
        writes.told(row);
    }

    void applied(Slot slot) {
        writes.applied(slot.position());
        for (long request : Payload.decode(slot.payload())) {
            lastWrites[Freshness.pathOf(request)] = slot.position();
        }
    }

    /** A view begins; {@code applied} is what the state holds. */
    void viewBegan(ViewRecord view, History applied) {
        writes.viewBegan(view.viewId());
        alone = view.members().size() == 1; // no row goes out, yet the members of the next view may apply a slot first
        if (alone) {
            writes.toldAll();
        }
        Arrays.fill(lastWrites, null);
        for (History at = applied; at.count > 0 && Arrays.asList(lastWrites).contains(null); at = at.before) {
            for (long request : at.slot == null ? new long[0] : Payload.decode(at.slot.payload())) {
                int path = Freshness.pathOf(request);
                lastWrites[path] = lastWrites[path] == null ? at.slot.position() : lastWrites[path];
            }
        }
        for (int path = 0; path < lastWrites.length; path++) {
            lastWrites[path] = lastWrites[path] == null ? Position.START : lastWrites[path];
        }
    }

    /** The clients are dropped. */
    void drop() {
        held.clear();
    }

    /** A client asks for {@code path}; {@code floor} is what was known when it did. */
    void read(int path, Position floor) {
        long order = bug == PlantedBug.READS_DO_NOT_WAIT ? -1 : writes.lastTouching(path);
        held.add(new Read(path, floor, writes.viewId(), order, simulation.now()));
        look();
    }

    /** Answers what need wait no longer. */
    void look() {
        if (held.isEmpty() || !node.mayRead()) {
            return;
        }
        List<Read> waiting = new ArrayList<>();
        for (Read read : held) {
            if (writes.isApplied(read.viewId(), read.order())) {
                simulation.freshness().answered(node.serverId(), read.path(), read.floor(), lastWrites[read.path()]);
            } else {
                waiting.add(read);
            }
        }
        held = waiting;
    }

    /** Whether somebody waits since before {@code time}. */
    boolean waitSince(long time) {
        return held.stream().anyMatch(read -> read.since() < time);
    }
}
