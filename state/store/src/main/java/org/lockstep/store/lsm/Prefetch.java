package org.lockstep.store.lsm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.QuietThread;
import org.lockstep.store.table.StoredFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a state's files into the page cache after a start. On a network disk that is many times faster than the
 * scattered reads with which the replay of the log and the first clients would otherwise fill it.
 */
@NullMarked
final class Prefetch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Prefetch.class);
    private static final int READ_BYTES = 1 << 20;

    private final List<StoredFile> files;
    private volatile boolean closed;

    private Prefetch(List<StoredFile> files) {
        this.files = files;
    }

    static Prefetch start(Version version) {
        Prefetch prefetch = new Prefetch(version.files());
        Thread thread = new Thread(prefetch::run, "lockstep-prefetch");
        thread.setDaemon(true);
        thread.start();
        return prefetch;
    }

    private void run() {
        QuietThread.lowerCaller();
        ByteBuffer buffer = ByteBuffer.allocateDirect(READ_BYTES);
        long leftBytes = PageCache.bytes();
        for (StoredFile file : files) {
            leftBytes -= file.bytes();
            if (closed || leftBytes < 0) {
                return;
            }
            try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.READ)) {
                while (!closed && channel.read(buffer) >= 0) {
                    buffer.clear();
                }
            } catch (IOException e) {
                LOG.debug("Cannot prefetch {}", file.path(), e); // a merge has replaced it, or the scrub will report it
            }
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
