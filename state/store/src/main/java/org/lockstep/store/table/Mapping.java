package org.lockstep.store.table;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.LibC;
import org.lockstep.metrics.OptionalFacility;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file in memory, for scattered reads without a system call. It needs no file descriptor. A read beyond the end of a
 * file that has been truncated, or one that the disk fails, causes an {@link InternalError}. The JVM may throw that
 * only later, so callers must verify what they have read.
 */
@NullMarked
public final class Mapping implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Mapping.class);
    private static final boolean IS_LINUX = "Linux".equals(System.getProperty("os.name"));

    /** On Windows the JDK says that nothing is loaded. */
    private static final boolean KNOWS_LOADED_PAGES =
            !System.getProperty("os.name", "").startsWith("Windows");

    private @Nullable MappedByteBuffer buffer;
    private boolean readsAhead = true;

    /** Maps as much of a file as one buffer can hold. It must have this size. */
    Mapping(Path path, long bytes) {
        FileInput.requireSize(path, bytes);
        boolean interrupted = Thread.interrupted(); // it would close the channel
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            buffer = map(channel, bytes);
        } catch (IOException e) {
            throw FileInput.cannotOpen(path, e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** The same for an open file, which need not have a name any more. */
    Mapping(FileChannel channel, long bytes) throws IOException {
        buffer = map(channel, bytes);
    }

    private static MappedByteBuffer map(FileChannel channel, long bytes) throws IOException {
        return channel.map(FileChannel.MapMode.READ_ONLY, 0, Math.min(bytes, Integer.MAX_VALUE));
    }

    /** Makes a cache miss read only its own page, instead of up to megabytes around it. */
    void disableReadAhead() {
        if (readsAhead && buffer != null && IS_LINUX) {
            try {
                LibC.adviseRandom(MemorySegment.ofBuffer(buffer));
            } catch (IOException e) {
                OptionalFacility.MADVISE.reportFailure(String.valueOf(e.getMessage()));
            }
        }
        readsAhead = false;
    }

    /** Copies to the start of {@code into}. Returns false if those bytes are not mapped. */
    boolean read(long offset, byte[] into, int length) {
        MappedByteBuffer mapped = mapped();
        if (offset + length > mapped.capacity()) {
            return false;
        }
        mapped.get((int) offset, into, 0, length);
        return true;
    }

    /** Asks the kernel whether these bytes are in the page cache. True if it cannot tell. */
    boolean isInMemory(long start, long end) {
        MappedByteBuffer mapped = mapped();
        if (!KNOWS_LOADED_PAGES || OptionalFacility.MINCORE.hasFailed() || end > mapped.capacity()) {
            return true;
        }
        // isLoaded throws an IOException that it does not declare.
        return OptionalFacility.MINCORE
                .attempt(mapped.slice((int) start, (int) (end - start))::isLoaded)
                .orElse(true);
    }

    private MappedByteBuffer mapped() {
        if (buffer == null) {
            throw new IllegalStateException("the state is closed");
        }
        return buffer;
    }

    /**
     * Unmaps the file, because otherwise it would keep its disk space until a garbage collection. A read at the same
     * time would crash the JVM. A shared {@code Arena} would prevent that, but closing one waits for every running
     * thread, which delays a checkpoint by milliseconds for each file on a busy host.
     */
    @Override
    public void close() {
        MappedByteBuffer mapped = buffer;
        buffer = null;
        if (mapped == null) {
            return;
        }
        try {
            Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            Field instance = unsafe.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            unsafe.getMethod("invokeCleaner", ByteBuffer.class).invoke(instance.get(null), mapped);
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.debug("Cannot unmap a table; the garbage collector will", e);
        }
    }
}
