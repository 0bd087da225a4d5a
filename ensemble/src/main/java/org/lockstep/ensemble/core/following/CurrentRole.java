package org.lockstep.ensemble.core.following;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Effects;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.ViewRecord;

/** The role of this process. {@link #become} is the only way to change it. */
@NullMarked
public final class CurrentRole {
    private final Effects out;
    private final boolean observer;
    private Role role = Role.STARTING;
    private String cause = Role.START_CAUSE;

    /** @param observer whether this server is configured as an observer */
    public CurrentRole(Effects out, boolean observer) {
        this.out = out;
        this.observer = observer;
    }

    public Role get() {
        return role;
    }

    /** Why the role last changed. */
    public String cause() {
        return cause;
    }

    /**
     * Checks the transition, makes it, and announces it.
     *
     * @param why a clause about this server, for operators
     * @param decided the newest view known to be decided
     * @throws IllegalStateException if the protocol has no such transition
     */
    public void become(Role next, String why, @Nullable ViewRecord decided) {
        boolean needsView = next.servesClients() || next.isInView();
        if (next.equals(role) || !fitsConfiguration(next) || !mayFollow(next) || needsView && decided == null) {
            throw new IllegalStateException("illegal change of role from " + role + " to " + next + " (" + why + ")");
        }
        out.add(new Effect.RoleChanged(role, next, why, decided));
        role = next;
        cause = why;
    }

    private boolean fitsConfiguration(Role next) {
        return observer ? !next.isInView() && !next.readsBehindMarker() : !(next instanceof Role.Observer);
    }

    private boolean mayFollow(Role next) {
        if (role instanceof Role.Excluded) {
            return false;
        }
        if (next instanceof Role.Excluded) {
            return true;
        }
        if (role instanceof Role.Installing installing) {
            return mayFollowInstalling(installing, next);
        }
        if (next instanceof Role.Installing installing) {
            return installing.meanwhile().equals(role);
        }
        // Only an install leads into the view. The same incarnation leaves it only as a standby.
        return next.isInView() == role.isInView() || role.isInView() && next instanceof Role.Standby;
    }

    /** During an install a process may lose or regain its clients. After it, it goes on as before, or is a member. */
    private static boolean mayFollowInstalling(Role.Installing installing, Role next) {
        if (next instanceof Role.Installing same) {
            return same.recordNumber() == installing.recordNumber() && same.isInView() == installing.isInView();
        }
        return next.equals(installing.meanwhile()) || !installing.isInView() && next instanceof Role.Member;
    }
}
