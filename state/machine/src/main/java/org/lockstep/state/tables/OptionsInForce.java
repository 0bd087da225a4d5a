package org.lockstep.state.tables;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.StateOptions;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * The options that apply at the state's position in the log: the replicated ones, or at feature level 1 this server's
 * own. Checkpoints include the replicated ones, because a replay may start in the middle of a view.
 */
@NullMarked
public final class OptionsInForce {
    static final int FIRST_LEVEL = 1;
    private static final int JOURNAL_LEVEL = 3;

    private final StateOptions configured;
    private StateOptions current;
    private int featureLevel = FIRST_LEVEL;

    public OptionsInForce(StateOptions configured) {
        this.configured = configured;
        this.current = configured;
    }

    public StateOptions get() {
        return current;
    }

    public int featureLevel() {
        return featureLevel;
    }

    /** Whether the feature level has an event journal, be it turned on or off. */
    public boolean supportsJournal() {
        return featureLevel >= JOURNAL_LEVEL;
    }

    /**
     * Uses {@code replicated}, or the configured options if that is null. The cache size is always this server's own.
     */
    public void set(int level, @Nullable StateOptions replicated) {
        featureLevel = level;
        current = replicated == null
                ? configured
                : new StateOptions(
                        replicated.skipAcl(),
                        replicated.extendedTypes(),
                        replicated.enforceQuota(),
                        replicated.reconfigEnabled(),
                        replicated.digestAuth(),
                        replicated.journalBytes(),
                        replicated.keeperExtensions(),
                        configured.cacheBytesMax());
    }

    /** The value for a checkpoint; null at feature level 1. */
    public byte @Nullable [] encode() {
        if (featureLevel == FIRST_LEVEL) {
            return null;
        }
        JuteWriter out = new JuteWriter()
                .writeInt(featureLevel)
                .writeBoolean(current.skipAcl())
                .writeBoolean(current.extendedTypes())
                .writeBoolean(current.enforceQuota())
                .writeBoolean(current.reconfigEnabled())
                .writeBoolean(current.digestAuth());
        if (supportsJournal()) {
            out.writeInt(current.journalBytes()).writeBoolean(current.keeperExtensions());
        }
        return out.toByteArray();
    }

    /** Restores what {@link #encode} returned. */
    public void restore(byte[] encoded) throws MalformedRecordException {
        JuteReader in = new JuteReader(encoded);
        int level = in.readInt();
        set(
                level,
                new StateOptions(
                        in.readBoolean(),
                        in.readBoolean(),
                        in.readBoolean(),
                        in.readBoolean(),
                        in.readBoolean(),
                        level >= JOURNAL_LEVEL ? in.readInt() : 0,
                        level >= JOURNAL_LEVEL && in.readBoolean(),
                        0));
    }
}
