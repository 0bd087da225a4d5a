package org.lockstep.frontend.admission;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.WriteRecord;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/** Rewrites the limits of the recursive removals in a request. */
@NullMarked
final class RemovalLimits {
    private record Limit(int offset, long znodes) {}

    private RemovalLimits() {}

    /** Lowers the largest limits, in place, until all of them total at most {@code total}. */
    static void lower(int opcode, byte[] body, int offset, int length, int total) {
        List<Limit> limits = find(opcode, new JuteReader().wrap(body, offset, length));
        limits.sort(Comparator.comparingLong(Limit::znodes));
        int left = total;
        for (int i = 0; i < limits.size(); i++) {
            int lowered = (int) Math.min(limits.get(i).znodes(), left / (limits.size() - i));
            ByteBuffer.wrap(body).putInt(limits.get(i).offset(), lowered);
            left -= lowered;
        }
    }

    private static List<Limit> find(int opcode, JuteReader in) {
        List<Limit> limits = new ArrayList<>();
        WriteRecord write = new WriteRecord();
        try {
            if (opcode != OpCode.MULTI) {
                write.read(opcode, in);
                add(write, in, limits);
            }
            while (opcode == OpCode.MULTI && write.readPart(in)) {
                add(write, in, limits);
            }
        } catch (MalformedRecordException e) {
            return limits; // the request fails when it is applied
        }
        return limits;
    }

    /** The limit is the last field of its record. */
    private static void add(WriteRecord write, JuteReader in, List<Limit> limits) {
        if (write.limit() > 0) {
            limits.add(new Limit(in.position() - Integer.BYTES, write.limit()));
        }
    }
}
