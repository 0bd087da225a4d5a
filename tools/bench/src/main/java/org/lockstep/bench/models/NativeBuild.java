package org.lockstep.bench.models;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.lockstep.compat.servers.Command;

/** Compiles one of the benchmark's C sources on the spot. */
@NullMarked
public final class NativeBuild {
    private NativeBuild() {}

    /** Builds the resource {@code name}.c in {@code directory}, unless that has been done, and returns the result. */
    public static Path compile(String name, Path directory, String... flags) throws IOException {
        Path result = directory.resolve(name).toAbsolutePath();
        if (Files.exists(result)) {
            return result;
        }
        Path source = directory.resolve(name + ".c");
        try (InputStream in = Objects.requireNonNull(NativeBuild.class.getResourceAsStream(name + ".c"))) {
            Files.write(source, in.readAllBytes());
        }
        List<String> command = new ArrayList<>(List.of("cc", "-o", result.toString(), source.toString()));
        command.addAll(List.of(flags));
        try {
            Command.runSlow(command.toArray(String[]::new));
        } catch (IOException e) {
            throw new IOException(
                    name + " needs a C compiler. Install gcc, or leave the benchmark out with --skip: "
                            + e.getMessage(),
                    e);
        }
        return result;
    }
}
