package org.lockstep.cli;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.recovery.Findings;
import org.lockstep.zkfiles.recovery.Findings.Coverage;

/** Describes a surviving directory to the operator. */
@NullMarked
final class RecoveryReport {
    private RecoveryReport() {}

    /** What the directory holds, as aligned rows. */
    static List<String> contents(Findings found) {
        ViewRecord view = found.view();
        List<String> rows = new ArrayList<>();
        if (view == null) {
            rows.add(row("Last known view", "unknown"));
        } else {
            List<Integer> members =
                    view.members().stream().map(MemberId::serverId).sorted().toList();
            List<Integer> voters = view.voters().stream().map(Voter::serverId).toList();
            rows.add(row("Ensemble", view.ensembleId()));
            rows.add(row("Last known view", view.viewId() + ", members " + members + ", voters " + voters));
        }
        if (found.coverage() != Coverage.DAMAGED && found.coverage() != Coverage.COPIED) {
            rows.add(row("Member of that view", found.coverage() == Coverage.NOT_A_MEMBER ? "no, or it left" : "yes"));
        }
        rows.add(row("Feature level", found.featureLevel()));
        rows.add(row("Fsync policy", found.policy()));
        if (found.rebooted() != null) {
            rows.add(row("Machine rebooted", yesOrNo(found.rebooted())));
        }
        rows.add(row("Last zxid", ZooKeeperData.hex(found.lastZxid())));
        rows.add(row(
                "Last log entry",
                found.lastTime() == null ? "unknown" : found.lastTime().truncatedTo(ChronoUnit.MILLIS)));
        rows.add(row("Replayed", found.replayedSlots() + " slots after the last checkpoint"));
        rows.add(row(
                "Data",
                found.nodeCount() + " znodes, " + found.sessionCount() + " sessions, " + found.ephemeralCount()
                        + " ephemerals"));
        return rows;
    }

    /** What may be lost, one sentence or two each. Empty if nothing can be. */
    static List<String> risks(Findings found) {
        List<String> risks = new ArrayList<>();
        found.problems().forEach(problem -> risks.add("Problem: " + problem + "."));
        switch (found.coverage()) {
            case COMPLETE -> {}
            case FSYNCED ->
                risks.add(
                        "Only the writes that this server had fsynced are certain to be here. Later ones may have been"
                                + " acknowledged.");
            case NOT_A_MEMBER ->
                risks.add(
                        "This server was an observer or outside the view. Writes that it had not yet received are lost.");
            case DAMAGED ->
                risks.add("The last checkpoint and the intact entries of the log are usable. Other writes are lost, and"
                        + " those that follow a lost one may now have other results.");
            case COPIED -> risks.add("Writes after zxid " + ZooKeeperData.hex(found.lastZxid()) + " are lost.");
        }
        if (found.coverage() != Coverage.COPIED && found.laterViewPossible()) {
            risks.add("The other servers may have formed a later view without this one. Its writes are not here.");
        }
        return risks;
    }

    private static String row(String name, Object value) {
        return String.format("  %-21s%s", name, value);
    }

    private static String yesOrNo(boolean value) {
        return value ? "yes" : "no";
    }
}
