package org.lockstep.bench.incident;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.servers.Column;
import org.lockstep.bench.servers.ColumnOptions;
import org.lockstep.bench.servers.Phase;
import org.lockstep.bench.support.Resources;

/** Measures each selected {@link Incident}. Every side of every row gets a new ensemble, which runs alone. */
@NullMarked
public final class Incidents {
    private Incidents() {}

    /** If a measurement fails, the others still run before this method throws. */
    public static void run(Runner runner) throws IOException {
        ColumnOptions plan = runner.options().scenarios().columns();
        boolean isComplete = true;
        for (Incident incident : plan.selected(Incident.values())) {
            for (Column column : plan.columnsOrBothSystems()) {
                Contender contender = runner.column(column.shortTitle(), column.side(), column.policy());
                isComplete &= runner.attempt(incident.word() + " of " + contender.name(), unused -> {
                    try (Resources resources = new Resources()) {
                        new TroubledEnsemble(contender, incident, resources)
                                .measure(plan.seconds(Phase.CALM), plan.seconds(Phase.INCIDENT));
                    }
                });
                runner.clearDirectory();
            }
        }
        if (!isComplete) {
            throw new IOException("not all incidents could be measured");
        }
    }
}
