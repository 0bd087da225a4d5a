package org.lockstep.state.requests;

import org.jspecify.annotations.NullMarked;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.acl.PluggedSchemes;
import org.lockstep.state.watches.Watcher;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RecordTooLargeException;

/**
 * Answers a multiRead, in ZooKeeper's form or in ClickHouse Keeper's. Keeper's form allows more kinds of parts, sets
 * their watches, and reports a failed part differently. This class answers in one step; see {@link SlicedRead}
 * for Keeper's large requests.
 */
@NullMarked
final class MultiReads {
    /** A request of a megabyte could ask for a large znode ten thousand times. Streamed listings do not count. */
    private static final int MAX_REPLY_BYTES = 16 << 20;
    /** A filtered list may examine many children and return none, so each counts as this much of the reply. */
    private static final int BYTES_PER_EXAMINED_CHILD = 8;

    private final Reads reads;
    private final FilteredLists filteredLists;
    private final PluggedSchemes plugged;
    private final ReadRequest part;

    MultiReads(Reads reads, FilteredLists filteredLists, PluggedSchemes plugged, PathDecoder paths) {
        this.reads = reads;
        this.filteredLists = filteredLists;
        this.plugged = plugged;
        this.part = new ReadRequest(paths);
    }

    int execute(
            boolean keeperForm,
            Identities identities,
            JuteReader in,
            Watcher watcher,
            JuteWriter out,
            LargeReplies large)
            throws MalformedRecordException {
        int start = out.length();
        long examinedBefore = filteredLists.examinedChildren();
        for (int number = 0; decodePart(part, in, keeperForm); number++) {
            plugged.beginPart(number);
            part.watch &= keeperForm;
            int partStart = out.length();
            MultiWrites.writeHeader(out, resultType(part.opcode), false, ErrorCode.OK);
            int error = reads.answer(part, identities, watcher, out, part.opcode == OpCode.GET_DATA ? null : large);
            if (error != ErrorCode.OK) {
                out.truncate(partStart);
                writeFailure(keeperForm, error, out);
            }
            long examined = filteredLists.examinedChildren() - examinedBefore;
            if (out.length() - start + (number == 0 ? 0 : examined * BYTES_PER_EXAMINED_CHILD) > MAX_REPLY_BYTES) {
                throw new RecordTooLargeException(
                        "a multiRead may return " + MAX_REPLY_BYTES + " bytes; read fewer znodes with each");
            }
        }
        writeEnd(out);
        return ErrorCode.OK;
    }

    /** Decodes the next part into {@code part}. Returns false at the end of the multiRead. */
    static boolean decodePart(ReadRequest part, JuteReader in, boolean keeperForm) throws MalformedRecordException {
        boolean found = part.decodePart(in);
        if (found && !isAllowed(part.opcode, keeperForm)) {
            throw new MalformedRecordException("request type " + part.opcode + " in a multiRead");
        }
        return found;
    }

    static void writeKeeperHeader(JuteWriter out, ReadRequest part, int error) {
        MultiWrites.writeHeader(out, resultType(part.opcode), false, error);
    }

    static void writeEnd(JuteWriter out) {
        MultiWrites.writeHeader(out, OpCode.ERROR, true, -1);
    }

    private static boolean isAllowed(int opcode, boolean keeperForm) {
        return switch (opcode) {
            case OpCode.GET_DATA, OpCode.GET_CHILDREN -> true;
            case OpCode.EXISTS, OpCode.GET_CHILDREN2, OpCode.FILTERED_LIST -> keeperForm;
            default -> false;
        };
    }

    private static int resultType(int opcode) {
        return opcode == OpCode.FILTERED_LIST ? OpCode.GET_CHILDREN2 : opcode;
    }

    private void writeFailure(boolean keeperForm, int error, JuteWriter out) {
        if (keeperForm) {
            writeKeeperHeader(out, part, error);
        } else {
            MultiWrites.writeHeader(out, OpCode.ERROR, false, error);
            out.writeInt(error);
        }
    }
}
