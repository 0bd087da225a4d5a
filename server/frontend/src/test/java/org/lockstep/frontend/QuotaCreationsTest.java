package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;
import org.lockstep.wire.door.Refusal;

/** Quotas are made one at a time, and other requests are served meanwhile. */
class QuotaCreationsTest {
    private static final String QUOTA = "/zookeeper/quota";
    private static final String STATS = "/zookeeper_stats";

    private FrontendRig rig;
    private RawClient client;
    private RawClient other;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(1);
        rig.beginView();
        client = rig.server(1).connect();
        other = rig.server(1).connect();
        for (int i = 0; i < 3; i++) {
            assertEquals(ErrorCode.OK, client.create(QUOTA + "/q" + i, 0));
        }
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        other.close();
        rig.close();
    }

    private void askForQuota(RawClient from, int number) throws IOException {
        from.ask(OpCode.CREATE, new JuteWriter().writeString(QUOTA + "/q" + number + STATS).writeString("count=0,bytes=0")
                .writeInt(1).writeInt(Perms.ALL).writeString("world").writeString("anyone").writeInt(0));
    }

    @Test
    void oneAtATime() throws Exception {
        rig.stall(true);
        int before = rig.orderedCount();
        askForQuota(client, 0);
        rig.awaitOrdered(before + 1);
        askForQuota(client, 1);
        client.ask(OpCode.CREATE, RawClient.createBody("/behind", 0));
        other.ask(OpCode.CREATE, RawClient.createBody("/other", 0));
        rig.awaitOrdered(before + 2);
        askForQuota(other, 2);
        rig.advance(100);
        assertEquals(before + 2, rig.orderedCount(), "the first quota, and what has nothing to do with any");
        rig.stall(false);
        assertEquals(ErrorCode.OK, client.answer().err());
        assertEquals(ErrorCode.OK, other.answer().err());
        rig.advance(800);
        assertEquals(before + 2, rig.orderedCount(), "it took 100 ms: the others have the next 900");
        rig.advance(100);
        assertEquals(ErrorCode.OK, client.answer().err());
        assertEquals(ErrorCode.OK, client.answer().err());
        assertEquals(ErrorCode.OK, other.answer().err());
        assertEquals(before + 5, rig.orderedCount());
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void aSubtreeThatIsTooLargeIsReported() throws Exception {
        String parent = "/q0/" + "n".repeat(1_000_000);
        assertEquals(ErrorCode.OK, client.create("/q0", 0));
        for (int i = 0; i < 34; i++) {
            assertEquals(ErrorCode.OK, client.create(parent + i, 0));
            assertEquals(ErrorCode.OK, client.create(parent + i + "/leaf", 0));
        }
        askForQuota(client, 0);
        assertEquals(ErrorCode.BAD_ARGUMENTS, client.answer().err());
        assertEquals(1, rig.server(1).frontend.refusals().count(Refusal.REQUEST_LIMIT));
    }

    /** What it was waiting for will never be answered. */
    @Test
    void whoIsDroppedLeavesTheLine() throws Exception {
        rig.stall(true);
        int before = rig.orderedCount();
        askForQuota(client, 0);
        rig.awaitOrdered(before + 1);
        rig.server(1).exclude();
        rig.stall(false);
        rig.beginView();
        RawClient next = rig.server(1).connect();
        askForQuota(next, 1);
        assertEquals(ErrorCode.OK, next.answer().err());
        next.close();
    }
}
