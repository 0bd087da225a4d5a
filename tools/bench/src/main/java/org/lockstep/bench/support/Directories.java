package org.lockstep.bench.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Removes what the servers of a measurement leave behind. */
@NullMarked
public final class Directories {
    private Directories() {}

    /** Deletes the directory and everything in it. */
    public static void delete(Path directory) throws IOException {
        clear(directory);
        Files.delete(directory);
    }

    /** Deletes everything in the directory. */
    public static void clear(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.skip(1).sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
