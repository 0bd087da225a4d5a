package org.lockstep.ensemble.core;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.member.EnsembleMember;

/** What a server of a test has applied, views and slots: its state, and what it feeds others from. */
public final class AppliedOrder {
    private final List<ViewRecord> views = new ArrayList<>();
    private final List<Slot> slots = new ArrayList<>();

    /** In order. */
    public List<Slot> slots() {
        return slots;
    }

    public void clear() {
        views.clear();
        slots.clear();
    }

    /** A view begins here: behind what was delivered, or behind the base that {@code log} holds. */
    public void begin(Effect.BeginView begin, MemoryLog log) {
        if (begin.fromDisk()) {
            clear();
            slots.addAll(log.base());
        }
        views.add(begin.view());
    }

    /** A view begins that this server is no member of. */
    public void follow(ViewRecord view) {
        views.add(view);
    }

    public void deliver(Slot slot) {
        slots.add(slot);
    }

    /** The state of another server takes the place of this one. */
    public void copy(AppliedOrder other) {
        clear();
        views.addAll(other.views);
        slots.addAll(other.slots);
    }

    /** Where this stands in the order. */
    public Position place() {
        Position begun = views.isEmpty() ? Position.START : Position.beginOf(views.get(views.size() - 1).viewId());
        Position last = slots.isEmpty() ? begun : slots.get(slots.size() - 1).position();
        return last.compareTo(begun) > 0 ? last : begun;
    }

    /** What the core is to hear of what it wants to read. */
    public Consumer<EnsembleMember> read(Effect.ReadLog read) {
        Position after = read.after();
        if (views.isEmpty() || after.viewId() < views.get(0).viewId()) {
            return core -> core.handle(new Input.LogRead(read.followerId(), read.stream(), null));
        }
        LogRange range = behind(after);
        return core -> core.handle(new Input.LogRead(read.followerId(), read.stream(), range));
    }

    /** Everything behind {@code after}, as if there had been nothing before the first view. */
    public LogRange behind(Position after) {
        return new LogRange(after, views.stream().filter(view -> view.viewId() > after.viewId()).toList(),
                slots.stream().filter(slot -> slot.position().compareTo(after) > 0).toList());
    }
}
