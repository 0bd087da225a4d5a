package org.lockstep.server.ensemble;

import io.netty.util.internal.ThreadExecutorMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The files of an idle, running server, as kill -9 would leave them. Under a non-durable policy only the write-ahead
 * files hold unsynced data, so changing them gives what a volume or a machine can lose.
 */
final class DiskSnapshot {
    private static final int PAGE_BYTES = 4096;
    /** The core's next tick is never further away than an idle heartbeat of 250 ms. */
    private static final int BEYOND_NEXT_TICK_MILLIS = 260;

    private static final String STATE_FILES = "state\\.(.*\\.table|.*\\.values|manifest|mdb)";

    private final Path directory;
    private final Map<String, byte[]> files;

    private DiskSnapshot(Path directory, Map<String, byte[]> files) {
        this.directory = directory;
        this.files = files;
    }

    /**
     * A server requests an fsync on its first tick in a view, whatever maxUnsyncedMillis says. This returns once these
     * servers, which must be in the view, have done so. An event loop runs its timers in order, however late it is.
     */
    static void awaitFirstTick(EmbeddedEnsemble ensemble, int... ids) throws Exception {
        List<Future<?>> timers = new ArrayList<>();
        for (int id : ids) {
            timers.add(ensemble.server(id)
                    .onLoop(ThreadExecutorMap::currentExecutor)
                    .schedule(() -> {}, BEYOND_NEXT_TICK_MILLIS, TimeUnit.MILLISECONDS));
        }
        for (Future<?> timer : timers) {
            ensemble.await("the next tick has passed", timer::isDone);
        }
    }

    static DiskSnapshot of(Path dataDir) throws IOException {
        Path directory = dataDir.resolve("lockstep-3");
        Map<String, byte[]> files = readState(directory);
        for (String name : new String[] {"log.mdb", "tail.0", "tail.1", "tail.boot", "applying"}) {
            files.put(name, Files.readAllBytes(directory.resolve(name)));
        }
        return new DiskSnapshot(directory, files);
    }

    /** Starts again if a checkpoint or a merge has changed the set of files meanwhile. */
    private static Map<String, byte[]> readState(Path directory) throws IOException {
        while (true) {
            List<Path> listed = stateFiles(directory);
            Map<String, byte[]> files = new HashMap<>();
            try {
                for (Path file : listed) {
                    files.put(file.getFileName().toString(), Files.readAllBytes(file));
                }
            } catch (NoSuchFileException e) {
                continue;
            }
            if (listed.equals(stateFiles(directory))) {
                return files;
            }
        }
    }

    /** The manifest comes first: the tables that it lists are complete. */
    private static List<Path> stateFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches(STATE_FILES))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }

    /** Whether the log database, whose commits are all fsynced, contains this text. */
    boolean hasFsynced(String text) {
        return new String(files.get("log.mdb"), StandardCharsets.ISO_8859_1).contains(text);
    }

    /** With the write-ahead files of an earlier snapshot: the latest appends are lost, without a trace in them. */
    DiskSnapshot withTailsOf(DiskSnapshot earlier) {
        return with("tail.0", earlier.files.get("tail.0")).with("tail.1", earlier.files.get("tail.1"));
    }

    /** Without a page in the middle of what was appended since an earlier snapshot. */
    DiskSnapshot withHoleSince(DiskSnapshot earlier) {
        String name = Arrays.equals(files.get("tail.0"), earlier.files.get("tail.0")) ? "tail.1" : "tail.0";
        byte[] bytes = files.get(name).clone();
        int from = (Arrays.mismatch(bytes, earlier.files.get(name)) / PAGE_BYTES + 1) * PAGE_BYTES;
        Arrays.fill(bytes, from, from + PAGE_BYTES, (byte) 0);
        return with(name, bytes);
    }

    /** After a power loss: the write-ahead files are empty, and belong to another boot. */
    DiskSnapshot afterPowerLoss() {
        byte[] empty = {};
        return with("tail.0", empty)
                .with("tail.1", empty)
                .with("tail.boot", empty)
                .with("applying", empty);
    }

    private DiskSnapshot with(String name, byte[] content) {
        Map<String, byte[]> changed = new HashMap<>(files);
        changed.put(name, content);
        return new DiskSnapshot(directory, changed);
    }

    /** Puts the files back; the server must be stopped. */
    void restore() throws IOException {
        for (Path file : stateFiles(directory)) {
            Files.delete(file);
        }
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Files.write(directory.resolve(file.getKey()), file.getValue());
        }
    }
}
