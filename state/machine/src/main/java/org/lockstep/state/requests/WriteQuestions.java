package org.lockstep.state.requests;

import java.util.List;
import org.lockstep.state.acl.AccessControl;
import org.lockstep.state.acl.AclQuestion;
import org.lockstep.state.acl.Caller;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.WriteOperation;
import org.lockstep.wire.WriteOperation.Effect;

/**
 * Finds out what a write will need to know of a plugged-in provider, from the state as it is. It may miss something, as when a
 * multi works on nodes that it makes: that costs a second way through the order, and nothing else. Not thread-safe.
 */
public final class WriteQuestions {
    private final NodeStore store;
    private final AccessControl access;
    private final WriteRequest request;
    private final Caller caller = new Caller();

    public WriteQuestions(NodeStore store, AccessControl access, PathDecoder paths) {
        this.store = store;
        this.access = access;
        this.request = new WriteRequest(paths, access);
    }

    /** As {@code StateMachine.questions}. */
    public List<AclQuestion> of(int opcode, Identities sender, JuteReader in) {
        access.plugged().begin(true);
        caller.is(sender);
        try {
            if (opcode == OpCode.MULTI) {
                ofMulti(in);
            } else if (WriteOperation.of(opcode) != null) {
                request.decode(opcode, in, caller);
                checkRequest();
            }
        } catch (MalformedRecordException e) {
            // It will be answered with an error, whoever sends it.
        }
        return access.plugged().take();
    }

    private void ofMulti(JuteReader in) throws MalformedRecordException {
        for (int part = 1; request.decodePart(in, caller); part++) {
            checkRequest();
            access.plugged().beginPart(part); // decoding its ACL already raises questions
        }
    }

    private void checkRequest() {
        Effect effect = request.operation.effect();
        check(effect.changesParent() ? request.parentPath : request.path, effect.permission());
        if (effect == Effect.DELETE_SUBTREE) {
            check(request.path, effect.permission());
        }
    }

    private void check(String guarded, int perms) {
        Entry entry = guarded == null ? null : store.find(guarded);
        if (entry != null) {
            access.allows(entry.node().acl, perms, caller.identities(), request.path, request.acl);
        }
    }
}
