package org.lockstep.replica.view;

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
     * This member hears less than a majority of the voters (true), or enough again (false). Cut off, it cannot learn what becomes
     * of its sessions elsewhere, so its clients must go where they can be served.
     */
    void cutOff(boolean value);

    /** This process has lost its view, or no longer follows one closely enough: no client may stay. */
    void excluded();
}
