package org.lockstep.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.files.LmdbLibrary;
import org.lockstep.store.StateStore;

/** A server that is killed, again and again, must not fill the temporary directory with libraries. */
@Tag("slow")
class NativeLibraryTest {
    @TempDir
    Path directory;

    /** What a process of its own does. */
    public static final class Main {
        private Main() {}

        public static void main(String[] args) {
            if (Boolean.parseBoolean(args[1])) {
                LmdbLibrary.load();
            }
            try (DataDirectory opened = Directories.openDirectory(Path.of(args[0]));
                    StateStore state = StateStore.open(opened, new MetricRegistry())) {
                Runtime.getRuntime().halt(state.mark() == null ? 7 : 1); // as abrupt as a kill
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingIsLeftBehind(boolean loadedEarly) throws IOException, InterruptedException {
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djava.io.tmpdir=" + temporary, "--add-opens", "java.base/java.nio=ALL-UNNAMED", "--add-opens",
                "java.base/sun.nio.ch=ALL-UNNAMED", "-cp", System.getProperty("java.class.path"), Main.class.getName(),
                Files.createDirectory(directory.resolve("data")).toString(), Boolean.toString(loadedEarly))
                .redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes());
        assertEquals(7, process.waitFor(), output);
        try (Stream<Path> left = Files.list(temporary)) {
            assertEquals(List.of(), left.filter(file -> !file.getFileName().toString().startsWith("hsperfdata")).toList());
        }
    }
}
