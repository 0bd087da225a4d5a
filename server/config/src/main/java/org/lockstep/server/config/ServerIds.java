package org.lockstep.server.config;

import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * Server ids. ZooKeeper's are any {@code long}, but Lockstep's messages and files hold 31 bits. An id that does not fit
 * is represented there by an alias that every server computes alike.
 */
@NullMarked
public final class ServerIds {
    /** ZooKeeper's value for "no myid". */
    private static final long UNSET = -1;

    private static final int FIRST_ALIAS = 1_000_000_000;
    /** A prime, so that ids which differ only in their leading digits or bits get different aliases. */
    private static final int ALIASES = 999_999_937;

    private ServerIds() {}

    /** Parses the N of {@code server.N}, or the content of myid. Empty if ZooKeeper could not run with it. */
    public static OptionalLong parse(String text) {
        try {
            long id = Long.parseLong(text);
            return id == UNSET ? OptionalLong.empty() : OptionalLong.of(id);
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /** The id that servers use among themselves. It is stored in data directories, so the formula must not change. */
    public static int internal(long configuredId) {
        boolean fits = configuredId >= 0 && configuredId <= Integer.MAX_VALUE;
        return fits ? (int) configuredId : FIRST_ALIAS + Math.floorMod(configuredId, ALIASES);
    }
}
