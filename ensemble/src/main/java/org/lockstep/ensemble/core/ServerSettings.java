package org.lockstep.ensemble.core;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * What one server's configuration asks for. Servers send it to each other, and the coordinator of a view derives the
 * view's {@link SharedSettings} from it.
 *
 * @param wanted the configured values; their feature level is the highest that this server allows
 * @param activation how far this server is in asking for that level
 * @param details whatever else the driver wants other servers to know
 */
@NullMarked
public record ServerSettings(SharedSettings wanted, Activation activation, Map<String, String> details) {
    /** A detail that is "true" if only a small heap keeps this server from wanting {@code keeperExtensions}. */
    public static final String LACKS_HEAP_FOR_KEEPER = "lacksHeapForKeeper";
    /** A detail with recent digests of this server's state. */
    public static final String DIGESTS = "digests";

    /** A level is activated once all voters allow it, and either one requests it or none is waiting. */
    public enum Activation {
        WAITING,
        READY,
        REQUESTED
    }

    public ServerSettings {
        details = Collections.unmodifiableMap(new TreeMap<>(details));
    }

    /** Without the {@link #DIGESTS}, which change with every write. */
    public ServerSettings withoutDigests() {
        Map<String, String> lasting = new TreeMap<>(details);
        lasting.remove(DIGESTS);
        return new ServerSettings(wanted, activation, lasting);
    }

    public boolean lacksHeapForKeeper() {
        return Boolean.parseBoolean(details.get(LACKS_HEAP_FOR_KEEPER));
    }
}
