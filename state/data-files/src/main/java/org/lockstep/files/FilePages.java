package org.lockstep.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.Checksum;

/**
 * The pages of an LMDB file, read without LMDB. One buffer per level of a walk, so a page stays readable while those below it are
 * visited. Reads rather than maps: a mapping would last until the next garbage collection and keep the file system busy.
 */
final class FilePages implements AutoCloseable {
    private static final int LIST_BYTES = 1 << 16;

    private final FileChannel channel;
    private final int pageBytes;
    private long wholePages;
    private final List<ByteBuffer> levels = new ArrayList<>();
    private final ByteBuffer list = newBuffer(LIST_BYTES);
    private long listFrom;

    FilePages(Path file, int pageBytes) throws IOException {
        this.channel = FileChannel.open(file, StandardOpenOption.READ);
        this.pageBytes = pageBytes;
        refresh();
    }

    /** Forgets what it has seen of the file, which has changed since. */
    void refresh() throws IOException {
        wholePages = channel.size() / pageBytes;
        list.limit(0);
    }

    private static ByteBuffer newBuffer(int bytes) {
        return ByteBuffer.allocateDirect(bytes).order(ByteOrder.nativeOrder());
    }

    /** Whether the file holds the page {@code number}, all of it. */
    boolean has(long number) {
        return number < wholePages;
    }

    /** The page {@code number}, until the next call for the same {@code level}. */
    ByteBuffer page(int level, long number) {
        while (levels.size() <= level) {
            levels.add(newBuffer(pageBytes));
        }
        ByteBuffer in = levels.get(level).clear();
        fill(in, number * pageBytes);
        return in;
    }

    /** Eight bytes at {@code offset} of the file; cheap when the offsets ascend. */
    long longAt(long offset) {
        if (offset < listFrom || offset + Long.BYTES > listFrom + list.limit()) {
            listFrom = offset;
            fill(list.clear(), offset);
        }
        return list.getLong((int) (offset - listFrom));
    }

    /** Adds {@code bytes} from {@code offset} of the file on to {@code sum}. */
    void addTo(Checksum sum, long offset, long bytes) {
        for (long done = 0; done < bytes; done += LIST_BYTES) {
            listFrom = offset + done;
            fill(list.clear().limit((int) Math.min(LIST_BYTES, bytes - done)), listFrom);
            sum.update(list);
        }
    }

    /** Copies {@code bytes} from {@code offset} of the file to the start of {@code into}. */
    void copy(long offset, byte[] into, int bytes) {
        for (int done = 0; done < bytes; done += LIST_BYTES) {
            listFrom = offset + done;
            fill(list.clear().limit(Math.min(LIST_BYTES, bytes - done)), listFrom);
            list.get(0, into, done, list.limit());
        }
    }

    private void fill(ByteBuffer in, long offset) {
        try {
            int read = 0;
            while (in.hasRemaining() && read >= 0) {
                read = channel.read(in, offset + in.position());
            }
            in.flip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
