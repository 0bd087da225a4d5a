package org.lockstep.state.acl;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.AclList;
import org.lockstep.wire.Id;
import org.lockstep.wire.Perms;

/** Decides whether one caller could read all of a stored znode as a client. Not thread-safe. */
@NullMarked
public final class ReadAccess {
    private final Identities reader;
    private final AccessControl access = new AccessControl();

    /** @param reader the caller's digest identities; others grant nothing */
    public ReadAccess(Identities reader) {
        this.reader = reader;
        access.configure(false, List.of(new DigestAuth()));
    }

    /** Whether the caller may read the data, the children and the unmasked ACL of a znode with this ACL. */
    public boolean mayRead(AclList acl) {
        return has(acl, Perms.READ)
                && (has(acl, Perms.ADMIN) || acl.entries().stream().noneMatch(entry -> isMasked(entry.id())));
    }

    private boolean has(AclList acl, int perms) {
        return access.allows(acl, perms, reader, "", null);
    }

    private boolean isMasked(Id id) {
        return DigestAuth.SCHEME.equals(id.scheme()) && !reader.contains(id);
    }
}
