package org.lockstep.server.sasl;

import java.util.List;
import org.lockstep.server.config.KerberosRules;

/**
 * What ACLs call a client that has proven to be a Kerberos principal {@code name/host@REALM}: all of it, or without host or realm,
 * as ZooKeeper's keys say.
 *
 * @param defaultRealm that of krb5.conf, which {@code DEFAULT} stands for; null if there is none
 * @param ownRealm that of this server's principal; null with passwords
 * @param rules give the name its first part; null for what it is
 */
record ClientNames(String defaultRealm, String ownRealm, boolean removesHost, boolean removesRealm, KerberosRules rules) {
    static final ClientNames AS_THEY_ARE = new ClientNames(null, null, false, false, null);

    /** The name; null for a principal about whom nobody here has said anything: of another realm, or without a rule. */
    String of(String principal) {
        int at = principal.lastIndexOf('@');
        if (ownRealm == null || at < 0) {
            return principal;
        }
        String ofRealm = principal.substring(at + 1);
        List<String> parts = List.of(principal.substring(0, at).split("/", -1));
        String first = shortName(parts, ofRealm, defaultRealm);
        if (first == null) {
            // As in ZooKeeper, it keeps its full name. A short one could be that of another user, in the default realm.
            return shortName(parts, ofRealm, ownRealm) == null ? null : principal;
        }
        return (removesHost || parts.size() == 1 ? first : first + "/" + String.join("/", parts.subList(1, parts.size())))
                + (removesRealm ? "" : "@" + ofRealm);
    }

    private String shortName(List<String> parts, String realm, String localRealm) {
        return rules != null ? rules.shortName(parts, realm, localRealm) : realm.equals(localRealm) ? parts.get(0) : null;
    }
}
