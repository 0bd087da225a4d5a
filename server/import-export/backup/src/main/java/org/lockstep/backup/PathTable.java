package org.lockstep.backup;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.store.common.NodeKeys;
import org.lockstep.zkfiles.io.ScratchFile;
import org.lockstep.zkfiles.io.ScratchMap;

/** Numbers by znode path, in a temporary file. */
@NullMarked
final class PathTable implements AutoCloseable {
    private final ScratchMap map = new ScratchMap(ScratchFile.defaultDirectory(), bytes -> {});
    private final NodeKeys keys = new NodeKeys();

    long @Nullable [] get(String path) {
        byte[] value = map.get(keyOf(path));
        if (value == null) {
            return null;
        }
        long[] numbers = new long[value.length / Long.BYTES];
        ByteBuffer.wrap(value).asLongBuffer().get(numbers);
        return numbers;
    }

    /** The first number of {@code path}, or else {@code absent}. */
    long get(String path, long absent) {
        long[] numbers = get(path);
        return numbers == null ? absent : numbers[0];
    }

    void put(String path, long... numbers) {
        ByteBuffer value = ByteBuffer.allocate(numbers.length * Long.BYTES);
        value.asLongBuffer().put(numbers);
        map.put(keyOf(path), value.array());
    }

    private byte[] keyOf(String path) {
        keys.set(path);
        return Arrays.copyOf(keys.bytes(), keys.length());
    }

    @Override
    public void close() {
        map.close();
    }
}
