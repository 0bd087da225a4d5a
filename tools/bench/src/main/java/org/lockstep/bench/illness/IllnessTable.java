package org.lockstep.bench.illness;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.Experience;
import org.lockstep.bench.results.Table;
import org.lockstep.bench.results.TableStyle;
import org.lockstep.bench.results.Tables;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;

/** The results of the illnesses, with a row for each. */
@NullMarked
public final class IllnessTable {
    private static final String P99 = "p99 of writes";
    private static final String LONGEST = "Longest write";
    private static final String FAILED = "Failed requests";
    private static final String LOST = "Lost sessions";
    private static final String VIEWS = "Elections or view changes";

    private IllnessTable() {}

    static void record(Contender contender, Illness illness, Experience experience, long firstView) {
        contender.add(label(illness, P99), "ms", experience.writeMillis(99));
        contender.add(label(illness, LONGEST), "ms", experience.writeMillis(100));
        contender.add(label(illness, FAILED), "times", experience.failedRequests());
        contender.add(label(illness, LOST), "sessions", experience.lostSessions());
        contender.add(label(illness, VIEWS), "times", experience.viewsAfter(firstView));
    }

    /** Each ensemble has a column for its p99. The other results have one column each, which lists all ensembles. */
    public static String of(Runner runner) {
        List<String> header = new ArrayList<>();
        runner.columns().keySet().forEach(title -> header.add(title + ": p99"));
        header.addAll(List.of(LONGEST, FAILED, LOST, VIEWS));
        Table table = new Table(TableStyle.PAGE, "", header);
        for (Illness illness : runner.options().scenarios().columns().selected(Illness.values())) {
            List<String> row = new ArrayList<>(Tables.cells(runner.columns(), label(illness, P99)));
            for (String result : List.of(LONGEST, FAILED, LOST, VIEWS)) {
                row.add(String.join(" / ", Tables.cells(runner.columns(), label(illness, result))));
            }
            table.add(illness.title() + " (ms)", row);
        }
        return table.markdown();
    }

    private static String label(Illness illness, String result) {
        return illness.word() + ": " + result;
    }
}
