package org.lockstep.bench.illness;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.machine.Processors;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.servers.Column;
import org.lockstep.bench.servers.ColumnOptions;
import org.lockstep.bench.servers.Phase;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Choice;
import org.lockstep.bench.support.Resources;

/**
 * Measures each selected {@link Illness} on new ensembles. The load is light, so the ensembles of one row run at the
 * same time, and a stall of the machine affects them all.
 */
@NullMarked
public final class Illnesses {
    private Illnesses() {}

    /** If a row fails, the others still run before this method throws. */
    public static void run(Runner runner) throws IOException {
        List<Illness> failed = new ArrayList<>();
        for (Illness illness : runner.options().scenarios().columns().selected(Illness.values())) {
            if (!runner.attempt(illness.word(), unused -> measure(runner, illness))) {
                failed.add(illness);
            }
            runner.clearDirectory();
        }
        if (!failed.isEmpty()) {
            throw new IOException("failed rows: " + String.join(", ", Choice.words(failed)));
        }
    }

    private static void measure(Runner runner, Illness illness) throws IOException {
        ColumnOptions plan = runner.options().scenarios().columns();
        try (Resources resources = new Resources()) {
            List<SickEnsemble> ensembles = new ArrayList<>();
            for (Column column : plan.columnsOrBothSystems()) {
                boolean hasLeader = column.side() == Side.APACHE;
                for (boolean hitsLeader : hasLeader ? List.of(false, true) : List.of(true)) {
                    String role = hitsLeader ? ", sick leader" : ", sick follower";
                    String title = column.shortTitle() + (hasLeader ? role : "");
                    Contender contender = runner.column(title, column.side(), column.policy());
                    ensembles.add(new SickEnsemble(contender, illness, hitsLeader, resources));
                }
            }
            inParallel(ensembles, ensemble -> ensemble.warmUp(plan.seconds(Phase.CALM)));
            double seconds = plan.seconds(Phase.ILL);
            Background<Double> busy = new Background<>("cpu", () -> Processors.busyShare((int) (seconds * 1000)));
            inParallel(ensembles, ensemble -> ensemble.measure(seconds));
            runner.progress().printf(Locale.ROOT, "%s: the machine was %.0f %% busy%n", illness.word(), 100 * busy.join());
        }
    }

    /** Waits for all, even if one fails. */
    private static void inParallel(List<SickEnsemble> ensembles, Runner.Step<SickEnsemble> step) throws IOException {
        try (Resources running = new Resources()) {
            for (SickEnsemble ensemble : ensembles) {
                running.<Closeable>add(Background.run("ensemble", () -> step.run(ensemble))::join);
            }
        }
    }
}
