package org.lockstep.log.order;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.lockstep.files.FileCreation;
import org.lockstep.files.FreeBytes;
import org.lockstep.files.GuardedFiles;

/** What the log's tail runs on: handed in, so that a simulator can hand in files that fail and a thread of its own. */
public interface TailMedium {
    /** The file system, and a thread of the JVM. */
    TailMedium MACHINE = new TailMedium() {
        @Override
        public FileChannel open(Path file) throws IOException {
            return FileCreation.retry(file,
                    () -> GuardedFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
        }

        @Override
        public ExecutorService newFoldThread() {
            return Executors.newSingleThreadExecutor(work -> {
                Thread made = new Thread(work, "lockstep-fold");
                made.setDaemon(true);
                return made;
            });
        }

        @Override
        public Pace newFoldPace() {
            return Pace.givingWay();
        }
    };

    /** Opens one of the tail's files to read and to write; makes it if it is missing. */
    FileChannel open(Path file) throws IOException;

    /** The thread that moves slots to the main log in the background; the log shuts it down. */
    ExecutorService newFoldThread();

    /** The free space of the file system that holds {@code directory}. */
    default long usableBytes(Path directory) {
        return FreeBytes.at(directory);
    }

    /** For one fold on that thread. */
    default Pace newFoldPace() {
        return Pace.FULL;
    }
}
