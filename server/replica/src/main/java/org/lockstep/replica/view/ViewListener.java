package org.lockstep.replica.view;

import org.jspecify.annotations.Nullable;

/**
 * What those who serve clients must hear of the ensemble. On the main event loop, in the order in which it happened, and between
 * deliveries: the state stands exactly where the event finds it in the order.
 *
 * <p>Between two views nothing is said: clients stay connected and see a pause. {@code RequestOrder.role} has already changed when a
 * method is called, so a listener need not remember what it was told.
 */
public interface ViewListener {
    /**
     * A view begins with this process as a member, or this process serves from outside it; the state holds all that was ordered
     * before it.
     */
    void viewBegan(EnsembleView view);

    /**
     * This server has stopped serving (true), or serves again (false). A member hears less than a majority of the voters, or another
     * server no longer follows the log closely. Its clients may stay meanwhile, because their requests are still applied once.
     */
    void cutOff(boolean value);

    /** This server's data must not be served, not even read-only, for this reason; null once it may be again. */
    default void refusing(@Nullable String cause) {}

    /** This process has lost track of its requests, or will not serve soon: no client may stay. */
    void excluded();
}
