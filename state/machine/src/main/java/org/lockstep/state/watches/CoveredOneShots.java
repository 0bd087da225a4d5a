package org.lockstep.state.watches;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The one-shot watches of a {@code setWatches} request that share events with the client's persistent watches. Such an
 * event may fire them at the client before this server sets them. A catch-up would then repeat it, out of order.
 */
@NullMarked
final class CoveredOneShots {
    /** By kind and path, whether the watch has been fired. No map is empty. */
    private final Map<OneShotKind, Map<String, Boolean>> fired = new EnumMap<>(OneShotKind.class);

    void add(OneShotKind kind, String path) {
        fired.computeIfAbsent(kind, unused -> new HashMap<>()).put(path, false);
    }

    /** This event has been sent to the client. */
    void fire(int type, String path) {
        if (isEmpty()) {
            return;
        }
        fired.forEach((kind, paths) -> {
            if (kind.isFiredBy(type)) {
                paths.replace(path, true);
            }
        });
    }

    /** Forgets a watch, and returns whether it has been fired. */
    boolean take(OneShotKind kind, String path) {
        Map<String, Boolean> paths = fired.get(kind);
        if (paths == null) {
            return false;
        }
        Boolean wasFired = paths.remove(path);
        if (paths.isEmpty()) {
            fired.remove(kind);
        }
        return Boolean.TRUE.equals(wasFired);
    }

    List<String> paths() {
        return fired.values().stream().flatMap(paths -> paths.keySet().stream()).toList();
    }

    boolean isEmpty() {
        return fired.isEmpty();
    }
}
