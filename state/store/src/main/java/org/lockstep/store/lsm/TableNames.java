package org.lockstep.store.lsm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The names of a state's files: {@code state.G.N.table} and {@code state.G.N.values}. The generation G tells a state
 * from one that is received beside it. The number N is never used twice in a generation.
 */
@NullMarked
record TableNames(Path directory, int generation) {
    /** The generation of a state that was created or converted here. Received states have higher ones. */
    static final int FIRST_GENERATION = 0;

    private static final Pattern NAME = Pattern.compile("state\\.([0-9]{1,9})\\.[0-9]+\\.(table|values)");

    Path table(long number) {
        return directory.resolve("state." + generation + "." + number + ".table");
    }

    Path values(long number) {
        return directory.resolve("state." + generation + "." + number + ".values");
    }

    /** -1 for a file that is neither a table nor a value file. */
    static int generationOf(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        return name.matches() ? Integer.parseInt(name.group(1)) : -1;
    }

    /** The tables and value files of all generations. */
    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> generationOf(file) >= 0).sorted().toList();
        }
    }
}
