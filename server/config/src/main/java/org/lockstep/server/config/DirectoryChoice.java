package org.lockstep.server.config;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out which spelling of a data directory is in use. ZooKeeper and earlier releases take {@code dataDir="/x"}
 * literally, and a server that overlooked the data in that directory would start empty.
 */
@NullMarked
final class DirectoryChoice {
    private static final String DATA = "{lockstep-[0-9],version-2}";

    private final Path workingDirectory;
    private final Path installation;

    /**
     * @param file the name of the configuration file
     * @param system the JVM's properties, which name the working directory and the installation
     */
    DirectoryChoice(String file, Properties system) throws ConfigException {
        String working = system.getProperty("user.dir", ".");
        installation = ConfigReader.path(system.getProperty(ConfigReader.HOME_PROPERTY, working));
        // The scripts fall back to the sample, and must then find the same data wherever they are called.
        workingDirectory = file.endsWith("/zoo_sample.cfg") ? installation : ConfigReader.path(working);
    }

    /**
     * Returns the directory with data that a relative spelling names if it starts at the installation, as it did up to
     * release 0.9.0. Empty if there is none, or if the working directory leads there too.
     */
    Optional<Path> dataInInstallation(List<String> spellings) {
        Set<Path> reached =
                matching(workingDirectory, spellings, directory -> true).keySet();
        return matching(installation, spellings, directory -> contains(directory, DATA)).keySet().stream()
                .filter(directory -> !reached.contains(directory))
                .findFirst();
    }

    /** Returns the spellings of dataDir that hold data. If none does, returns the first that has a myid file. */
    List<String> withData(List<String> spellings) {
        List<String> found = matching(spellings, directory -> contains(directory, DATA));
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

    /** Returns the absolute path. As in ZooKeeper, a relative one starts at the working directory. */
    Path resolve(String spelling) {
        return workingDirectory.resolve(spelling).toAbsolutePath().normalize();
    }

    private List<String> matching(List<String> spellings, Predicate<Path> test) {
        return List.copyOf(matching(workingDirectory, spellings, test).values());
    }

    /** Returns the first spelling of each directory that passes the test. */
    private static Map<Path, String> matching(Path base, List<String> spellings, Predicate<Path> test) {
        Map<Path, String> found = new LinkedHashMap<>();
        for (String spelling : spellings) {
            try {
                Path directory = base.resolve(spelling).normalize().toRealPath();
                if (!spelling.isEmpty() && test.test(directory)) {
                    found.putIfAbsent(directory, spelling);
                }
            } catch (IOException | InvalidPathException noSuchDirectory) {
                // Nothing is stored under this spelling.
            }
        }
        return found;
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
