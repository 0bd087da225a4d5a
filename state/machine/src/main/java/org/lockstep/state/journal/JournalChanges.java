package org.lockstep.state.journal;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.StateBase.Table;
import org.lockstep.wire.MalformedRecordException;

/** The journal's part of a checkpoint: one entry of the META table for each chunk. Immutable. */
@NullMarked
public final class JournalChanges {
    private static final String KEY_PREFIX = "journal/";

    private final long firstDropped;
    private final long endDropped;
    private final long firstWritten;
    private final List<Chunk> written;

    JournalChanges(long firstDropped, long endDropped, long firstWritten, List<Chunk> written) {
        this.firstDropped = firstDropped;
        this.endDropped = endDropped;
        this.firstWritten = firstWritten;
        this.written = written;
    }

    public void writeTo(Checkpoint.Sink sink) {
        for (long number = firstDropped; number < endDropped; number++) {
            sink.entry(Table.META, keyOf(number), null);
        }
        for (int i = 0; i < written.size(); i++) {
            sink.entry(Table.META, keyOf(firstWritten + i), written.get(i).encode());
        }
    }

    /** Whether this key of the META table belongs to the journal. */
    public static boolean isKey(byte[] key) {
        return new String(key, StandardCharsets.US_ASCII).startsWith(KEY_PREFIX);
    }

    private static byte[] keyOf(long number) {
        return (KEY_PREFIX + HexFormat.of().toHexDigits(number)).getBytes(StandardCharsets.US_ASCII);
    }

    static long numberOf(byte[] key) throws MalformedRecordException {
        String text = new String(key, StandardCharsets.US_ASCII);
        try {
            return HexFormat.fromHexDigitsToLong(text, KEY_PREFIX.length(), text.length());
        } catch (IllegalArgumentException e) {
            throw new MalformedRecordException("the event journal has the invalid key " + text);
        }
    }
}
