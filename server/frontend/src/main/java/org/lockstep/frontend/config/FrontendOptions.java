package org.lockstep.frontend.config;

/**
 * Limits and rules for clients; names as in zoo.cfg.
 *
 * @param serverId this server's number, the high byte of the session ids it draws
 * @param maxClientCnxns connections per source address; 0 for no limit
 * @param maxCnxns connections in all; 0 for no limit
 * @param handshakeTimeoutMillis how long a connection may take for its handshake
 * @param digestEnabled whether the digest scheme may authenticate
 * @param digestAlgorithm its hash
 * @param superDigest {@code super:<hash>}, or null
 * @param readOnlyMode {@code readonlymode.enabled}: clients that ask for no more may read while this server is cut off
 * @param limits what a client may have
 * @param rules who must have proven what
 * @param topSamplesPerSecond about so many requests a second are looked at to tell who is busy; 0 for none
 * @param slowRequestMillis what takes longer is logged; 0 for nothing
 * @param passwords what sessions are taken up again with
 * @param throttles as they are at the start
 * @param syncLimitMillis how long clients are held while this server is cut off
 */
public record FrontendOptions(int serverId, int tickTimeMillis, int minSessionTimeoutMillis, int maxSessionTimeoutMillis,
        int maxClientCnxns, int maxCnxns, int handshakeTimeoutMillis, boolean digestEnabled,
        String digestAlgorithm, String superDigest, boolean readOnlyMode, ClientLimits limits, AuthRules rules,
        int topSamplesPerSecond, int slowRequestMillis, SessionPasswords passwords, ThrottleConfig throttles, long syncLimitMillis) {
    private static final int SLOW_REQUEST_MILLIS = 1000;
    private static final long SYNC_LIMIT_TICKS = 5;

    /** With the limits that hold unless told otherwise. */
    public FrontendOptions(int serverId, int tickTimeMillis, int minSessionTimeoutMillis, int maxSessionTimeoutMillis,
            int maxClientCnxns, int maxCnxns, int handshakeTimeoutMillis, boolean digestEnabled,
            String digestAlgorithm, String superDigest, boolean readOnlyMode) {
        this(serverId, tickTimeMillis, minSessionTimeoutMillis, maxSessionTimeoutMillis, maxClientCnxns, maxCnxns,
                handshakeTimeoutMillis, digestEnabled, digestAlgorithm, superDigest, readOnlyMode, ClientLimits.DEFAULTS, AuthRules.NONE,
                0, SLOW_REQUEST_MILLIS, SessionPasswords.ZOOKEEPERS, ThrottleConfig.OFF, SYNC_LIMIT_TICKS * tickTimeMillis);
    }

    /** The session timeout that a client gets which asks for {@code timeoutMillis}. */
    public int negotiate(int timeoutMillis) {
        return Math.min(Math.max(timeoutMillis, minSessionTimeoutMillis), maxSessionTimeoutMillis);
    }
}
