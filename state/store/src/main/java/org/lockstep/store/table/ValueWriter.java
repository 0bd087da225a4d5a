package org.lockstep.store.table;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.lockstep.store.common.LargeValue;

/** Writes a new {@link ValueFile}. Closing it unfinished deletes the file. */
@NullMarked
public final class ValueWriter implements AutoCloseable {
    private final Path path;
    private final long number;
    private final FileOutput out;
    private final CRC32C checksum = new CRC32C();
    private long dataBytes;

    public ValueWriter(Path path, long number, Pacing pacing) throws IOException {
        this.path = path;
        this.number = number;
        this.out = new FileOutput(path, pacing);
    }

    /** The file's {@link #bytes} must be well below 256 MiB before this call, because offsets are limited. */
    public LargeValue add(byte[] key, byte[] data) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(ValueFile.HEADER_BYTES + key.length);
        write(head.putShort((short) key.length).putInt(data.length).put(key).array());
        LargeValue value = LargeValue.of(ValueFile.idOf(number, out.size()), data);
        write(data);
        dataBytes += data.length;
        return value;
    }

    private void write(byte[] bytes) throws IOException {
        checksum.update(bytes);
        out.write(bytes, 0, bytes.length);
    }

    public long bytes() {
        return out.size();
    }

    /** The total length of the values. */
    public long dataBytes() {
        return dataBytes;
    }

    /** Completes and fsyncs the file. */
    public ValueFile finish() throws IOException {
        Mapping mapping = out.finish((int) checksum.getValue());
        return new ValueFile(path, number, out.size(), (int) checksum.getValue(), mapping);
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
