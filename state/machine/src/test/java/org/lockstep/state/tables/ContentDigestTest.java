package org.lockstep.state.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.lockstep.state.InconsistentStateException;
import org.lockstep.state.MapBase;
import org.lockstep.state.Node;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.RandomCommands;
import org.lockstep.state.requests.Rig;
import org.lockstep.wire.OpCode;

class ContentDigestTest {
    private final Rig rig = new Rig();

    private Rig reopen() {
        return new Rig(rig.base, StateOptions.DEFAULTS);
    }

    @Test
    void everyCheckpointMatchesItsZnodes() {
        RandomCommands.forSeeds(20, seed -> {
            Rig random = new Rig(new MapBase(), new StateOptions(false, true, true, 3000));
            for (RandomCommands.Cmd command : new RandomCommands(seed).program(200)) {
                RandomCommands.apply(random, command);
                random.checkpoint();
                assertEquals(new ContentCheck.Result(false, 0), random.base.checkContent());
            }
        });
    }

    /** Servers of different releases compare these values: a change needs a new {@link ContentDigest#VERSION}. */
    @Test
    void theDigestOfVersion1IsFixed() {
        rig.create("/a", "data");
        assertEquals(1, ContentDigest.VERSION);
        assertEquals(5591022847186787550L, rig.machine.contentDigest());
    }

    @Test
    void sessionsCount() {
        long before = rig.machine.contentDigest();
        rig.createSession(77, 1000);
        assertNotEquals(before, rig.machine.contentDigest());
        rig.closeSession(77);
        assertEquals(before, rig.machine.contentDigest());
    }

    @Test
    void anOutdatedZnodeIsAMismatchEvenAfterItIsOverwritten() {
        rig.create("/a", "old");
        rig.checkpoint();
        Node old = rig.base.find("/a");
        rig.apply(OpCode.SET_DATA, Rig.setBody("/a", "new", -1));
        rig.checkpoint();
        rig.base.node("/a", old);
        assertTrue(rig.base.checkContent().mismatch());

        Rig reopened = reopen();
        reopened.apply(OpCode.SET_DATA, Rig.setBody("/a", "newer", -1));
        reopened.checkpoint();
        assertTrue(rig.base.checkContent().mismatch());
    }

    @Test
    void aDigestThatAnOlderReleaseLeftBehindIsRecomputedWhileWritesGoOn() {
        rig.checkpoint();
        byte[] outdated = rig.base.contentDigest;
        rig.create("/a", "1");
        rig.checkpoint();
        MapBase base = rig.base.copy();
        base.contentDigest = outdated;

        StateMachine upgraded = new StateMachine(base, StateOptions.DEFAULTS);
        assertFalse(upgraded.isContentDigestKnown());
        Rig writing = new Rig(base, upgraded);
        writing.create("/b", "2");
        writing.checkpoint();
        ContentCheck.Result scrubbed = base.checkContent();
        writing.create("/c", "3");
        assertFalse(scrubbed.mismatch());
        upgraded.calibrateContentDigest(scrubbed.correction());
        upgraded.calibrateContentDigest(scrubbed.correction());

        rig.create("/b", "2");
        rig.create("/c", "3");
        assertTrue(upgraded.isContentDigestKnown());
        assertEquals(rig.machine.contentDigest(), upgraded.contentDigest());
    }

    @Test
    void aShortChildListIsReportedAndNeverServed() {
        rig.create("/a", "");
        rig.create("/a/kept", "");
        rig.create("/a/hidden", "");
        rig.checkpoint();
        rig.base.node("/a/hidden", null);
        Rig reopened = reopen();
        assertThrows(InconsistentStateException.class, () -> reopened.children("/a"));
        assertThrows(InconsistentStateException.class, () -> reopened.children("/a"));
        assertEquals(2, rig.base.suspicions);
    }
}
