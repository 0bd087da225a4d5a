package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.audit.AuditLog;
import org.lockstep.state.StateOptions;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.slf4j.LoggerFactory;

/** ClickHouse Keeper's extensions as a connection meets them. */
class KeeperClientsTest {
    private static final JuteWriter READ_FLAGS = RawClient.getBody("/keeper/feature_flags", false);

    private FrontendRig rig;
    private FrontendRig.Server server;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(1);
        server = rig.server(1);
        rig.beginView();
        setExtensions(true);
    }

    @AfterEach
    void stop() throws Exception {
        rig.close();
    }

    private void setExtensions(boolean on) {
        rig.run(() -> server.state.useOptions(3, new StateOptions(false, false, false, false, true, 0, on, 0)));
    }

    private static JuteWriter removal(String path, int limit) {
        return new JuteWriter().writeString(path).writeInt(limit);
    }

    private static JuteWriter addPart(JuteWriter multi, int opcode, JuteWriter part) {
        return multi.writeInt(opcode).writeBoolean(false).writeInt(-1).writeRaw(part.array(), 0, part.length());
    }

    private static JuteWriter end(JuteWriter multi) {
        return multi.writeInt(-1).writeBoolean(true).writeInt(-1);
    }

    /** ZooKeeper's form has -1 there, and Keeper's the opcode of the part. */
    private static int typeOfFailedPart(RawClient client) throws Exception {
        client.ask(OpCode.MULTI_READ, end(addPart(new JuteWriter(), OpCode.GET_DATA, RawClient.getBody("/no", false))));
        return client.answer().body().readInt();
    }

    @Test
    void theFirstRequestChoosesTheFormOfMultiRead() throws Exception {
        try (RawClient clickHouse = server.connect();
                RawClient java = server.connect()) {
            assertEquals(ErrorCode.OK, clickHouse.ping());
            assertEquals(ErrorCode.OK, clickHouse.call(OpCode.GET_DATA, READ_FLAGS));
            assertEquals(ErrorCode.OK, java.create("/a", 0));
            assertEquals(ErrorCode.OK, java.call(OpCode.GET_DATA, READ_FLAGS));

            assertEquals(OpCode.GET_DATA, typeOfFailedPart(clickHouse));
            assertEquals(OpCode.ERROR, typeOfFailedPart(java));

            setExtensions(false);
            clickHouse.ask(OpCode.PING, new JuteWriter());
            assertTrue(clickHouse.isClosedWithoutAWord());
            assertEquals(ErrorCode.OK, java.ping());
        }
    }

    @Test
    void withTheSettingOffTheOpcodesAreUnknown() throws Exception {
        setExtensions(false);
        for (int opcode : List.of(500, 501, 502, 503, OpCode.KEEPER_MULTI_READ)) {
            try (RawClient client = server.connect()) {
                assertEquals(ErrorCode.NO_NODE, client.call(OpCode.GET_DATA, READ_FLAGS));
                client.ask(opcode, removal("/a", 1));
                RawClient.Frame reply = client.answer();
                assertEquals(List.of(ErrorCode.UNIMPLEMENTED, -1L), List.of(reply.err(), reply.zxid()));
                assertTrue(client.isClosedWithoutAWord());
            }
        }
    }

    @Test
    void largeRemovalsEnterTheLogOneAtATimeAndWaitForMemory() throws Exception {
        try (RawClient client = server.connect()) {
            int before = rig.orderedCount();
            rig.stall(true);
            for (int limit : List.of(1000, 1000, -1, -1)) {
                client.ask(OpCode.REMOVE_RECURSIVE, removal("/a", limit));
            }
            server.awaitPaused(client);
            assertEquals(before + 3, rig.orderedCount());

            server.shortOfMemory(true);
            rig.stall(false);
            for (int i = 0; i < 3; i++) {
                assertEquals(ErrorCode.OK, client.answer().err());
            }
            assertEquals(before + 3, rig.orderedCount());
            server.shortOfMemory(false);
            assertEquals(ErrorCode.OK, client.answer().err());
        }
    }

    @Test
    void limitsThatExceedTheServersShareOfTheHeapAreLowered() throws Exception {
        server.removalShareBytes = 0; // which still allows 1000 znodes
        try (RawClient client = server.connect()) {
            for (String top : List.of("/a", "/b", "/c")) {
                client.create(top, 0);
            }
            addChildren(client, "/a", 1000);
            addChildren(client, "/b", 499);
            assertEquals(ErrorCode.NOT_EMPTY, client.call(OpCode.REMOVE_RECURSIVE, removal("/a", -1)));

            assertEquals(OpCode.ERROR, removeTogether(client, removal("/b", -1), removal("/c", -1), removal("/d", -1)));
            assertEquals(OpCode.REMOVE_RECURSIVE, removeTogether(client, removal("/b", -1), removal("/c", -1)));
            assertEquals(ErrorCode.OK, client.call(OpCode.DELETE, removal("/a/0", -1)));
            assertEquals(OpCode.ERROR, removeTogether(client, removal("/a", -1), removal("/d", 1)));
            assertEquals(ErrorCode.OK, client.call(OpCode.REMOVE_RECURSIVE, removal("/a", -1)));
        }
    }

    @Tag("slow")
    @Test
    void aLowDiskLowersLimitsInsteadOfRefusingThem() throws Exception {
        try (RawClient client = server.connect()) {
            client.create("/small", 0);
            client.create("/large", 0);
            addChildren(client, "/large", 1000);
            rig.run(() -> server.frontend.setDiskLevel(() -> DiskLevel.LOW));
            assertEquals(OpCode.REMOVE_RECURSIVE, removeTogether(client, removal("/small", 10_000)));
            assertEquals(ErrorCode.NOT_EMPTY, client.call(OpCode.REMOVE_RECURSIVE, removal("/large", 10_000)));
        }
    }

    private static void addChildren(RawClient client, String parent, int count) throws Exception {
        JuteWriter multi = new JuteWriter();
        for (int i = 0; i < count; i++) {
            addPart(multi, OpCode.CREATE, RawClient.createBody(parent + "/" + i, 0));
        }
        assertEquals(ErrorCode.OK, client.call(OpCode.MULTI, end(multi)));
    }

    /** Returns the type of the multi's first result. */
    private static int removeTogether(RawClient client, JuteWriter... removals) throws Exception {
        JuteWriter multi = new JuteWriter();
        for (JuteWriter removal : removals) {
            addPart(multi, OpCode.REMOVE_RECURSIVE, removal);
        }
        client.ask(OpCode.MULTI, end(multi));
        return client.answer().body().readInt();
    }

    @Test
    void theAuditLogNamesTheNewWrites() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
        ListAppender<ILoggingEvent> entries = new ListAppender<>();
        entries.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(entries);
        try (AuditLog log = new AuditLog();
                RawClient client = server.connect()) {
            rig.run(() -> server.frontend.setAudit(log));
            JuteWriter multi = addPart(new JuteWriter(), OpCode.CHECK_NOT_EXISTS, removal("/a", -1));
            addPart(multi, OpCode.CREATE_IF_NOT_EXISTS, RawClient.createBody("/a", 0));
            client.call(OpCode.MULTI, end(addPart(multi, OpCode.CREATE, RawClient.createBody("/a/b", 0))));
            client.call(OpCode.CHECK_NOT_EXISTS, removal("/a", -1));
            client.call(OpCode.REMOVE_RECURSIVE, removal("/a", 1));
            client.call(OpCode.REMOVE_RECURSIVE, removal("/a", 2));
        } finally {
            logger.detachAppender(entries);
            logger.setLevel(null);
        }
        assertEquals(
                List.of(
                        "createIfNotExists znode=/a znode_type=persistent result=success",
                        "create znode=/a/b znode_type=persistent result=success",
                        "removeRecursive znode=/a result=failure",
                        "removeRecursive znode=/a result=success"),
                entries.list.stream()
                        .map(ILoggingEvent::getFormattedMessage)
                        .filter(entry -> entry.contains("znode="))
                        .map(entry -> entry.replaceFirst(".*operation=", "").replace('\t', ' '))
                        .toList());
    }
}
