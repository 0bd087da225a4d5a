package org.lockstep.wire.door;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.wire.OpCode;

class PathPreviewTest {
    private final PathPreview preview = new PathPreview();
    private final ByteBuf input = Unpooled.buffer();

    private void request(int opcode, String path) {
        input.writeInt(13 + path.length()).writeInt(1).writeInt(opcode).writeInt(path.length());
        input.writeBytes(path.getBytes(StandardCharsets.UTF_8)).writeBoolean(false);
    }

    private void assertHashesOf(String... paths) {
        assertArrayEquals(
                Arrays.stream(paths).mapToInt(String::hashCode).toArray(),
                Arrays.copyOf(preview.hashes(), preview.count()));
    }

    @Test
    void hashesTheCompleteReadsAndConsumesNothing() {
        input.writeByte(0).skipBytes(1);
        request(OpCode.GET_DATA, "/a/b");
        request(OpCode.DELETE, "/c");
        input.writeInt(8).writeInt(-2).writeInt(OpCode.PING);
        request(OpCode.GET_DATA, "/long".repeat(100));
        request(OpCode.EXISTS, "/d");
        request(OpCode.GET_DATA, "/incomplete");
        input.writerIndex(input.writerIndex() - 1);

        assertEquals(5, preview.scan(input));
        assertHashesOf("/a/b", "/d");
        assertEquals(1, input.readerIndex());
    }

    @Test
    void stopsAtItsLimit() {
        for (int i = 0; i < 2 * PathPreview.MAX_FRAMES; i++) {
            request(OpCode.GET_DATA, "/a");
        }
        assertEquals(PathPreview.MAX_FRAMES, preview.scan(input));
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, -1, 200, Integer.MAX_VALUE})
    void ignoresInvalidLengths(int length) {
        request(OpCode.GET_DATA, "/a");
        request(OpCode.GET_DATA, "/b");
        assertEquals(2, preview.scan(input.setInt(12, length)));
        assertHashesOf("/b");
        assertEquals(0, preview.scan(input.setInt(0, length)));
        assertHashesOf();
    }
}
