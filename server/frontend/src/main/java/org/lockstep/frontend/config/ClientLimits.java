package org.lockstep.frontend.config;

import org.lockstep.state.HeapShare;
import org.lockstep.state.MultiReadLimits;
import org.lockstep.wire.MemoryShare;

/**
 * What a client may have, so that no request costs more than the servers can bear; names as in zoo.cfg.
 *
 * @param maxIdentities most identities of a connection, its address among them
 * @param maxAclEntries most entries of an ACL, each {@code auth} counted as the identities it stands for
 * @param watches heap for watches
 * @param keptPaths heap for the paths of ephemerals and of other nodes that are always in memory
 * @param eventReplay whether a client that reconnects gets the events that its persistent watches missed
 * @param expireOnEventGap whether a session expires if a replay cannot send all that its watches missed
 * @param multiReads what one multiRead may ask for
 */
public record ClientLimits(int maxIdentities, int maxAclEntries, HeapShare watches, HeapShare keptPaths,
        boolean eventReplay, boolean expireOnEventGap, MultiReadLimits multiReads) {
    /** What an identity may take on average. All of them travel with each request that is ordered. */
    private static final int IDENTITY_BYTES = 256;

    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    private static final long DEFAULT_BYTES = MemoryShare.defaultLimit(HEAP_BYTES);

    public static final ClientLimits DEFAULTS = of(64, 1000, DEFAULT_BYTES, DEFAULT_BYTES);

    public ClientLimits(int maxIdentities, int maxAclEntries, HeapShare watches, HeapShare keptPaths) {
        this(maxIdentities, maxAclEntries, watches, keptPaths, false, false, MultiReadLimits.DEFAULTS);
    }

    public ClientLimits withEventReplay(boolean isOn, boolean expiresOnGap) {
        return new ClientLimits(maxIdentities, maxAclEntries, watches, keptPaths, isOn, expiresOnGap, multiReads);
    }

    public ClientLimits withMultiReads(int maxOps, int maxResponseBytes) {
        return new ClientLimits(maxIdentities, maxAclEntries, watches, keptPaths, eventReplay, expireOnEventGap,
                new MultiReadLimits(maxOps, maxResponseBytes));
    }

    /** One connection may have half of the {@code watchBytes}, one session at most three quarters of the {@code ephemeralBytes}. */
    public static ClientLimits of(int maxIdentities, int maxAclEntries, long watchBytes, long ephemeralBytes) {
        long sharedBytes = MemoryShare.sharedLimit(HEAP_BYTES, watchBytes, ephemeralBytes);
        return new ClientLimits(maxIdentities, maxAclEntries,
                new HeapShare(watchBytes / 2, watchBytes, sharedBytes, sharedBytes - ephemeralBytes),
                new HeapShare(ephemeralBytes / 4 * 3, ephemeralBytes, sharedBytes, sharedBytes - watchBytes));
    }

    /** What the identities of a connection may take together. */
    public int identityBytesMax() {
        return maxIdentities * IDENTITY_BYTES;
    }
}
