package org.lockstep.replica.view;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.settings.ReplicaSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows whether a server that keeps its clients is unable to commit their writes. Only members can tell, because a
 * stalled view still feeds its followers. So each member announces a stall, and a follower repeats its feeder's.
 */
@NullMarked
public final class WriteStall {
    private static final Logger LOG = LoggerFactory.getLogger(WriteStall.class);
    private static final String KEY = "stall";

    private final RunningCore current;
    private final CurrentView view;
    private final ReplicaSettings settings;
    private String announced = "";

    public WriteStall(RunningCore current, CurrentView view, ReplicaSettings settings) {
        this.current = current;
        this.view = view;
        this.settings = settings;
    }

    /** The role with the stall, or null if there is none. */
    @Nullable
    public RoleReport report() {
        String cause = cause();
        return cause == null ? null : reportOf(cause);
    }

    private RoleReport reportOf(String cause) {
        ViewRecord record = view.record();
        String nextStep = record != null && record.voters().size() == 1
                ? "Check its disk."
                : "Start any missing voter, and check the disks and network of the members.";
        return new RoleReport(view.role().label(), "no write can commit, because " + cause, nextStep, false);
    }

    /** Announces and logs a stall that this server has noticed itself. To be called after each tick of the core. */
    public void tick() {
        String own = view.role().servesClients() ? current.core().stall() : null;
        String cause = own == null ? "" : own;
        if (cause.equals(announced)) {
            return;
        }
        if (announced.isEmpty()) {
            LOG.warn(reportOf(cause).sentences("This server"));
        } else if (cause.isEmpty() && view.role().servesClients()) {
            LOG.info("Writes can commit again");
        }
        announced = cause;
        settings.announce(KEY, cause);
    }

    /** Null if writes can commit, or if this server's role already says that it serves nobody. */
    private @Nullable String cause() {
        if (!view.role().servesClients()) {
            return null;
        }
        EnsembleMember core = current.core();
        String own = core.stall();
        if (own != null || core.status().role().isInView()) {
            return own;
        }
        ServerSettings feeder = core.settingsOf(core.standing().feederId());
        String reported = feeder == null ? "" : feeder.details().getOrDefault(KEY, "");
        return reported.isEmpty() ? null : reported;
    }
}
