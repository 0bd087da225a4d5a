package org.lockstep.state.membership;

import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * Who belongs to the ensemble, as a request has ordered it. The text is the servers' own: the state machine only keeps it, and lets
 * one change come after the other.
 *
 * @param version the zxid of the request; 0 when there was none, and the configuration counts
 * @param text the server lines
 * @param inForce those that the last view was made for, while no view was made for {@code text} yet; else null
 * @param takenBackVersion of a change that this one takes back; 0 for none. A view may still begin that was made for it
 * @param takenBack its server lines, or null
 * @param ledger null until the first request of feature level 2
 */
public record Membership(long version, byte[] text, byte[] inForce, long takenBackVersion, byte[] takenBack, MembershipLedger ledger) {
    public static final Membership CONFIGURED = new Membership(0, new byte[0], null);

    public Membership(long version, byte[] text, byte[] inForce, long takenBackVersion, byte[] takenBack) {
        this(version, text, inForce, takenBackVersion, takenBack, null);
    }

    public Membership(long version, byte[] text, byte[] inForce) {
        this(version, text, inForce, 0, null);
    }

    /** Whether no view was made for it yet. */
    public boolean isPending() {
        return inForce != null;
    }

    /** Whether the last change is in force, but not yet in {@code /zookeeper/config}. */
    public boolean isToPublish() {
        return !isPending() && ledger != null && ledger.unpublished() != MembershipLedger.Unpublished.NOTHING;
    }

    /** Whether no change is in progress. */
    public boolean isSettled() {
        return !isPending() && !isToPublish();
    }

    /** The version in {@code /zookeeper/config}; 0 before the first change. It lags behind {@link #version} after a rollback. */
    public long publishedVersion() {
        return wholeLedger().publishedVersion();
    }

    /** The server lines that clients are shown; empty while {@link #version} is 0. */
    public byte[] publishedText() {
        return wholeLedger().publishedText();
    }

    /** The last published version that a client asked for; 0 for none. */
    public long reconfigVersion() {
        return wholeLedger().reconfigVersion();
    }

    /** What {@link MembershipChange#recordLists} stored last; empty if nothing. */
    public byte[] configuredLists() {
        return wholeLedger().configuredLists();
    }

    /** What {@link MembershipChange#recordRestartGrant} stored last; empty if nothing. */
    public byte[] restartGrant() {
        return wholeLedger().restartGrant();
    }

    /** Whether there is nothing to store. */
    public boolean isEmpty() {
        return version == 0 && ledger == null;
    }

    public MembershipLedger wholeLedger() {
        return ledger == null ? MembershipLedger.of(version, text) : ledger;
    }

    public Membership with(MembershipLedger next) {
        return new Membership(version, text, inForce, takenBackVersion, takenBack, next);
    }

    /** As it stands when a view has begun that was made for {@code madeFor}. */
    public Membership viewBegan(long madeFor) {
        if (isPending() && madeFor >= version) {
            return new Membership(version, text, null).with(ledger);
        }
        return isPending() && madeFor != 0 && madeFor == takenBackVersion ? new Membership(version, text, takenBack).with(ledger) : this;
    }

    /** This is taken back by a later change. */
    public Membership back(long laterVersion) {
        return takenBack != null ? new Membership(laterVersion, inForce, inForce, takenBackVersion, takenBack)
                : new Membership(laterVersion, inForce, inForce, version, text);
    }

    public byte[] encode() {
        JuteWriter out = new JuteWriter().writeLong(version).writeBuffer(text).writeBuffer(inForce).writeLong(takenBackVersion)
                .writeBuffer(takenBack);
        if (ledger != null) {
            ledger.writeTo(out);
        }
        return out.toByteArray();
    }

    public static Membership read(byte[] value) throws MalformedRecordException {
        JuteReader in = new JuteReader(value);
        return new Membership(in.readLong(), in.readBuffer(), in.readBuffer(), in.readLong(), in.readBuffer(),
                in.remaining() > 0 ? MembershipLedger.read(in) : null);
    }
}
