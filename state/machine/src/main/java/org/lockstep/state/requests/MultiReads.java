package org.lockstep.state.requests;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.MultiReadLimits;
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
 * their watches, and reports a failed part differently. This class answers in one step. If that would take too long,
 * it throws a {@link RecordTooLargeException}, and the request is for a {@link SlicedRead}.
 */
@NullMarked
final class MultiReads {
    /** A request of a megabyte could ask for a large znode ten thousand times. Streamed listings do not count. */
    private static final int MAX_REPLY_BYTES = 16 << 20;
    /** A filtered list may examine many children and return none, so each counts as this much of the reply. */
    private static final int BYTES_PER_EXAMINED_CHILD = 8;
    /** What the result of a getChildren takes besides the names: its header and their count. */
    private static final int LISTING_OVERHEAD_BYTES = 9 + Integer.BYTES;
    /** What the result of a getData takes besides the data: its header, the length and the Stat. */
    private static final int DATA_OVERHEAD_BYTES = LISTING_OVERHEAD_BYTES + 68;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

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
            MultiReadLimits limits,
            Identities identities,
            JuteReader in,
            Watcher watcher,
            JuteWriter out,
            LargeReplies large)
            throws MalformedRecordException {
        int start = out.length();
        long examinedBefore = filteredLists.examinedChildren();
        long responseBytes = 0;
        for (int number = 0; decodePart(part, in, keeperForm); number++) {
            plugged.beginPart(number);
            int partStart = out.length();
            writeHeader(out, part, ErrorCode.OK);
            int error = reads.answer(part, identities, watcher, out, part.opcode == OpCode.GET_DATA ? null : large);
            if (error != ErrorCode.OK) {
                out.truncate(partStart);
                writeFailure(keeperForm, part, error, out);
            }
            int overhead = part.opcode == OpCode.GET_DATA ? DATA_OVERHEAD_BYTES : LISTING_OVERHEAD_BYTES;
            responseBytes += Math.max(0, out.length() - partStart - overhead);
            if (part.opcode == OpCode.GET_CHILDREN && limits.maxResponseBytes() > 0) {
                responseBytes -= uncountedBytes(out, partStart + overhead);
            }
            String refusal = limits.refusal(number + 1, responseBytes);
            if (refusal != null) {
                throw new MultiReadLimitException(refusal);
            }
            if (large.isStreaming() && limits.countsStreamedListings() && !identities.holdsPlugged()) {
                throw new RecordTooLargeException("a listing has to be measured first");
            }
            long examined = filteredLists.examinedChildren() - examinedBefore;
            if (out.length() - start + (number == 0 ? 0 : examined * BYTES_PER_EXAMINED_CHILD) > MAX_REPLY_BYTES) {
                throw new RecordTooLargeException(
                        "with an identity from an authentication provider, a multiRead may return " + MAX_REPLY_BYTES
                                + " bytes; read fewer znodes with each");
            }
        }
        writeEnd(out);
        return ErrorCode.OK;
    }

    /** @param start where the names begin that end {@code out}, each after its length */
    private static int uncountedBytes(JuteWriter out, int start) {
        byte[] bytes = out.array();
        int uncounted = 0;
        int next = start;
        while (next < out.length()) {
            int name = next + Integer.BYTES;
            next = name + (int) INT.get(bytes, next);
            uncounted += MultiReadLimits.uncountedBytes(bytes, name, next);
        }
        return uncounted;
    }

    /** Decodes the next part into {@code part}. Returns false at the end of the multiRead. */
    static boolean decodePart(ReadRequest part, JuteReader in, boolean keeperForm) throws MalformedRecordException {
        boolean found = part.decodePart(in);
        if (found && !isAllowed(part.opcode, keeperForm)) {
            throw new MalformedRecordException("request type " + part.opcode + " in a multiRead");
        }
        part.watch &= keeperForm;
        return found;
    }

    static void writeHeader(JuteWriter out, ReadRequest part, int error) {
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

    static void writeFailure(boolean keeperForm, ReadRequest part, int error, JuteWriter out) {
        if (keeperForm) {
            writeHeader(out, part, error);
        } else {
            MultiWrites.writeHeader(out, OpCode.ERROR, false, error);
            out.writeInt(error);
        }
    }
}
