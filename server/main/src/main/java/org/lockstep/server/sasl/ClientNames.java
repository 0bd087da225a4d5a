package org.lockstep.server.sasl;

import java.util.List;
import java.util.Objects;
import org.lockstep.server.config.KerberosRules;

/**
 * What ACLs call a client that has proven to be a Kerberos principal {@code name/host@REALM}: all of it, or without host or realm,
 * as ZooKeeper's keys say.
 *
 * @param realms what {@code DEFAULT} stands for: the first that leads to a name counts; empty with passwords
 * @param rules give the name its first part; null for what it is
 */
record ClientNames(List<String> realms, boolean removesHost, boolean removesRealm, KerberosRules rules) {
    static final ClientNames AS_THEY_ARE = new ClientNames(List.of(), false, false, null);

    /** The name; null for a principal about whom nobody here has said anything: of another realm, or without a rule. */
    String of(String principal) {
        int at = principal.lastIndexOf('@');
        if (realms.isEmpty() || at < 0) {
            return principal;
        }
        String ofRealm = principal.substring(at + 1);
        List<String> parts = List.of(principal.substring(0, at).split("/", -1));
        String first = realms.stream()
                .map(realm -> rules != null ? rules.shortName(parts, ofRealm, realm) : ofRealm.equals(realm) ? parts.get(0) : null)
                .filter(Objects::nonNull).findFirst().orElse(null);
        if (first == null) {
            return null;
        }
        return (removesHost || parts.size() == 1 ? first : first + "/" + String.join("/", parts.subList(1, parts.size())))
                + (removesRealm ? "" : "@" + ofRealm);
    }
}
