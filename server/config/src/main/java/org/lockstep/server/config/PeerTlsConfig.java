package org.lockstep.server.config;

/**
 * How the servers speak TLS with each other.
 *
 * @param dials this server connects to the others with TLS
 * @param plainToo others may come without it
 * @param checksHosts a server's certificate must name the host that the configuration gives for it
 * @param anyUsage a server that connects may present a certificate that is valid only for serverAuth
 * @param keys for incoming connections
 * @param dialingKeys for outgoing ones
 */
public record PeerTlsConfig(boolean dials, boolean plainToo, boolean checksHosts, boolean anyUsage, TlsConfig keys,
        TlsConfig dialingKeys) {}
