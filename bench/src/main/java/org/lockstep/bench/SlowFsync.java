package org.lockstep.bench;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Makes each fsync of a server take 5 ms, with a preloaded library that is compiled on the spot. */
@NullMarked
final class SlowFsync {
    private static final String SOURCE = "slow-fsync.c";

    private SlowFsync() {}

    /** Builds the library in {@code directory}, and returns the environment variables that load it. */
    static Map<String, String> environment(Path directory) throws IOException {
        Path source = directory.resolve(SOURCE);
        Path library = directory.resolve("slow-fsync.so");
        try (InputStream in = Objects.requireNonNull(SlowFsync.class.getResourceAsStream(SOURCE))) {
            Files.copy(in, source);
        }
        try {
            Process compiler = new ProcessBuilder(
                            "cc", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl")
                    .redirectErrorStream(true)
                    .start();
            String output = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (compiler.onExit().join().exitValue() != 0) {
                throw new IOException(output);
            }
        } catch (IOException e) {
            throw new IOException(
                    SizeLoad.SLOW_FSYNC.word() + " needs a C compiler. Install gcc, or leave it out with --skip: "
                            + e.getMessage(),
                    e);
        }
        return Map.of("LD_PRELOAD", library.toString());
    }
}
