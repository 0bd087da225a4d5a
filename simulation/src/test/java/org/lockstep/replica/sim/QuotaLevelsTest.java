package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.fuzz.NoState;
import org.lockstep.state.BatchReader;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.Command;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.Reply;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** A quota on a very large subtree is refused while 0.7.0 may apply the same log, and is exact afterwards. */
@Tag("slow")
class QuotaLevelsTest {
    private static final int LEVEL_LARGE_QUOTAS = 7;
    private static final StateOptions ENFORCING = new StateOptions(false, true, true, 1 << 20);
    private static final List<Acl> OPEN = List.of(new Acl(Perms.ALL, new Id("world", "anyone")));
    private static final long SESSION = 0x100_0000_0000_0001L;
    private static final String QUOTA = "/zookeeper/quota/q";
    private static final int DEPTH = 36;
    private static final List<Integer> EXPECTED =
            List.of(ErrorCode.BAD_ARGUMENTS, ErrorCode.OK, ErrorCode.OK, ErrorCode.QUOTA_EXCEEDED);

    private final StateMachine state = new StateMachine(new NoState(), ENFORCING);

    /** The results of the quota below its level and at it, and of the last create that it allows and the next. */
    static List<Integer> results() throws MalformedRecordException {
        return new QuotaLevelsTest().run();
    }

    private List<Integer> run() throws MalformedRecordException {
        state.useOptions(LEVEL_LARGE_QUOTAS - 1, ENFORCING);
        JuteWriter session = new JuteWriter().writeInt(10_000);
        new SessionOwner(1, 1).writeTo(session);
        apply(OpCode.CREATE_SESSION, session);
        create("/q", "");
        for (int depth = 0; depth < DEPTH; depth++) {
            assertEquals(ErrorCode.OK, create("/q/" + "n".repeat(1_000_000) + "/n".repeat(depth), ""));
        }
        create(QUOTA, "");
        create(QUOTA + "/zookeeper_limits", "count=-1,bytes=-1=;countHardLimit=" + (DEPTH + 2));

        int below = create(QUOTA + "/zookeeper_stats", "");
        state.useOptions(LEVEL_LARGE_QUOTAS, ENFORCING);
        return List.of(below, create(QUOTA + "/zookeeper_stats", ""), create("/q/last", ""), create("/q/excess", ""));
    }

    private int create(String path, String data) throws MalformedRecordException {
        JuteWriter body = new JuteWriter().writeString(path).writeBuffer(data.getBytes(StandardCharsets.UTF_8));
        return apply(OpCode.CREATE, body.writeAcls(OPEN).writeInt(0));
    }

    private int apply(int opcode, JuteWriter request) throws MalformedRecordException {
        byte[] body = request.toByteArray();
        BatchWriter batch = new BatchWriter();
        batch.begin(1);
        batch.add(
                opcode,
                SESSION,
                Math.max(state.attach(SESSION), 0),
                1,
                Identities.NONE.encoded(),
                body,
                0,
                body.length);
        byte[] entry = batch.toByteArray();
        Command command = new Command();
        new BatchReader().wrap(entry, 0, entry.length).next(command);
        Reply reply = new Reply();
        state.apply(1, command, reply);
        return reply.err;
    }

    @Test
    void theFeatureLevelDecides() throws MalformedRecordException {
        assertEquals(EXPECTED, run());
    }

    @Tag("planted")
    @ParameterizedTest
    @ValueSource(ints = {LEVEL_LARGE_QUOTAS - 1, LEVEL_LARGE_QUOTAS + 1})
    void liftingTheLimitAtAnotherLevelIsFound(int level) throws Exception {
        String sound = "UNLIMITED_LEVEL = " + LEVEL_LARGE_QUOTAS;
        Method results = new BrokenReplica(
                        SourceEdit.sourcesOf("state"), "tree/Quotas", sound, "UNLIMITED_LEVEL = " + level)
                .loadClass(QuotaLevelsTest.class.getName())
                .getDeclaredMethod("results");
        results.setAccessible(true);
        assertNotEquals(EXPECTED, results.invoke(null));
    }
}
