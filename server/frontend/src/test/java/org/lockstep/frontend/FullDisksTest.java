package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.FrontendRig.Server;
import org.lockstep.frontend.admission.FullDisks;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** One disk that is nearly full: no server takes in what that one could not keep. */
class FullDisksTest {
    private static final int PERSISTENT = 0;
    private FrontendRig rig;
    private Server one;
    private Server two;
    private volatile DiskLevel level = DiskLevel.NORMAL;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(2);
        one = rig.server(1);
        two = rig.server(2);
        rig.beginView();
        rig.run(() -> one.frontend.setDiskLevel(() -> level));
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private static int create(Server server, String path) throws Exception {
        try (RawClient client = server.connect()) {
            return client.create(path, PERSISTENT);
        }
    }

    private void pass(int millis) {
        rig.advance(millis);
    }

    @Test
    void theOthersRefuseWhatGrowsUntilThereIsRoom() throws Exception {
        assertEquals(ErrorCode.OK, create(two, "/before"));
        level = DiskLevel.LOW;
        pass(100);
        assertEquals(ErrorCode.SYSTEM_ERROR, create(one, "/at-one"));
        assertEquals(ErrorCode.SYSTEM_ERROR, create(two, "/at-two"));
        pass(2 * FullDisks.FORGOTTEN_MILLIS);
        assertEquals(ErrorCode.SYSTEM_ERROR, create(two, "/at-two"), "it lasts");
        level = DiskLevel.NORMAL;
        pass(100);
        assertEquals(ErrorCode.OK, create(two, "/after"));
    }

    @Test
    void theOthersRefuseOverwritesWhileItIsCritical() throws Exception {
        try (RawClient client = two.connect()) {
            assertEquals(ErrorCode.OK, client.call(OpCode.SET_DATA, RawClient.setBody("/", "old")));
            level = DiskLevel.CRITICAL;
            pass(100);
            assertEquals(ErrorCode.SYSTEM_ERROR, client.call(OpCode.SET_DATA, RawClient.setBody("/", "new")));
            level = DiskLevel.LOW;
            pass(100);
            assertEquals(ErrorCode.OK, client.call(OpCode.SET_DATA, RawClient.setBody("/", "new")));
            level = DiskLevel.CRITICAL;
            pass(100);
            assertEquals(ErrorCode.OK, client.call(OpCode.SET_DATA, RawClient.setBody("/", "")));
        }
    }

    @Test
    void aServerThatIsGoneIsForgotten() throws Exception {
        level = DiskLevel.LOW;
        pass(100);
        assertEquals(ErrorCode.SYSTEM_ERROR, create(two, "/at-two"));
        one.exclude();
        rig.beginView(two);
        pass(FullDisks.FORGOTTEN_MILLIS + 1000);
        assertEquals(ErrorCode.OK, create(two, "/after"));
    }
}
