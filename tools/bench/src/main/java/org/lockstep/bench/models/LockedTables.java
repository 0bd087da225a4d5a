package org.lockstep.bench.models;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Holds a server's current tables in the page cache. Some virtual machines evict idle pages even when memory is free,
 * which turns a large tree that fits in memory into one that does not.
 */
@NullMarked
public final class LockedTables implements Closeable {
    private final Process process;

    /** @param directory where the program is built */
    public LockedTables(Path directory, Path dataDir) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(NativeBuild.compile("lock-files", directory).toString());
        try (Stream<Path> files = Files.list(dataDir.resolve("lockstep-3"))) {
            files.map(Path::toString).filter(name -> name.endsWith(".table")).forEach(command::add);
        }
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String answer = process.inputReader().readLine();
        if (!"locked".equals(answer)) {
            close();
            throw new IOException("cannot lock the tables in memory; raise ulimit -l: " + answer);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
