package org.lockstep.state.acl;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.lockstep.state.AclList;
import org.lockstep.state.collections.BytesCache;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;

/** Evaluates ACLs, and turns the ACLs that clients send into those that nodes keep. Not thread-safe. */
public final class AccessControl {
    private static final int CACHED_BYTES_MAX = 1024;
    /** Far above what {@code RequestLimits} lets through: for what older servers have put into the log. */
    private static final int EXPANDED_MAX = 200_000;
    /** To evaluate a longer list is worth remembering: one request can ask for the same thousands of times. */
    private static final int SHORT_LIST = 16;
    private static final int REMEMBERED_BYTES_MAX = 4 << 20;

    private boolean skipAcl;
    private final Map<String, AuthScheme> schemes = new HashMap<>();
    private final PluggedSchemes plugged = new PluggedSchemes();
    /** From an encoded list to one that nodes share. Large lists are not shared: they cost what their senders sent. */
    private final BytesCache<AclList> shared = new BytesCache<>(512, CACHED_BYTES_MAX);
    /** From an ACL as sent to the fixed-up list, for those that do not depend on who sends them. */
    private BytesCache<AclList> bySentBytes;
    /** What the holder of {@link #rememberedFor} is granted by long lists. */
    private final Map<AclList, Integer> remembered = new IdentityHashMap<>();
    private Identities rememberedFor;
    private long rememberedBytes;

    /** Sets the rules, and forgets what was derived from the previous ones. */
    public void configure(boolean skip, List<AuthScheme> known) {
        skipAcl = skip;
        bySentBytes = new BytesCache<>(256, CACHED_BYTES_MAX);
        rememberedFor = null;
        schemes.clear();
        for (AuthScheme scheme : known) {
            schemes.put(scheme.name(), scheme);
        }
    }

    /** The schemes that no server knows by itself. */
    public PluggedSchemes plugged() {
        return plugged;
    }

    /** Whether everybody has one of {@code perms}: then nobody's identities need to be known. */
    public boolean isOpen(AclList acl, int perms) {
        return skipAcl || (acl.worldPerms() & perms) != 0 || acl.size() == 0;
    }

    /**
     * Whether a holder of {@code identities} has one of {@code perms}. When that hangs on a provider that was not asked, he has
     * not, and {@link PluggedSchemes#isOpen} tells.
     *
     * @param path of the node that the request names
     * @param newAcl what it sets there; null for none
     */
    public boolean allows(AclList acl, int perms, Identities identities, String path, AclList newAcl) {
        if (isOpen(acl, perms) || identities.contains(DigestAuth.SUPER) || (granted(acl, identities) & perms) != 0) {
            return true;
        }
        return identities.holdsPlugged() && plugged.allows(acl, perms, identities, path, newAcl);
    }

    private int granted(AclList acl, Identities identities) {
        if (acl.size() <= SHORT_LIST) {
            return evaluate(acl, identities);
        }
        if (identities != rememberedFor || rememberedBytes > REMEMBERED_BYTES_MAX) {
            remembered.clear();
            rememberedFor = identities;
            rememberedBytes = 0;
        }
        Integer known = remembered.get(acl);
        if (known == null) {
            known = evaluate(acl, identities);
            remembered.put(acl, known);
            rememberedBytes += acl.costBytes();
        }
        return known;
    }

    private int evaluate(AclList acl, Identities identities) {
        int granted = 0;
        for (Acl entry : acl.entries()) {
            if ((entry.perms() & ~granted) != 0 && isMeant(entry.id(), identities)) {
                granted |= entry.perms();
            }
        }
        return granted;
    }

    private boolean isMeant(Id wanted, Identities identities) {
        AuthScheme scheme = schemes.get(wanted.scheme());
        if (scheme == null) {
            return false;
        }
        if (scheme.isExact()) {
            return identities.contains(wanted)
                    || NameAuth.SASL.equals(wanted.scheme()) && identities.contains(NameAuth.ANY_SASL_USER);
        }
        List<Id> held = identities.ids();
        for (int i = 0; i < held.size(); i++) {
            Id id = held.get(i);
            if (wanted.scheme().equals(id.scheme()) && scheme.matches(id.id(), wanted.id())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Reads a vector of ACL entries and makes of it the list a node keeps: duplicates dropped, {@code auth} replaced by who the
     * sender is.
     *
     * @return null when the list is not acceptable (INVALIDACL)
     */
    public AclList read(JuteReader in, Caller caller) throws MalformedRecordException {
        byte[] bytes = in.buffer();
        int start = in.position();
        if (AclList.skip(in) <= 0) {
            return null;
        }
        int length = in.position() - start;
        int hash = BytesCache.hash(bytes, start, length);
        AclList known = bySentBytes.get(hash, bytes, start, length);
        if (known != null) {
            return known;
        }
        List<Acl> sent = new JuteReader().wrap(bytes, start, length).readAcls();
        List<Acl> fixed = fixUp(sent, caller);
        if (fixed == null) {
            return null;
        }
        AclList list = share(fixed);
        if (sent.stream().noneMatch(acl -> acl.id().scheme().equals("auth") || PluggedSchemes.isPlugged(acl.id().scheme()))) {
            bySentBytes.put(hash, bytes, start, length, list);
        }
        return list;
    }

    private List<Acl> fixUp(List<Acl> sent, Caller caller) {
        List<Acl> fixed = new ArrayList<>();
        for (Acl acl : new LinkedHashSet<>(sent)) {
            String scheme = acl.id().scheme();
            String id = acl.id().id();
            if (scheme == null) {
                return null;
            } else if (scheme.equals("auth")) {
                if (fixed.size() > EXPANDED_MAX || !addAuthenticated(acl.perms(), caller.identities(), fixed)) {
                    return null;
                }
            } else if (id == null || !(PluggedSchemes.isPlugged(scheme) ? plugged.isValid(acl.id(), caller.identities())
                    : isValid(scheme, id))) {
                return null;
            } else {
                fixed.add(acl);
            }
        }
        return fixed;
    }

    private boolean isValid(String scheme, String id) {
        if (scheme.equals("world")) {
            return id.equals("anyone");
        }
        AuthScheme known = schemes.get(scheme);
        return known != null && known.isValid(id);
    }

    private boolean addAuthenticated(int perms, Identities identities, List<Acl> fixed) {
        boolean any = false;
        for (Id id : identities.ids()) {
            AuthScheme scheme = schemes.get(id.scheme());
            if (scheme != null ? scheme.isAuthenticated()
                    : PluggedSchemes.isPlugged(id.scheme()) && plugged.isAuthenticated(id.scheme(), identities)) {
                fixed.add(new Acl(perms, id));
                any = true;
            }
        }
        return any;
    }

    private AclList share(List<Acl> acls) {
        AclList list = AclList.of(acls);
        byte[] encoded = list.encoded();
        int hash = BytesCache.hash(encoded, 0, encoded.length);
        AclList known = shared.get(hash, encoded, 0, encoded.length);
        if (known == null) {
            shared.put(hash, encoded, 0, encoded.length, list);
        }
        return known == null ? list : known;
    }

    /** The name to report for a connection's id; empty when its scheme has no users. */
    public String userName(Id id) {
        AuthScheme scheme = schemes.get(id.scheme());
        return scheme == null ? "" : scheme.userName(id.id());
    }
}
