package org.lockstep.server.config;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out which spelling of a data directory is in use. ZooKeeper and earlier releases take {@code dataDir="/x"}
 * literally, and a server that overlooked the data in that directory would start empty.
 */
@NullMarked
final class DirectoryChoice {
    private final Path home;

    /** Relative paths start at {@code home}. */
    DirectoryChoice(Path home) {
        this.home = home;
    }

    /** Returns the spellings of dataDir that hold data. If none does, returns the first that has a myid file. */
    List<String> withData(List<String> spellings) {
        List<String> found = matching(spellings, directory -> contains(directory, "{lockstep-[0-9],version-2}"));
        if (!found.isEmpty()) {
            return found;
        }
        return matching(spellings, directory -> contains(directory, "myid")).stream()
                .limit(1)
                .toList();
    }

    /** Returns the spellings of dataLogDir that hold a log of Lockstep or, if none does, one of ZooKeeper. */
    List<String> withLog(List<String> spellings) {
        List<String> found = matching(spellings, directory -> contains(directory.resolve("lockstep-3"), "log.mdb"));
        return found.isEmpty()
                ? matching(spellings, directory -> contains(directory.resolve("version-2"), "log.*"))
                : found;
    }

    /** Returns the absolute path, for messages. */
    Path resolve(String spelling) {
        return home.resolve(spelling).toAbsolutePath().normalize();
    }

    /** Spellings that lead to the same directory count once. */
    private List<String> matching(List<String> spellings, Predicate<Path> test) {
        Map<Path, String> found = new LinkedHashMap<>();
        for (String spelling : spellings) {
            try {
                Path directory = resolve(spelling).toRealPath();
                if (!spelling.isEmpty() && test.test(directory)) {
                    found.putIfAbsent(directory, spelling);
                }
            } catch (IOException | InvalidPathException noSuchDirectory) {
                // Nothing is stored under this spelling.
            }
        }
        return new ArrayList<>(found.values());
    }

    private static boolean contains(Path directory, String glob) {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            return entries.iterator().hasNext();
        } catch (IOException unreadable) {
            // It may hold data. Saying so leads to an error about this directory, not to an empty start in another.
            return true;
        }
    }
}
