package org.lockstep.state.machine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Command;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * Reads ahead in a batch and {@linkplain StateMachine#prefetch prefetches} the znodes that its next commands write. It
 * changes nothing, and leaves all errors to whoever applies the batch. Not thread-safe.
 */
@NullMarked
public final class BatchPreview {
    static final int MAX_COMMANDS = 32;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final int MAX_PATH_BYTES = 256;

    private final ObjIntConsumer<int[]> prefetch;
    private final BatchReader batch = new BatchReader();
    private final Command command = new Command();
    private final int[] hashes = new int[MAX_COMMANDS];
    private boolean active;
    /** How many of the next commands have been seen. */
    private int ahead;

    /** @param prefetch takes the hashes of paths, and their number */
    public BatchPreview(ObjIntConsumer<int[]> prefetch) {
        this.prefetch = prefetch;
    }

    /** The batch in {@code payload} is about to be applied. Unless {@code wanted}, it is not looked at. */
    public void begin(byte[] payload, boolean wanted) throws MalformedRecordException {
        active = wanted && batch.wrap(payload, 0, payload.length).count() > 1;
        ahead = 0;
    }

    /** Call it before each command. */
    public void advance() {
        if (active && ahead-- == 0) {
            ahead = MAX_COMMANDS - 1;
            prefetch.accept(hashes, scan());
        }
    }

    private int scan() {
        int count = 0;
        try {
            for (int i = 0; i < MAX_COMMANDS && batch.next(command); i++) {
                if (writesOneExistingZnode(command.opcode) && command.bodyLength > Integer.BYTES) {
                    hashes[count++] = pathHash();
                }
            }
        } catch (MalformedRecordException e) {
            active = false;
        }
        return count;
    }

    private static boolean writesOneExistingZnode(int opcode) {
        return opcode == OpCode.SET_DATA || opcode == OpCode.DELETE || opcode == OpCode.SET_ACL;
    }

    /** For an ASCII path, this is its {@link String#hashCode}. */
    private int pathHash() {
        int claimed = (int) INT.get(command.buffer, command.bodyOffset);
        int length = Math.min(claimed, Math.min(MAX_PATH_BYTES, command.bodyLength - Integer.BYTES));
        int hash = 0;
        for (int i = 0; i < length; i++) {
            hash = 31 * hash + command.buffer[command.bodyOffset + Integer.BYTES + i];
        }
        return hash;
    }
}
