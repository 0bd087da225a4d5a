package org.lockstep.bench.models;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Slows the fsyncs of a server with a preloaded library. An instance changes the delay while its server runs. */
@NullMarked
public final class SlowFsync {
    private final Path control;
    private final Path witness;
    private final Map<String, String> variables;

    /** Starts without a delay. The library and the control files go into {@code directory}. */
    public SlowFsync(Path directory) throws IOException {
        control = Files.createTempFile(directory, "fsync-millis", "").toAbsolutePath();
        witness = Path.of(control + ".delayed");
        variables = new HashMap<>(environment(directory));
        variables.put("SLOW_FSYNC_FILE", control.toString());
        variables.put("SLOW_FSYNC_WITNESS", witness.toString());
    }

    /** Builds the library in {@code directory}, and returns the environment variables for a fixed delay of 5 ms. */
    public static Map<String, String> environment(Path directory) throws IOException {
        Path library = NativeBuild.compile("slow-fsync", directory, "-shared", "-fPIC", "-ldl");
        return Map.of("LD_PRELOAD", library.toString());
    }

    /** The environment variables of the server that this instance controls. */
    public Map<String, String> variables() {
        return variables;
    }

    /** Sets the least duration of an fsync, including those that are waiting. */
    public void setMillis(int millis) throws IOException {
        Path next = Files.writeString(Path.of(control + ".next"), Integer.toString(millis));
        Files.move(next, control, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Whether any fsync has been delayed. */
    public boolean hasDelayed() {
        return Files.exists(witness);
    }
}
