package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs the numbered steps of a section of the manual in their written order. A step is known by its bold words. */
final class ManualProcedure {
    private final List<String> written;
    private final Map<String, Action> actions = new HashMap<>();

    interface Action {
        void run() throws Exception;
    }

    ManualProcedure(String page, String heading) throws IOException {
        written = Files.readAllLines(Path.of("../docs", page)).stream()
                .dropWhile(line -> !line.endsWith("# " + heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("#"))
                .filter(line -> line.matches("\\d+\\. .*"))
                .map(line -> line.replaceFirst("\\d+\\. \\*\\*(.*?)[.,]?\\*\\*.*", "$1"))
                .toList();
    }

    ManualProcedure step(String words, Action action) {
        actions.put(words, action);
        return this;
    }

    void follow() throws Exception {
        assertEquals(actions.keySet(), Set.copyOf(written), "the steps in the manual");
        for (String words : written) {
            actions.get(words).run();
        }
    }
}
