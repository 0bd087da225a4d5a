package org.lockstep.server.config;

/**
 * How the servers of an ensemble prove to each other by SASL who they are: ZooKeeper's {@code quorum.auth.*}.
 *
 * @param dials this server proves itself where it connects, and wants the same from the other end
 * @param required others are refused when they do not
 * @param learnerSection of the JAAS file: what this server proves itself with
 * @param serverSection what it checks others by
 * @param servicePrincipal the others' principal of Kerberos, where {@code _HOST} stands for the host of each
 * @param canonicalHosts principals have the reverse DNS names of the hosts
 * @param threads for proofs under way to others
 */
public record PeerSaslConfig(boolean dials, boolean required, String learnerSection, String serverSection, String servicePrincipal,
    boolean canonicalHosts, int threads) {}
