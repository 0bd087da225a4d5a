package org.lockstep.state.cache;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;

/**
 * Which children of a znode are ephemeral, and which ACLs they have, so that a filtered list need not read each one.
 * Siblings usually share an ACL, so only the exceptions take memory.
 */
@NullMarked
public final class ChildKinds {
    private final Set<String> ephemerals = new HashSet<>();
    private final Map<String, AclList> unusualAcls = new HashMap<>();
    /** The ACL of the first child that was seen. */
    private @Nullable AclList usualAcl;

    private long costBytes;

    ChildKinds() {}

    /** Records the present state of a child; null means that it does not exist. */
    void update(String name, @Nullable Node child) {
        if (!ephemerals.isEmpty() && ephemerals.remove(name)) {
            costBytes -= ChildNames.costBytes(name);
        }
        AclList before = unusualAcls.isEmpty() ? null : unusualAcls.remove(name);
        if (before != null) {
            costBytes -= ChildNames.costBytes(name) + before.costBytes();
        }
        if (child != null) {
            add(name, child);
        }
    }

    private void add(String name, Node child) {
        if (Owner.isSession(child.owner)) {
            ephemerals.add(name);
            costBytes += ChildNames.costBytes(name);
        }
        AclList acl = child.acl.loaded();
        if (usualAcl == null) {
            usualAcl = acl;
            costBytes += acl.costBytes();
        } else if (acl != usualAcl && !Arrays.equals(acl.encoded(), usualAcl.encoded())) {
            unusualAcls.put(name, acl);
            costBytes += ChildNames.costBytes(name) + acl.costBytes();
        }
    }

    /** The names of the ephemeral children. Not to be changed. */
    public Set<String> ephemerals() {
        return ephemerals;
    }

    /** Every ACL that one of the children has, possibly several times. */
    public List<AclList> acls(int childCount) {
        List<AclList> acls = new ArrayList<>(unusualAcls.values());
        if (usualAcl != null && childCount > unusualAcls.size()) {
            acls.add(usualAcl);
        }
        return acls;
    }

    long costBytes() {
        return costBytes;
    }
}
