package org.lockstep.ensemble.core.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.LagOptions;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.fsync.FsyncPolicy;

/** Servers 1 and 2 are the view, and server 3 is pinned to standby. No time passes during the writes. */
class LaggingSpareTest {
    private static final int STANDBY = 2;
    private static final int FAR_BEHIND_MEBIBYTES = 24;
    private static final EnsembleOptions OPTIONS =
            EnsembleOptions.of(Bench.ids(3), FsyncPolicy.DURABLE, new UUID(9, 9));

    private final Bench bench = new Bench(id -> OPTIONS.withLag(new LagOptions(LagOptions.DISABLED, id == 3)), 3);

    @BeforeEach
    void formView() {
        SharedSettings wanted = SharedSettings.of(2, FsyncPolicy.DURABLE);
        ServerSettings settings = new ServerSettings(wanted, ServerSettings.Activation.READY, Map.of());
        bench.members.forEach(member -> member.handle(new Input.Configure(settings)));
        bench.run(5000);
        assertNull(bench.members.get(STANDBY).status().view());
        assertSpare(true);
    }

    private void write(int mebibytes) {
        for (int i = 0; i < mebibytes; i++) {
            bench.submit(0, i, 1 << 20);
            bench.settle();
        }
    }

    /** Only one of the members feeds the standby, but both must know. */
    private void assertSpare(boolean expected) {
        for (int member : List.of(0, 1)) {
            assertEquals(expected, bench.members.get(member).standing().hasSpare(), "at server " + (member + 1));
        }
    }

    @Test
    void aStandbyThatSkipsFeedsIsNoSpareUntilItHasCaughtUp() {
        bench.skipsFeeds = STANDBY;
        write(8);
        assertSpare(true);

        write(FAR_BEHIND_MEBIBYTES - 8);
        assertSpare(false);
        bench.run(500);
        assertSpare(false);

        bench.skipsFeeds = -1;
        bench.run(500);
        assertSpare(true);
    }

    @Test
    void aStandbyWhoseFeedsDoNotArriveIsNoSpare() {
        bench.lost = Message.Feed.class::isInstance;
        write(FAR_BEHIND_MEBIBYTES);
        bench.run(500);

        assertSpare(false);
    }

    @Test
    void aStandbyThatKeepsUpStaysASpareAtAnyWriteRate() {
        for (int i = 0; i < 2 * FAR_BEHIND_MEBIBYTES; i++) {
            write(1);
            assertSpare(true);
        }
    }

    @Test
    void aStoppingMemberHandsOverOnlyOnceTheStandbyHasCaughtUp() {
        bench.skipsFeeds = STANDBY;
        write(FAR_BEHIND_MEBIBYTES);

        assertFalse(bench.members.get(1).leave());
        bench.run(500);
        assertNull(bench.members.get(STANDBY).status().view());

        bench.skipsFeeds = -1;
        bench.run(500);
        assertNotNull(bench.members.get(STANDBY).status().view());
        assertTrue(bench.members.get(1).status().serves());
        assertNull(bench.members.get(1).status().view());
    }
}
