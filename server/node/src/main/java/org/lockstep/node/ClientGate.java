package org.lockstep.node;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.replica.view.ViewListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes views to the front end, except while a {@link Guard} keeps clients out. On the main event loop. */
@NullMarked
final class ClientGate implements ViewListener {
    private static final Logger LOG = LoggerFactory.getLogger(ClientGate.class);

    private final List<Guard> guards;
    private final Guard data;
    private final ViewListener frontend;
    private @Nullable EnsembleView view;
    private @Nullable RoleReport refusal;
    private boolean open;

    interface Guard {
        /** Why this server may not take clients in the view that has begun; null if it may. */
        @Nullable
        RoleReport refusal();
    }

    /**
     * @param guards the first that refuses gives the reason
     * @param data the one among them that is also asked outside a view, where it prevents read-only mode
     */
    ClientGate(List<Guard> guards, Guard data, ViewListener frontend) {
        this.guards = guards;
        this.data = data;
        this.frontend = frontend;
    }

    @Override
    public void viewBegan(EnsembleView next) {
        view = next;
        if (admitsClients()) {
            open = true;
            frontend.viewBegan(next);
        } else if (open) {
            open = false;
            frontend.excluded();
        }
    }

    /** Opens or closes the gate within a view. No slot may be half applied. */
    void update() {
        if (view == null) {
            RoleReport found = data.refusal();
            setRefusal(found == null ? refusal : found);
        } else if (admitsClients() != open) {
            viewBegan(view);
        }
    }

    private boolean admitsClients() {
        RoleReport found = null;
        for (int i = 0; i < guards.size() && found == null; i++) {
            found = guards.get(i).refusal();
        }
        setRefusal(found);
        return found == null;
    }

    private void setRefusal(@Nullable RoleReport next) {
        String before = refusal == null ? null : refusal.cause();
        String cause = next == null ? null : next.cause();
        refusal = next;
        if (!Objects.equals(cause, before)) {
            frontend.refusing(cause);
            if (cause != null) {
                LOG.info("This server refuses clients: {}", cause);
            }
        }
    }

    /** The report of a server whose replica is ready, but whose clients are kept out. */
    RoleReport explain(RoleReport report) {
        return report.ready() && refusal != null ? refusal : report;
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
