package org.lockstep.ensemble.core;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.lockstep.ensemble.core.member.EnsembleMember;

/** A disk of a server under {@code durable}, which outlives its processes: everything asked of it is done at once. */
public final class MemoryLog {
    public final UUID diskId;
    private ViewRecord installed;
    private MemberId installedAs;
    private AcceptorRecord acceptor;
    private List<Slot> base = List.of();
    private Position copied = Position.START;
    private Kept kept = Kept.ALL;
    private final TreeMap<Long, Slot> slots = new TreeMap<>();
    private final List<Message.Transfer> staged = new ArrayList<>();

    public MemoryLog(UUID diskId) {
        this.diskId = diskId;
    }

    public List<Slot> base() {
        return base;
    }

    public UUID ensembleId() {
        return installed == null ? null : installed.ensembleId();
    }

    public Recovered recover() {
        return new Recovered(installed, installedAs, installed == null ? null : last(), kept, false, Order.NONE, acceptor,
                staged.stream().map(Message.Transfer::value).toList(), AppliedSlots.at(copied));
    }

    /** A copy of the disk as it is now, which recovery reports as {@code keptOfView}. */
    public MemoryLog copy(Kept keptOfView) {
        MemoryLog copy = new MemoryLog(diskId);
        copy.installed = installed;
        copy.installedAs = installedAs;
        copy.acceptor = acceptor;
        copy.base = base;
        copy.copied = copied;
        copy.kept = keptOfView;
        copy.slots.putAll(slots);
        copy.staged.addAll(staged);
        return copy;
    }

    /** A state as of this place is here, until a view is installed. */
    public void copyState(Position at) {
        copied = at;
    }

    private Trim last() {
        long[] last = new long[installed.members().size()];
        Arrays.fill(last, -1);
        for (long order : slots.keySet()) {
            last[Order.rank(order)] = Math.max(last[Order.rank(order)], Order.index(order));
        }
        return Trim.of(last);
    }

    /** The base and the slots of the view up to {@code cut}, in order. */
    public List<Slot> sequence(Trim cut) {
        List<Slot> sequence = new ArrayList<>(base);
        for (Map.Entry<Long, Slot> entry : slots.entrySet()) {
            if (cut.covers(entry.getKey())) {
                sequence.add(entry.getValue());
            }
        }
        return sequence;
    }

    /** Whether it is the disk that does {@code effect}. */
    public static boolean concerns(Effect effect) {
        return effect instanceof Effect.Secure || effect instanceof Effect.Store || effect instanceof Effect.Install
                || effect instanceof Effect.FlushAll || effect instanceof Effect.Stage;
    }

    /** Does {@code effect} if it concerns the disk; else returns false. */
    public boolean perform(Effect effect) {
        if (effect instanceof Effect.Secure secure) {
            secure(secure.slot());
        } else if (effect instanceof Effect.Store store) {
            store(store.value());
        } else if (effect instanceof Effect.Install install) {
            install(install);
        } else if (effect instanceof Effect.Stage stage) {
            stage(stage.transfer());
        }
        return concerns(effect);
    }

    /** Tells {@code core} that its disk has done {@code effect}. */
    public static void report(Effect effect, EnsembleMember core) {
        if (effect instanceof Effect.Secure secure) {
            core.secured(secure.slot().position());
            core.logDone(secure);
        } else if (effect instanceof Effect.Stage stage) {
            core.handle(new Input.Staged(stage.transfer()));
        } else if (effect instanceof Effect.Log done && !(done instanceof Effect.Flush)) {
            core.logDone(done);
        }
    }

    private void secure(Slot slot) {
        if (installed != null && slot.position().viewId() == installed.viewId()) {
            slots.put(Order.of(slot.position().index(), slot.position().rank()), slot);
        }
    }

    private void store(AcceptorRecord value) {
        acceptor = value;
    }

    private void stage(Message.Transfer transfer) {
        staged.removeIf(old -> old.value().viewId() < transfer.value().viewId());
        staged.add(transfer);
    }

    @SuppressWarnings("unchecked")
    private void install(Effect.Install install) {
        base = switch (install.base()) {
            case LOG -> sequence(install.view().trim());
            case STAGED -> (List<Slot>) staged.stream().filter(t -> t.value().equals(install.view())).findFirst().orElseThrow()
                    .content();
            case EMPTY -> List.of();
        };
        copied = Position.START;
        kept = Kept.ALL;
        installed = install.view();
        installedAs = install.as();
        slots.clear();
        staged.clear();
    }
}
