package org.lockstep.bench.incident;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.results.Table;
import org.lockstep.bench.results.TableStyle;
import org.lockstep.bench.results.Tables;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;

/** The results of the incidents, with a row for each. Every cell lists all sides. */
@NullMarked
public final class IncidentTable {
    enum Result {
        LONGEST_WRITE("Longest write (ms)", "ms"),
        LONGEST_READ("Longest read (ms)", "ms"),
        DISCONNECTIONS("Disconnections", "times"),
        EXPIRIES("Expired sessions", "sessions"),
        RESUMPTION("Writes resume after (ms)", "ms");

        private final String title;
        private final String unit;

        Result(String title, String unit) {
            this.title = title;
            this.unit = unit;
        }

        void record(Contender contender, Incident incident, double value) {
            contender.add(label(incident), unit, value);
        }

        private String label(Incident incident) {
            return incident.word() + ": " + title;
        }
    }

    private IncidentTable() {}

    public static String of(Runner runner) {
        List<String> header =
                Stream.of(Result.values()).map(result -> result.title).toList();
        Table table =
                new Table(TableStyle.PAGE, String.join(" / ", runner.columns().keySet()), header);
        for (Incident incident : runner.options().scenarios().columns().selected(Incident.values())) {
            table.add(
                    "`" + incident.word() + "`: " + incident.description(),
                    Stream.of(Result.values())
                            .map(result -> String.join(" / ", Tables.cells(runner.columns(), result.label(incident))))
                            .toList());
        }
        return table.markdown();
    }
}
