package org.lockstep.replica.apply;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.StateMachine;

/** Applies the beginning of a view to a state machine. Whatever replays a log must do this for each view in it. */
@NullMarked
public final class StateViews {
    private StateViews() {}

    /** Everything before {@code view} is applied; its slots come next. */
    public static void begin(StateMachine state, ViewRecord view) {
        SharedSettings settings = view.settings();
        state.useOptions(view.featureLevel(), settings == null ? null : optionsOf(settings));
        state.beginView(view.viewId(), view.rosterVersion());
    }

    /** The {@code slots} of this state, with whether it has begun a later view. Only its zxid shows that. */
    public static AppliedSlots withEndOfView(StateMachine state, AppliedSlots slots) {
        return slots.withEndsView(!state.isFollower() && state.lastZxid() >= state.baseOf(slots.viewId() + 1));
    }

    private static StateOptions optionsOf(SharedSettings settings) {
        return new StateOptions(
                settings.skipAcl(),
                settings.extendedTypes(),
                settings.enforceQuota(),
                settings.reconfigEnabled(),
                settings.digestAuth(),
                settings.journalBytes(),
                settings.keeperExtensions(),
                0);
    }
}
