package org.lockstep.replica.apply;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.lockstep.ensemble.core.Position;

/** What this server must do when one of its own slots is delivered: its pending requests and reads, in order. */
public final class SlotInFlight {
    private final List<Pending> pendings = new ArrayList<>();
    private final BitSet localReads = new BitSet();
    private int commandCount;
    /** The batch; null while it is being gathered. */
    public byte[] payload;
    /** Bytes of the multis in it, whose requests can be very small and very many. */
    public long multiBytes;
    public long openedNanos;
    public long sealedNanos;
    public long securedNanos;
    /** Where it was sent last; null before. A view's end may give it another place. */
    public Position sentAs;

    public void addCommand(Pending pending) {
        pendings.add(pending);
        commandCount++;
    }

    /** The turns that are no local reads. */
    public int commandCount() {
        return commandCount;
    }

    public void addLocalRead(Pending pending) {
        localReads.set(pendings.size());
        pendings.add(pending);
    }

    int pendingCount() {
        return pendings.size();
    }

    public Pending pending(int i) {
        return pendings.get(i);
    }

    boolean isLocalRead(int i) {
        return localReads.get(i);
    }
}
