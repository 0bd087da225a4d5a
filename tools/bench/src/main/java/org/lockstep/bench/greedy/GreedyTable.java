package org.lockstep.bench.greedy;

import static org.lockstep.bench.results.TableStyle.PAGE;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Table;

/** Formats the results under greedy clients for the performance page. */
@NullMarked
public final class GreedyTable {
    private GreedyTable() {}

    /** One row per kind of greedy client, followed by any lost connections, hangs and crashes. */
    public static String of(List<Greed> kinds, List<Score> rows) {
        List<String> columns = List.of("Reads, ZooKeeper", "Reads, Lockstep", "Writes, ZooKeeper", "Writes, Lockstep");
        Table table = new Table(PAGE, "Each greedy client", columns);
        for (Greed kind : kinds) {
            Optional<Score> reads = find(rows, kind.word() + ": " + GreedyScores.READ_TAIL);
            Optional<Score> writes = find(rows, kind.word() + ": " + GreedyScores.WRITE_TAIL);
            if (reads.isEmpty() || writes.isEmpty()) {
                continue;
            }
            List<Score> tails = List.of(reads.get(), writes.get());
            if (kind == kinds.get(0)) {
                table.add(
                        "(no greedy clients)",
                        cells(tails, (row, isBaseline) -> PAGE.number(row.medianBefore(isBaseline))));
            }
            table.add("`" + kind.word() + "`: " + kind.description(), cells(tails, PAGE::cell));
        }
        String incidents = rows.stream()
                .filter(row -> row.isCount() && (row.baselineMedian() > 0 || row.candidateMedian() > 0))
                .map(row -> "- %s (Apache ZooKeeper %s, Lockstep %s)."
                        .formatted(row.title(), PAGE.cell(row, true), PAGE.cell(row, false)))
                .collect(Collectors.joining("\n"));
        return incidents.isEmpty() ? table.markdown() : table.markdown() + "\n\n" + incidents;
    }

    private static List<String> cells(List<Score> rows, BiFunction<Score, Boolean, String> cell) {
        return rows.stream()
                .flatMap(row -> Stream.of(cell.apply(row, true), cell.apply(row, false)))
                .toList();
    }

    private static Optional<Score> find(List<Score> rows, String label) {
        return rows.stream().filter(row -> row.label().equals(label)).findFirst();
    }
}
