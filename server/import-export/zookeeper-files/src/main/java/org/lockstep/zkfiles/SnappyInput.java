package org.lockstep.zkfiles;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.compression.DecompressionException;
import io.netty.handler.codec.compression.Snappy;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads what {@code SnappyOutputStream} of snappy-java writes, which is how ZooKeeper compresses: a header of 16 bytes, then
 * blocks, each led by its length. It is not Snappy's own framing format.
 */
final class SnappyInput extends InputStream {
    /** How such a file begins. */
    static final long MAGIC = 0x82534e4150505900L;
    private static final int BLOCK_BYTES_MAX = 64 << 20;
    /** Three bytes can stand for 64. */
    private static final int GROWTH_MAX = 22;

    private final DataInputStream in;
    private final Snappy snappy = new Snappy();
    private final ByteBuf block = Unpooled.buffer(1 << 16);

    SnappyInput(InputStream compressed) throws IOException {
        in = new DataInputStream(compressed);
        if (in.readLong() != MAGIC) {
            throw new IOException("invalid snappy header");
        }
        in.readInt(); // the writer's version
        in.readInt(); // the oldest version that can read it
    }

    @Override
    public int read() throws IOException {
        return isAtEnd() ? -1 : block.readByte() & 0xff;
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
        if (isAtEnd()) {
            return -1;
        }
        int count = Math.min(length, block.readableBytes());
        block.readBytes(to, offset, count);
        return count;
    }

    private boolean isAtEnd() throws IOException {
        while (!block.isReadable()) {
            int first = in.read();
            if (first < 0) {
                return true;
            }
            int length = first << 24 | in.readUnsignedByte() << 16 | in.readUnsignedShort();
            if (length < 0 || length > BLOCK_BYTES_MAX) {
                throw new IOException("invalid snappy block length " + length);
            }
            byte[] compressed = in.readNBytes(length);
            if (compressed.length < length) {
                throw new EOFException("truncated snappy block");
            }
            requirePossible(compressed);
            block.clear();
            snappy.reset();
            try {
                snappy.decode(Unpooled.wrappedBuffer(compressed), block);
            } catch (DecompressionException | IndexOutOfBoundsException | IllegalArgumentException e) {
                throw new IOException("a snappy block cannot be decompressed", e);
            }
        }
        return false;
    }

    /** A block begins with the length that it will have, and as much memory is taken before anything else is looked at. */
    private static void requirePossible(byte[] compressed) throws IOException {
        long length = 0;
        for (int i = 0, shift = 0; i < compressed.length && shift < Integer.SIZE; i++, shift += 7) {
            length |= (compressed[i] & 0x7fL) << shift;
            if (compressed[i] >= 0) {
                break;
            }
        }
        if (length > (long) GROWTH_MAX * compressed.length) {
            throw new IOException("a snappy block of " + compressed.length + " bytes claims an uncompressed length of " + length);
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
