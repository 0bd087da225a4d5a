package org.lockstep.state;

import java.util.List;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.Perms;

/** An immutable access control list with its jute encoding, shared by every node that carries the same one. */
public final class AclList {
    /** world:anyone may do everything; what most nodes carry. */
    public static final AclList OPEN = new AclList(List.of(new Acl(Perms.ALL, new Id("world", "anyone"))));

    private static final int ENTRY_COST_BYTES = 150;

    private final List<Acl> entries;
    private final byte[] encoded;
    private final int worldPerms;
    private final long hash;
    private final int size;
    private final int costBytes;
    /** Null unless the list is unloaded; {@link #entries} and {@link #encoded} are null then. */
    private final StoredZnode stored;

    /** The list with these entries; {@link #OPEN} itself when they are its own, as that is what others look for. */
    public static AclList of(List<Acl> entries) {
        return entries.equals(OPEN.entries) ? OPEN : new AclList(entries);
    }

    /** Steps over a vector of ACL entries; returns its count, -1 for a null vector. Other negative counts mean an empty one. */
    public static int skip(JuteReader in) throws MalformedRecordException {
        int count = in.readInt();
        if (count < 0) {
            return count == -1 ? -1 : 0;
        }
        for (int i = 0; i < count; i++) {
            in.readInt();
            in.skipBuffer();
            in.skipBuffer();
        }
        return count;
    }

    private AclList(List<Acl> entries) {
        this.entries = List.copyOf(entries);
        this.encoded = new JuteWriter().writeAcls(this.entries).toByteArray();
        int perms = 0;
        for (Acl acl : this.entries) {
            Id id = acl.id();
            perms |= "world".equals(id.scheme()) && "anyone".equals(id.id()) ? acl.perms() : 0;
        }
        this.worldPerms = perms;
        this.hash = Digest.hash(encoded);
        this.size = entries.size();
        this.costBytes = size * ENTRY_COST_BYTES + 3 * encoded.length;
        this.stored = null;
    }

    private AclList(AclList list, StoredZnode stored) {
        this.entries = null;
        this.encoded = null;
        this.worldPerms = list.worldPerms;
        this.hash = list.hash;
        this.size = list.size;
        this.costBytes = list.costBytes;
        this.stored = stored;
    }

    /** The same list, which reads its entries from {@code znode} whenever they are needed. */
    AclList unloaded(StoredZnode znode) {
        return new AclList(this, znode);
    }

    public AclList loaded() {
        return stored == null ? this : stored.readAcl();
    }

    public StoredZnode stored() {
        return stored;
    }

    public int size() {
        return size;
    }

    /** The permissions that everybody has. */
    public int worldPerms() {
        return worldPerms;
    }

    public List<Acl> entries() {
        return loaded().entries;
    }

    /** The digest of {@link #encoded}. */
    public long hash() {
        return hash;
    }

    /** A guess of the heap this takes when loaded; nothing for what all nodes share. */
    public int costBytes() {
        return this == OPEN ? 0 : costBytes;
    }

    /** As {@link #costBytes}, but nothing while it is unloaded. */
    public int heapBytes() {
        return stored == null ? costBytes() : 0;
    }

    /** The list as a jute vector; not to be changed. */
    public byte[] encoded() {
        return loaded().encoded;
    }
}
