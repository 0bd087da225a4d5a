package org.lockstep.frontend.audit;

import java.util.ArrayList;
import java.util.List;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.Id;

/** One line: fields in ZooKeeper's order, with a tab between them. What a client chose cannot pass for another field or line. */
final class AuditEntry {
    private static final String PERMISSIONS = "rwcda";
    private static final String SHOWN_ORDER = "cdrwa";

    private final StringBuilder text = new StringBuilder();

    private AuditEntry field(String name, String value) {
        if (value != null) {
            text.append(text.length() == 0 ? "" : "\t").append(name).append('=').append(value);
        }
        return this;
    }

    AuditEntry session(long id) {
        return field("session", "0x" + Long.toHexString(id));
    }

    AuditEntry user(String name) {
        return field("user", name);
    }

    /** All that the client has proven to be, its address last. */
    AuditEntry user(Identities identities) {
        List<String> names = new ArrayList<>();
        String address = null;
        for (Id id : identities.ids()) {
            if (id.scheme().equals("ip")) {
                address = id.id();
            } else if (!id.id().isEmpty()) {
                int colon = id.scheme().equals(DigestAuth.SCHEME) ? id.id().indexOf(':') : -1;
                names.add(ClientText.shown(colon < 0 ? id.id() : id.id().substring(0, colon)));
            }
        }
        names.add(address);
        return field("user", String.join(",", names)).field("ip", address);
    }

    AuditEntry operation(String name) {
        return field("operation", name);
    }

    AuditEntry znode(String path) {
        return field("znode", ClientText.shown(path));
    }

    AuditEntry znodeType(String type) {
        return field("znode_type", type);
    }

    AuditEntry acl(List<Acl> entries) {
        StringBuilder all = new StringBuilder();
        for (Acl entry : entries) {
            all.append(entry.id().scheme()).append(':').append(withoutSecret(entry.id())).append(':');
            for (char permission : SHOWN_ORDER.toCharArray()) {
                if ((entry.perms() >> PERMISSIONS.indexOf(permission) & 1) != 0) {
                    all.append(permission);
                }
            }
        }
        return field("acl", ClientText.shown(all.toString()));
    }

    /** Behind the user comes a digest, or the password itself: many write {@code auth:user:password}. */
    private static String withoutSecret(Id id) {
        boolean mayHaveOne = id.id() != null && (DigestAuth.SCHEME.equals(id.scheme()) || "auth".equals(id.scheme()));
        int colon = mayHaveOne ? id.id().indexOf(':') : -1;
        return colon < 0 ? id.id() : id.id().substring(0, colon) + ":x";
    }

    AuditEntry result(boolean success) {
        return field("result", success ? "success" : "failure");
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
