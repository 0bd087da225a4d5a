package org.lockstep.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

class BatchWriterTest {
    private static final int LARGE = BatchWriter.LARGE_BODY_BYTES;

    @Test
    void largeBodiesDoNotChangeTheFormatOrEarlierResults() {
        byte[] ids = Identities.NONE.encoded();
        byte[] source = new byte[2 * LARGE];
        new Random(1).nextBytes(source);
        BatchWriter writer = new BatchWriter();
        List<byte[]> expected = new ArrayList<>();
        List<byte[]> actual = new ArrayList<>();
        for (int[] sizes : new int[][] {{LARGE}, {10}, {16, LARGE + 1}, {LARGE, 0, LARGE - 1, LARGE, LARGE}}) {
            writer.begin(42);
            JuteWriter plain = new JuteWriter().writeLong(42).writeInt(0);
            for (int i = 0; i < sizes.length; i++) {
                writer.add(OpCode.SET_DATA, 7, 1, i, ids, source, 8 + i, sizes[i]);
                plain.writeInt(OpCode.SET_DATA).writeLong(7).writeInt(1).writeInt(i);
                plain.writeBuffer(i == 0 ? ids : null).writeInt(sizes[i]).writeRaw(source, 8 + i, sizes[i]);
                plain.setInt(BatchWriter.COUNT_AT, i + 1);
                assertEquals(plain.length(), writer.length());
                expected.add(plain.toByteArray());
                actual.add(writer.toByteArray());
            }
        }
        assertArrayEquals(expected.toArray(), actual.toArray());
    }
}
