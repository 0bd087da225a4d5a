package org.lockstep.replica;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows whether a server that keeps its clients is unable to commit their writes. Only members can tell, because a
 * stalled view still feeds its followers. So each member announces a stall, and a follower repeats its feeder's.
 */
@NullMarked
final class WriteStall {
    private static final Logger LOG = LoggerFactory.getLogger(WriteStall.class);
    private static final String KEY = "stall";

    private final ReplicaParts parts;
    private String announced = "";

    WriteStall(ReplicaParts parts) {
        this.parts = parts;
    }

    static String describe(String cause) {
        return "no write can commit, because " + cause;
    }

    String nextStep() {
        ViewRecord view = parts.view.record();
        return view != null && view.voters().size() == 1
                ? "Check its disk."
                : "Start any missing voter, and check the disks and network of the members.";
    }

    /** Announces and logs a stall that this server has noticed itself. To be called after each tick of the core. */
    void tick() {
        String own = parts.role.get().servesClients() ? parts.core().stall() : null;
        String cause = own == null ? "" : own;
        if (cause.equals(announced)) {
            return;
        }
        if (announced.isEmpty()) {
            LOG.warn(parts.status.report().sentences("This server"));
        } else if (cause.isEmpty() && parts.role.get().servesClients()) {
            LOG.info("Writes can commit again");
        }
        announced = cause;
        parts.settings.announce(KEY, cause);
    }

    /** Null if writes can commit, or if this server's role already says that it serves nobody. */
    @Nullable
    String cause() {
        if (!parts.role.get().servesClients()) {
            return null;
        }
        EnsembleMember core = parts.core();
        String own = core.stall();
        if (own != null || core.status().role().isInView()) {
            return own;
        }
        ServerSettings feeder = core.settingsOf(core.standing().feederId());
        String reported = feeder == null ? "" : feeder.details().getOrDefault(KEY, "");
        return reported.isEmpty() ? null : reported;
    }
}
