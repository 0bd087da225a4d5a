package org.lockstep.state.requests;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.AccessControl;
import org.lockstep.state.acl.AclQuestion;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.cache.ChildKinds;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.cache.Listing;
import org.lockstep.state.cache.Overlay;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.Perms;
import org.lockstep.wire.RecordTooLargeException;

/** Lists only the ephemeral children of a znode, or only the others. That needs READ on every child. */
@NullMarked
final class FilteredLists {
    /** Children that do not fit the cache are read one by one in one step. More need a {@link SlicedRead}. */
    static final int MAX_UNCACHED_CHILDREN = 2000;

    private final Overlay overlay;
    private final AccessControl access;
    private long examinedChildren;

    FilteredLists(Overlay overlay, AccessControl access) {
        this.overlay = overlay;
        this.access = access;
    }

    /** A running total of the children that were handled one by one. */
    long examinedChildren() {
        return examinedChildren;
    }

    /** Returns the names of the ephemeral children, or null if some child is not readable. */
    @Nullable
    Set<String> ephemeralChildren(Entry parent, Identities identities) {
        access.plugged().beginPart(AclQuestion.DESCENDANTS);
        Listing listing = overlay.answers.listingWithKinds(parent.path);
        overlay.answers.goOn(listing, Turn.ENDLESS);
        ChildKinds kinds = listing.kinds();
        if (kinds == null) {
            return readEachChild(parent, identities);
        }
        boolean readable = true;
        for (AclList acl : kinds.acls(parent.node().childCount)) {
            readable &= mayRead(acl, parent, identities); // goes on, to collect all questions for providers
        }
        return readable ? kinds.ephemerals() : null;
    }

    /** For children that do not fit the cache. */
    private @Nullable Set<String> readEachChild(Entry parent, Identities identities) {
        if (parent.node().childCount > MAX_UNCACHED_CHILDREN) {
            throw new RecordTooLargeException("a filtered list of " + parent.node().childCount
                    + " children does not fit the cache; list all children instead, or raise cacheBytes");
        }
        Set<String> ephemerals = new HashSet<>();
        boolean[] readable = {true};
        String prefix = parent.path.length() == 1 ? parent.path : parent.path + '/';
        overlay.forEachChild(parent, name -> {
            Node child = overlay.peek(prefix + name);
            if (child == null) {
                throw overlay.missing(prefix + name);
            }
            readable[0] &= mayRead(child.acl, parent, identities);
            if (Owner.isSession(child.owner)) {
                ephemerals.add(name);
            }
        });
        return readable[0] ? ephemerals : null;
    }

    private boolean mayRead(AclList childAcl, Entry parent, Identities identities) {
        examinedChildren++;
        return access.allows(childAcl, Perms.READ, identities, parent.path, null);
    }

    /** Writes the names of all children but the excluded ones. */
    void writeChildrenExcept(Entry parent, Set<String> excluded, JuteWriter out) {
        int count = parent.node().childCount;
        examinedChildren += count;
        out.writeInt(count - excluded.size());
        Listing listing = overlay.answers.listing(parent.path);
        if (listing.isDone() && listing.count() == count) {
            listing.names().writeNamesExcept(excluded, out);
        } else {
            overlay.forEachChild(parent, name -> {
                if (!excluded.contains(name)) {
                    out.writeString(name);
                }
            });
        }
    }
}
