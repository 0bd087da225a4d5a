package org.lockstep.node;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.node.membership.GrowthGuard;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.replica.view.ViewListener;

/** Passes views to the front end, except while the {@link GrowthGuard} keeps clients out. On the main event loop. */
@NullMarked
final class ClientGate implements ViewListener {
    private final GrowthGuard growth;
    private final ViewListener frontend;
    private @Nullable EnsembleView view;
    private boolean open;

    ClientGate(GrowthGuard growth, ViewListener frontend) {
        this.growth = growth;
        this.frontend = frontend;
    }

    @Override
    public void viewBegan(EnsembleView next) {
        view = next;
        if (growth.admitsClients()) {
            open = true;
            frontend.viewBegan(next);
        } else if (open) {
            open = false;
            frontend.excluded();
        }
    }

    /** Opens or closes the gate within a view. No slot may be half applied. */
    void update() {
        if (view != null && growth.admitsClients() != open) {
            viewBegan(view);
        }
    }

    @Override
    public void cutOff(boolean value) {
        frontend.cutOff(value);
    }

    @Override
    public void excluded() {
        view = null;
        open = false;
        frontend.excluded();
    }
}
