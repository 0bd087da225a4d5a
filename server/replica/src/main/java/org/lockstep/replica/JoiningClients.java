package org.lockstep.replica;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Slot;

/** Answers the clients of a standby whose requests are in the base of the view that it joins. */
@NullMarked
final class JoiningClients implements Replay.Clients {
    private final OwnBatches own;
    private final AppliedRole role;
    private final Runnable beforeDelivery;
    private final Runnable afterDelivery;

    JoiningClients(OwnBatches own, AppliedRole role, Runnable beforeDelivery, Runnable afterDelivery) {
        this.own = own;
        this.role = role;
        this.beforeDelivery = beforeDelivery;
        this.afterDelivery = afterDelivery;
    }

    @Override
    public @Nullable SlotInFlight awaiting(Slot slot) {
        return own.isNext(slot) ? own.delivered(slot) : null;
    }

    @Override
    public void answerAfter(Runnable applying) {
        if (!role.get().servesClients()) {
            applying.run();
            return;
        }
        beforeDelivery.run();
        applying.run();
        afterDelivery.run();
    }
}
