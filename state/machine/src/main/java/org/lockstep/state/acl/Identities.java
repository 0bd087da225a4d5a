package org.lockstep.state.acl;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.lockstep.state.BatchWriter;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteWriter;

/**
 * The identities a connection has proven, with what travels of them with its ordered requests: a jute vector, and behind it, for
 * a request that needs them, the decisions of plugged-in providers. Immutable.
 */
public final class Identities {
    public static final Identities NONE = new Identities(List.of());

    private final List<Id> ids;
    private final Set<Id> set;
    private final byte[] encoded;
    private final Set<String> pluggedSchemes;
    private final AclDecisions decisions;
    private final Map<Id, String> userNames;

    public Identities(List<Id> ids) {
        this(ids, AclDecisions.NONE, Map.of());
    }

    Identities(List<Id> ids, AclDecisions decisions, Map<Id, String> userNames) {
        this.userNames = userNames;
        this.ids = List.copyOf(ids);
        this.decisions = decisions;
        this.pluggedSchemes =
                ids.stream().map(Id::scheme).filter(PluggedSchemes::isPlugged).collect(Collectors.toUnmodifiableSet());
        this.set = new HashSet<>(ids);
        JuteWriter out = new JuteWriter();
        out.writeInt(this.ids.size());
        for (Id id : this.ids) {
            out.writeId(id);
        }
        decisions.writeTo(out);
        this.encoded = out.toByteArray();
    }

    /** The same identities for one request, with what was decided for it. */
    public Identities with(AclDecisions ofRequest) {
        return new Identities(ids, ofRequest, userNames);
    }

    /** Others, for the same connection. */
    public Identities with(List<Id> newIds) {
        return new Identities(newIds, decisions, userNames);
    }

    /** @param names what whoAmI is to report for ids whose scheme the state machine does not know. They do not travel */
    public Identities withUserNames(Map<Id, String> names) {
        return new Identities(ids, decisions, Map.copyOf(names));
    }

    /** Null when the state machine knows it by itself. */
    public String userName(Id id) {
        return userNames.get(id);
    }

    AclDecisions decisions() {
        return decisions;
    }

    /** Whether some are of a scheme that only a plugged-in provider knows. */
    public boolean holdsPlugged() {
        return !pluggedSchemes.isEmpty();
    }

    /** Whether some are of {@code scheme}, and that is such a one. */
    boolean holdsPlugged(String scheme) {
        return pluggedSchemes.contains(scheme);
    }

    public List<Id> ids() {
        return ids;
    }

    public boolean contains(Id id) {
        return set.contains(id);
    }

    /** What travels, for {@link BatchWriter#add}; not to be changed. */
    public byte[] encoded() {
        return encoded;
    }
}
