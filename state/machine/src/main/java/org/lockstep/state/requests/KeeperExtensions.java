package org.lockstep.state.requests;

import org.jspecify.annotations.NullMarked;
import org.lockstep.state.cache.Overlay;
import org.lockstep.state.tables.OptionsInForce;

/**
 * Decides whether ClickHouse Keeper's protocol extensions are active: the setting is on, and the tree has no
 * {@code /keeper} of its own.
 *
 * <p>Both conditions are replicated state, so all servers agree at every log position, however that znode got into the
 * tree. While the extensions are active, clients cannot create it. The answer changes only between ordered requests.
 */
@NullMarked
public final class KeeperExtensions {
    private final OptionsInForce options;
    private final Overlay overlay;
    /** Whether {@link #rootIsTaken} is current. Looking up a missing znode would otherwise cost every request. */
    private boolean known;

    private boolean rootIsTaken;

    KeeperExtensions(OptionsInForce options, Overlay overlay) {
        this.options = options;
        this.overlay = overlay;
    }

    /** Whether the setting is in force, even if the extensions are {@linkplain #isBlocked blocked}. */
    boolean isEnabled() {
        return options.get().keeperExtensions();
    }

    public boolean isActive() {
        return isEnabled() && !isRootTaken();
    }

    /** Whether the setting is in force, but has no effect because of a client's {@code /keeper}. */
    public boolean isBlocked() {
        return isEnabled() && isRootTaken();
    }

    /** Whether {@code path} belongs to the server, so that clients can only read it. */
    boolean reserves(String path) {
        return isEnabled() && KeeperNodes.covers(path) && !isRootTaken();
    }

    private boolean isRootTaken() {
        if (!known) {
            rootIsTaken = overlay.peek(KeeperNodes.ROOT) != null;
            known = true;
        }
        return rootIsTaken;
    }

    /** Fixes the answer for the duration of an ordered request. */
    void beforeRequest() {
        if (isEnabled()) {
            isRootTaken();
        }
    }

    /** A znode that the request has created or deleted is still in the heap. */
    void afterRequest() {
        known = known && isEnabled() && overlay.inHeap(KeeperNodes.ROOT) == null;
    }
}
