package org.lockstep.frontend.stats;

import java.nio.charset.StandardCharsets;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.RequestType;

/** Finds the path that a client's request is about; of several, the first. Reusable; not thread-safe. */
final class RequestPath {
    private final JuteReader in = new JuteReader();
    private int start;
    private int length;

    /** Looks at a request record; false when it names no path, or is not whole. */
    boolean find(int opcode, byte[] record, int offset, int bytes) {
        in.wrap(record, offset, bytes);
        try {
            if (!RequestType.of(opcode).skipToPath(in)) {
                return false;
            }
            length = in.skipBuffer();
            start = in.position() - length;
            return length > 0 && record[start] == '/';
        } catch (MalformedRecordException e) {
            return false;
        }
    }

    String text(byte[] record) {
        return new String(record, start, length, StandardCharsets.UTF_8);
    }

    /** Where the path that was found begins in the record. */
    int start() {
        return start;
    }

    /** Its length in bytes; 1 or more. */
    int length() {
        return length;
    }
}
