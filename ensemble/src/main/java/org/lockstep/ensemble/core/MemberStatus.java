package org.lockstep.ensemble.core;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Where a process stands after its last input.
 *
 * @param role clients go by {@link Effect.RoleChanged} instead, which may still wait behind deliveries
 * @param view the view that it is a live member of
 * @param decided the newest view that it knows to be decided
 * @param isChangingView whether its view has ended, and enough voters are reachable to decide the next
 * @param isVoterFarBehind whether it is a voter that follows a member, and is too far behind to ask for admission
 * @param countedVoterIds the voters among which majorities are counted; before the first view, the configured ones
 */
@NullMarked
public record MemberStatus(
        Role role,
        @Nullable ViewRecord view,
        @Nullable ViewRecord decided,
        boolean isChangingView,
        boolean isVoterFarBehind,
        List<Integer> countedVoterIds) {
    /** Whether the role serves clients. */
    public boolean serves() {
        return role.servesClients();
    }
}
