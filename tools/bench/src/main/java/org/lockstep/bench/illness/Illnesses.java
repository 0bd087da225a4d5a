package org.lockstep.bench.illness;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.servers.Column;
import org.lockstep.bench.servers.ColumnOptions;
import org.lockstep.bench.servers.Phase;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.support.Resources;

/** Measures each selected {@link Illness}. Every cell of the table gets a new ensemble, which runs alone. */
@NullMarked
public final class Illnesses {
    /** The number of the leader in {@code --turns}. */
    private static final int LEADER_TURN = 3;

    private Illnesses() {}

    /** If a measurement fails, the others still run before this method throws. */
    public static void run(Runner runner) throws IOException {
        ColumnOptions plan = runner.options().scenarios().columns();
        List<Integer> turns = runner.options().scenarios().turns();
        boolean isComplete = true;
        for (Illness illness : plan.selected(Illness.values())) {
            for (Column column : plan.columnsOrBothSystems()) {
                boolean hasRoles = column.side() == Side.APACHE;
                if (hasRoles && turns.stream().anyMatch(turn -> turn != LEADER_TURN)) {
                    isComplete &= measure(runner, column, illness, false);
                }
                if (!hasRoles || turns.contains(LEADER_TURN)) {
                    isComplete &= measure(runner, column, illness, true);
                }
            }
        }
        if (!isComplete) {
            throw new IOException("not all illnesses could be measured");
        }
    }

    private static boolean measure(Runner runner, Column column, Illness illness, boolean hitsLeader)
            throws IOException {
        String role = hitsLeader ? ", sick leader" : ", sick follower";
        String title = column.shortTitle() + (column.side() == Side.APACHE ? role : "");
        Contender contender = runner.column(title, column.side(), column.policy());
        boolean isMeasured = runner.attempt(illness.word() + " of " + title, unused -> {
            try (Resources resources = new Resources()) {
                SickEnsemble ensemble = new SickEnsemble(contender, illness, hitsLeader, resources);
                ensemble.warmUp(contender.plan().seconds(Phase.CALM));
                ensemble.measure(contender.plan().seconds(column.side() == Side.APACHE ? Phase.APACHE_ILL : Phase.ILL));
            }
        });
        runner.clearDirectory();
        return isMeasured;
    }
}
