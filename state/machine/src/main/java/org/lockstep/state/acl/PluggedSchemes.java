package org.lockstep.state.acl;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.lockstep.state.AclList;
import org.lockstep.state.Command;
import org.lockstep.state.acl.AclQuestion.Kind;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.RequestType;

/**
 * ACL entries of schemes that are not built in, but plugged into servers as providers of a user's own.
 *
 * <p>Such a provider is code that nobody here knows: it may ask a directory, read a clock, be missing at some server. So the
 * state machine never asks it. The server that the client talks to does, before it submits a request, and sends the answers
 * along ({@link AclDecisions}); applying the request only looks them up, by equality. State and request alone decide, on every
 * server alike, also when the log is applied again years after the provider is gone.
 *
 * <p><b>When the ACL changes in between.</b> The questions come from the node's ACL as that server has it applied. Until the
 * request's place in the order is reached, another client may have set an ACL with expressions that were not asked about. To
 * refuse would be wrong (the client may be meant by the new ACL as well as by the old one), to go by the old ACL would be worse
 * (its holder may have been told that it is gone). So the request does nothing then and comes to {@link #UNDECIDED},
 * with what is missing; its server asks, and submits it again, with the new answers besides the old ones. To its client it is
 * one request, which had its effect at its last place in the order, with the ACL that holds there: between its sending and its
 * reply, as it must be.
 *
 * <p>What a client sends behind a request must not overtake it. Within a slot, which every server applies whole, the writes
 * behind an undecided one of the same session are undecided, too, unseen. Across slots it is for the client's server to see to:
 * it sends none before the last slot with such writes is applied (see {@code frontend.auth.ProviderWrites}).
 *
 * <p>What a provider answers may change without any request, as when somebody leaves a group. An answer is as old as the way of
 * one request, and never used for another.
 *
 * <p>Not thread-safe.
 */
public final class PluggedSchemes {
    /** Used in place of an error code: the request did nothing, because a provider has to be asked first. */
    public static final int UNDECIDED = -10_000;

    private final Set<AclQuestion> open = new LinkedHashSet<>();
    /** Sessions with an undecided request in the slot that is being applied. */
    private final Set<Long> heldUp = new HashSet<>();
    private Object batch;
    private boolean asksAhead;
    private int part;

    static boolean isPlugged(String scheme) {
        return scheme != null && !AuthScheme.BUILT_IN.contains(scheme);
    }

    /** @param ahead whether it is only to be found out what a request will need to know */
    public void begin(boolean ahead) {
        open.clear();
        asksAhead = ahead;
        part = 0;
    }

    /** A command is about to be applied, or left out. */
    public void begin(Command command) {
        if (command.batch != batch) {
            batch = command.batch;
            heldUp.clear();
        }
        begin(false);
    }

    /** Whether an earlier request of the same slot and session has to go again, and this one with it. */
    public boolean isHeldUp(Command command) {
        return !heldUp.isEmpty() && RequestType.of(command.opcode).changesNodes() && heldUp.contains(command.sessionId);
    }

    /** The command has come to nothing for want of answers: those to which questions it needs. */
    public List<AclQuestion> holdUp(Command command) {
        heldUp.add(command.sessionId);
        return take();
    }

    /** What comes now belongs to this request of a multi, counted from 0. */
    public void beginPart(int number) {
        part = number;
    }

    public boolean isOpen() {
        return !open.isEmpty();
    }

    /** What could not be answered, and made somebody be refused, since {@link #begin}. */
    public List<AclQuestion> take() {
        List<AclQuestion> taken = List.copyOf(open);
        open.clear();
        return taken;
    }

    /** As {@link AccessControl#allows}, by entries of such schemes alone. */
    boolean allows(AclList acl, int perms, Identities identities, String path, AclList newAcl) {
        List<AclQuestion> unknown = new ArrayList<>();
        for (Acl entry : acl.entries()) {
            if ((entry.perms() & perms) == 0 || !identities.holdsPlugged(entry.id().scheme())) {
                continue;
            }
            Boolean answer = identities.decisions().answer(Kind.MATCHES, part, entry.id());
            if (answer == null) {
                List<Acl> sets = newAcl == null ? null : newAcl.entries();
                unknown.add(new AclQuestion(Kind.MATCHES, part, entry.id(), path, perms, sets));
            } else if (answer) {
                return true;
            }
        }
        unknown.forEach(this::ask);
        return false;
    }

    /** Whether an ACL may have this id. */
    boolean isValid(Id id, Identities sender) {
        return isTrue(Kind.IS_VALID, id, sender);
    }

    /** Whether ids of this scheme prove who the sender is. */
    boolean isAuthenticated(String scheme, Identities sender) {
        return isTrue(Kind.IS_AUTHENTICATED, new Id(scheme, ""), sender);
    }

    /** These depend on the request alone: who submits it has asked, or has no such provider. */
    private boolean isTrue(Kind kind, Id id, Identities sender) {
        Boolean answer = sender.decisions().answer(kind, part, id);
        if (answer == null && asksAhead) {
            ask(new AclQuestion(kind, part, id, null, 0, null));
            return true; // so that what follows is asked, too
        }
        return answer != null && answer;
    }

    /** Leaves the request undecided until this question is answered. */
    public void ask(AclQuestion question) {
        if (open.size() < AclQuestion.MAX_PER_ROUND) {
            open.add(question);
        }
    }
}
