package org.lockstep.state.sessions;

import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/** Which writes a server's disk has no space for. Servers report this to each other through the log. */
@NullMarked
public enum DiskLevel {
    NORMAL,
    /** Writes that add data are refused. */
    LOW,
    /** Overwrites are refused too, because merges have yet to reclaim the space of earlier ones. */
    CRITICAL;

    public boolean isLow() {
        return this != NORMAL;
    }

    public DiskLevel worse(DiskLevel other) {
        return compareTo(other) >= 0 ? this : other;
    }

    /** Releases up to 0.4.0 read only the first flag, and take {@link #CRITICAL} for {@link #LOW}. */
    public void write(JuteWriter out) {
        out.writeBoolean(isLow());
        if (this == CRITICAL) {
            out.writeBoolean(true);
        }
    }

    public static DiskLevel read(JuteReader in) throws MalformedRecordException {
        if (!in.readBoolean()) {
            return NORMAL;
        }
        return in.remaining() > 0 && in.readBoolean() ? CRITICAL : LOW;
    }
}
