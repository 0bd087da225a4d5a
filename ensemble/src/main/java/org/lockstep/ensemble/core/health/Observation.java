package org.lockstep.ensemble.core.health;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What one member knows about one voter. It is filled again at every tick. A wait that is not going on is 0. */
@NullMarked
public final class Observation {
    public boolean isMember;

    /** Whether its process is known to have exited, or another process speaks for its server. */
    public boolean hasExited;

    /** For how long it has sent no heartbeat. */
    public long heartbeatSilenceNanos;

    /** For how long it has reported that it does not hear the observing member. */
    public long cutLinkNanos;

    /** Whether other members reach it, and the observing member would be the one to leave if their link broke. */
    public boolean winsOwnLink;

    /** For how long the next slot has waited, if it is one of those that hold it up and the observer is not. */
    public long holdsSlotNanos;

    /** For how long it has completed no fsync that is due. */
    public long fsyncStallNanos;

    /** For how long it has not applied a slot that the observer has delivered. */
    public long applyStallNanos;

    /** How the other members behave. Null while nobody is moved to standby, and the fields below are then unused. */
    public @Nullable Baseline baseline;

    /** For how long the next slot has not become stable, whoever is at fault. */
    public long slotWaitNanos;

    /** Whether the next slot waits for its append or its claim. */
    public boolean lacksSlot;

    /** Whether the next slot's sender is another member than the observer, and reports it as busy. */
    public boolean isBlamedBySender;

    /** For how long the next slot has waited for its disk since the observer's own fsync. */
    public long diskWaitNanos;

    /** For how long nothing has come from it, although something should have. */
    public long silenceNanos;

    /** For how long it has been pinged without an answer. */
    public long unansweredNanos;

    /** Its shortest recent round trip, or 0 if that is unknown. */
    public long roundTripNanos;

    /** The fading sum of the unusual delays that it has caused. */
    public long harmNanos;

    /** Whether it has left the view repeatedly, and has not been healthy for long enough since. */
    public boolean hasRelapsed;
}
