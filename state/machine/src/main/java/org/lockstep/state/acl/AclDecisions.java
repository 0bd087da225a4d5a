package org.lockstep.state.acl;

import java.util.HashMap;
import java.util.Map;
import org.lockstep.state.acl.AclQuestion.Kind;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * The answers to {@link AclQuestion}s that travel with a request. Not thread-safe, and not to be changed any more once {@link
 * Identities#with} has them.
 */
public final class AclDecisions {
    public static final AclDecisions NONE = new AclDecisions();

    private static final int ANY_PART = -1;
    private static final int BYTES_MIN = 4 * Integer.BYTES + 1;
    private static final Kind[] KINDS = Kind.values();

    private final Map<Key, Boolean> answers = new HashMap<>();

    private record Key(Kind kind, int part, Id id) {}

    /** @param ofRequest whether the answer depends on the request that asks, not only on who asks it */
    public void add(AclQuestion question, boolean ofRequest, boolean answer) {
        boolean holds = !ofRequest || question.part() != AclQuestion.DESCENDANTS;
        answers.put(new Key(question.kind(), ofRequest ? question.part() : ANY_PART, question.id()), answer && holds);
    }

    /** Whether there is an answer, whatever it is. */
    public boolean has(AclQuestion question) {
        return answer(question.kind(), question.part(), question.id()) != null;
    }

    /** Whether there is an answer, and it is yes. */
    public boolean isYes(AclQuestion question) {
        return Boolean.TRUE.equals(answer(question.kind(), question.part(), question.id()));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AclDecisions decisions && answers.equals(decisions.answers);
    }

    @Override
    public int hashCode() {
        return answers.hashCode();
    }

    /** Null when it was not asked. */
    Boolean answer(Kind kind, int part, Id id) {
        if (answers.isEmpty()) {
            return null;
        }
        Boolean answer = answers.get(new Key(kind, ANY_PART, id));
        return answer != null ? answer : answers.get(new Key(kind, part, id));
    }

    void writeTo(JuteWriter out) {
        if (answers.isEmpty()) {
            return; // what travels without any is what always did
        }
        out.writeInt(answers.size());
        answers.forEach((key, answer) ->
                out.writeInt(key.kind().ordinal()).writeInt(key.part()).writeBoolean(answer).writeId(key.id()));
    }

    static AclDecisions read(JuteReader in) throws MalformedRecordException {
        if (in.remaining() == 0) {
            return NONE;
        }
        AclDecisions read = new AclDecisions();
        int count = in.readCount(BYTES_MIN);
        for (int i = 0; i < count; i++) {
            int kind = in.readInt();
            if (kind < 0 || kind >= KINDS.length) {
                throw new MalformedRecordException("unknown ACL decision kind " + kind);
            }
            int part = in.readInt();
            boolean answer = in.readBoolean();
            read.answers.put(new Key(KINDS[kind], part, in.readId()), answer);
        }
        return read;
    }
}
