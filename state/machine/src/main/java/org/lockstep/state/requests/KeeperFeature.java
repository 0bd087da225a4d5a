package org.lockstep.state.requests;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** ClickHouse Keeper's feature flags. The ordinal is the flag's number. */
@NullMarked
public enum KeeperFeature {
    FILTERED_LIST(true),
    MULTI_READ(true),
    CHECK_NOT_EXISTS(true),
    CREATE_IF_NOT_EXISTS(true),
    REMOVE_RECURSIVE(true),
    MULTI_WATCHES(true),
    CHECK_STAT(false),
    // Standard requests. Without the flag ClickHouse does not use them, and no test has seen it do so.
    PERSISTENT_WATCHES(false),
    CREATE_WITH_STATS(false),
    TRY_REMOVE(false),
    LIST_WITH_STAT_AND_DATA(false),
    GET_CHILDREN_RECURSIVE(false),
    CREATE_TTL(false),
    MAX_REQUEST_SIZE(false);

    /** Tells clients from before the flags about the first two features. */
    public static final String API_VERSION = "2";

    private final boolean advertised;

    KeeperFeature(boolean advertised) {
        this.advertised = advertised;
    }

    public boolean isAdvertised() {
        return advertised;
    }

    /** The name that {@code ftfl} prints. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The advertised flags, highest bit first. Trailing zero bytes stay, because clients read past a shorter set. */
    static byte[] bitSet() {
        byte[] bits = new byte[(values().length + Byte.SIZE - 1) / Byte.SIZE];
        for (KeeperFeature feature : values()) {
            if (feature.advertised) {
                bits[feature.ordinal() / Byte.SIZE] |= (byte) (0x80 >> feature.ordinal() % Byte.SIZE);
            }
        }
        return bits;
    }
}
