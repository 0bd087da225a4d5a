package org.lockstep.replica.sim;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.lockstep.files.LibC;

/**
 * Lets the writes of a native library fail that has a file open in this process: from then on its descriptors lead elsewhere. What it
 * has mapped of the file stays readable.
 */
final class FullDevice {
    /** No write succeeds: ENOSPC. */
    private static final String FULL = "/dev/full";
    /** Writes seem to succeed, and then the flush fails. */
    private static final String UNFLUSHABLE = "/dev/null";
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final LibC.Function DUP2 = new LibC.Function("dup2", JAVA_INT, JAVA_INT);

    private FullDevice() {}

    /** @param writes whether it is the writes that fail, else the flushes */
    static void putInPlaceOf(Path file, boolean writes) {
        try (Stream<Path> all = Files.list(DESCRIPTORS)) {
            List<Path> those = all.filter(each -> leadsTo(each, file)).toList();
            SimulationFailure.require(!those.isEmpty(), "nobody has %s open", file);
            int device = LibC.open(Path.of(writes ? FULL : UNFLUSHABLE), LibC.O_RDWR);
            try {
                for (Path each : those) {
                    DUP2.call(device, Integer.parseInt(each.getFileName().toString()));
                }
            } finally {
                LibC.close(device);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean leadsTo(Path descriptor, Path file) {
        try {
            return Files.readSymbolicLink(descriptor).equals(file);
        } catch (IOException e) {
            return false; // that of the listing itself is gone by now
        }
    }
}
