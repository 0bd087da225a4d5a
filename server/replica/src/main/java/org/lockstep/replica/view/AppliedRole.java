package org.lockstep.replica.view;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.WaitReason;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The core's role at the log position that the state has reached. Everything outside the core reads it here. Changes
 * are logged. On the main event loop.
 */
@NullMarked
final class AppliedRole {
    private static final Logger LOG = LoggerFactory.getLogger(AppliedRole.class);

    /** The roles that were logged since this server began to serve from outside the view. */
    private final Set<Role> loggedOutside = new HashSet<>();

    private Role role = Role.STARTING;
    private String cause = Role.START_CAUSE;

    Role get() {
        return role;
    }

    /** Why the role last changed. While a view is installed, why that view was needed. */
    String cause() {
        return cause;
    }

    /** A new incarnation begins. */
    void reset() {
        set(Role.STARTING, Role.START_CAUSE);
    }

    void apply(Effect.RoleChanged change) {
        set(change.role(), change.cause());
        if (!change.previous().servesClients() || change.previous().isInView()) {
            loggedOutside.clear();
        }
        if (role.servesClients() && !role.isInView() && !loggedOutside.add(role)) {
            // While links come up, the reason for a standby can change back and forth many times a second.
            LOG.debug("This server is {} again: {}", role.label(), cause);
        } else if (change.leavesView()) {
            Events.info(
                    LOG,
                    EventTag.ROLE,
                    "This server is standby from view {} on, and keeps its clients: {}",
                    change.decided().viewId(),
                    cause);
        } else if (role instanceof Role.Waiting waiting && waiting.reason() == WaitReason.FIRST_VIEW) {
            Events.info(LOG, EventTag.ROLE, "This server has no data yet: {}", cause);
        } else if (role instanceof Role.CatchingUp) {
            Events.info(LOG, EventTag.ROLE, "This server is catching up: {}", cause); // a stall has its own line
        } else if (!(role instanceof Role.Installing || change.previous() instanceof Role.Installing)) {
            log(change.previous().servesClients() && !role.servesClients()); // a new view has its own line
        }
        if (role.servesClients()
                && !change.previous().servesClients()
                && !change.previous().isInView()) {
            logServing(change.decided());
        }
    }

    private void logServing(ViewRecord view) {
        if (!role.isInView()) {
            Events.info(LOG, EventTag.ROLE, "This server serves clients from outside view {}", view.viewId());
        } else if (view.voters().size() > 1) { // a standalone server says so when it has opened its port
            Events.info(
                    LOG, EventTag.ROLE, "This server serves ZooKeeper clients as a member of view {}", view.viewId());
        }
    }

    /** This incarnation is over. */
    void end(Role.Excluded excluded, String why) {
        boolean served = role.servesClients();
        set(excluded, why);
        log(served);
    }

    /** This incarnation is over by its own choice, such as to use the state that it has copied. */
    void reinitialize(String why) {
        set(new Role.Excluded(), why);
        Events.info(LOG, EventTag.ROLE, "This server reopens its data: {}", why);
    }

    /** The whole replica is over, and whoever stops it logs why. */
    void abandon() {
        set(new Role.Excluded(), "it is stopping after an error");
    }

    private void set(Role next, String why) {
        role = next;
        cause = why;
    }

    private void log(boolean stoppedServing) {
        String text =
                new RoleReport(role.label(), cause, role.nextStep(), role.servesClients()).sentences("This server");
        if (stoppedServing) {
            Events.warn(LOG, EventTag.ROLE, text);
        } else {
            Events.info(LOG, EventTag.ROLE, text);
        }
    }
}
