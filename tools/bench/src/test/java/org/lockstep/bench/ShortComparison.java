package org.lockstep.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.lockstep.bench.machine.Machine;
import org.lockstep.bench.results.Table;

/** The output of a comparison that is far too short for its figures to mean much. */
record ShortComparison(String output) {
    /** Inspecting the real machine would take two seconds each time. */
    private static final Machine MACHINE = new Machine("any processor", 2, 0, "any file system");

    private static final Pattern NOTHING_MEASURED = Pattern.compile(": 0(\\.00)? ops/s");

    record Row(String title, String baseline, String candidate, String ratio) {}

    /**
     * Runs one round, and checks that it leaves no file behind. One flush of a busy disk may outlast a round, so a
     * comparison that has measured nothing is repeated with longer rounds.
     */
    static ShortComparison run(Path directory, String arguments) throws Exception {
        for (double seconds = 0.3; ; seconds *= 4) {
            List<String> words = new ArrayList<>(List.of("--dir", directory.toString()));
            words.addAll(List.of(("--rounds 1 --warmup 0.2 --seconds " + seconds + " " + arguments).split(" ")));
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            Comparison comparison = new Comparison(CommandLines.comparison(words), MACHINE, utf8(out), utf8(err));
            boolean complete = comparison.run();
            String progress = err.toString(StandardCharsets.UTF_8);
            assertTrue(complete, progress);
            try (Stream<Path> left = Files.list(directory)) {
                assertEquals(List.of(), left.toList());
            }
            if (!NOTHING_MEASURED.matcher(progress).find() || seconds > 10) {
                return new ShortComparison(out.toString(StandardCharsets.UTF_8));
            }
        }
    }

    /** The rows of the table with targets. Their titles have no unit. */
    List<Row> rows() {
        return output.lines()
                .filter(line -> line.matches("\\| .* \\| (met|MISSED|-) \\|"))
                .map(Table::cells)
                .map(cells ->
                        new Row(cells.get(0).replaceFirst(", [^,]*$", ""), cells.get(1), cells.get(2), cells.get(3)))
                .toList();
    }

    double candidate(String title) {
        return rows().stream()
                .filter(row -> row.title().equals(title))
                .map(row -> median(row.candidate()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no row " + title + " in:\n" + output));
    }

    static double median(String cell) {
        return Double.parseDouble(cell.replaceFirst(" .*", ""));
    }

    private static PrintStream utf8(ByteArrayOutputStream bytes) {
        return new PrintStream(bytes, true, StandardCharsets.UTF_8);
    }
}
