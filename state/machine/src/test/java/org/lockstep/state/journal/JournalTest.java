package org.lockstep.state.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.lockstep.state.AclList;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.MapBase;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase.Table;
import org.lockstep.state.StateOptions;
import org.lockstep.state.Turn;
import org.lockstep.state.requests.Rig;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.EventType;
import org.lockstep.wire.Id;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

class JournalTest {
    static void setLimit(Rig rig, int bytes) {
        rig.machine.useOptions(3, new StateOptions(false, true, true, false, true, bytes, false, 0));
    }

    static Rig rig(int bytes) {
        Rig rig = new Rig();
        setLimit(rig, bytes);
        return rig;
    }

    /** Anybody may write, and only this user may read. */
    static List<Acl> readableBy(String user) {
        return List.of(
                new Acl(Perms.ALL & ~Perms.READ, new Id("world", "anyone")),
                new Acl(Perms.READ, new Id("digest", user + ":hash")));
    }

    private static List<JournalRecord> records(Rig rig, String root, long beforeZxid) {
        List<JournalRecord> records = new ArrayList<>();
        BackwardScan scan = new BackwardScan(rig.machine.journal(), root, beforeZxid);
        for (int turns = 0; !scan.advance(steps -> true, records::add); turns++) {
            assertTrue(turns < 10_000);
        }
        Collections.reverse(records);
        return records;
    }

    private static List<String> texts(Rig rig) {
        return records(rig, "/", Long.MAX_VALUE).stream()
                .map(record -> record.zxid() + " " + record.timeMillis() + " " + record.sessionId() + " "
                        + record.type() + " " + record.path() + " "
                        + record.acl().entries())
                .toList();
    }

    private static Map<String, String> stored(MapBase base) {
        Map<String, String> chunks = new TreeMap<>();
        base.forEach(Table.META, (key, value) -> {
            if (JournalChanges.isKey(key)) {
                chunks.put(HexFormat.of().formatHex(key), HexFormat.of().formatHex(value));
            }
        });
        return chunks;
    }

    @Test
    void holdsTheNewestChangesAndIsTheSameOnAServerThatKeepsRestarting() {
        int limit = 6000;
        Random random = new Random(1);
        Rig steady = rig(limit);
        Rig restarting = rig(limit);
        List<String> expected = new ArrayList<>();
        for (int step = 0; step < 1500; step++) {
            int number = random.nextInt(12);
            String path = "/" + (number == 0 ? "long".repeat(300) : "nöde\u4e16") + number;
            List<Acl> acl = number % 3 == 0 ? Rig.OPEN : readableBy("u".repeat(number == 1 ? 900 : number));
            int type = EventType.NODE_CREATED + random.nextInt(3);
            long time = steady.timeMillis + random.nextInt(300) - 100;
            for (Rig rig : List.of(steady, restarting)) {
                rig.timeMillis = time;
                switch (type) {
                    case EventType.NODE_CREATED -> rig.create(path, "", acl, 0);
                    case EventType.NODE_DELETED -> rig.delete(path, -1);
                    default -> rig.set(path, "", -1);
                }
            }
            if (steady.reply.err == ErrorCode.OK) {
                expected.add(steady.reply.zxid + " " + time + " " + Rig.SESSION + " " + type + " " + path + " " + acl);
            }
            if (random.nextInt(step < 700 ? 5 : 150) == 0) {
                restarting.checkpoint();
                restarting = random.nextBoolean() ? new Rig(restarting.base, StateOptions.DEFAULTS) : restarting;
                List<String> kept = texts(restarting);
                assertEquals(expected.subList(expected.size() - kept.size(), expected.size()), kept);
                long reach = restarting.machine.journal().completeAfterZxid();
                assertEquals(
                        kept.size(),
                        expected.stream()
                                .filter(text -> Long.parseLong(text.split(" ")[0]) > reach)
                                .count());
                assertTrue(restarting.machine.journal().bytes() <= limit);
            }
        }
        steady.checkpoint();
        restarting.checkpoint();
        assertEquals(stored(steady.base), stored(restarting.base));
        assertTrue(steady.machine.journal().bytes() > limit / 2 && texts(steady).size() < expected.size());
    }

    @Test
    void aCheckpointWritesOnlyTheChunksThatChanged() {
        Rig rig = rig(4000);
        for (int i = 0; i < 1000; i++) {
            rig.made("/n" + i, 0);
        }
        rig.checkpoint();
        assertTrue(stored(rig.base).size() > 4);
        rig.set("/n1", "", -1);
        List<byte[]> written = new ArrayList<>();
        rig.machine.freeze(new byte[0]).writeTo(new Checkpoint.Sink() {
            @Override
            public void node(String path, Node node) {}

            @Override
            public void entry(Table table, byte[] key, byte[] value) {
                if (JournalChanges.isKey(key) && value != null) {
                    written.add(key);
                }
            }
        });
        assertEquals(1, written.size());
    }

    @Test
    void nothingIsStoredWhileItIsOff() {
        Rig rig = new Rig();
        rig.made("/a", 0);
        rig.checkpoint();
        assertEquals(Map.of(), stored(rig.base));

        setLimit(rig, 4000);
        assertEquals(rig.machine.lastZxid(), rig.machine.journal().completeAfterZxid());
        rig.made("/b", 0);
        rig.checkpoint();
        assertEquals(1, stored(rig.base).size());

        setLimit(rig, 0);
        rig.made("/c", 0);
        rig.checkpoint();
        assertEquals(Map.of(), stored(rig.base));
        assertFalse(new Rig(rig.base, StateOptions.DEFAULTS).machine.journal().isEnabled());
    }

    @Test
    void aRecordThatExceedsTheLimitEmptiesTheJournal() {
        Rig rig = rig(2000);
        rig.made("/a", 0);
        rig.made("/" + "x".repeat(5000), 0);
        assertEquals(List.of(), texts(rig));
        assertEquals(rig.machine.lastZxid(), rig.machine.journal().completeAfterZxid());
    }

    @Test
    void theLargeAclOfOneZnodeIsNotStoredWithEachChange() {
        Rig rig = rig(80_000);
        rig.create("/a", "", readableBy("u".repeat(30_000)), 0);
        for (int i = 0; i < 500; i++) {
            rig.set("/a", "", -1);
        }
        assertEquals(501, records(rig, "/a", Long.MAX_VALUE).size());
    }

    @Test
    void recordsTheCauseAndSkipsAFailedMulti() {
        Rig rig = rig(4000);
        rig.create("/p", "", readableBy("ann"), 0);
        rig.made("/p/e", Rig.EPHEMERAL);
        rig.made("/pp", 0);
        rig.apply(OpCode.MULTI, Rig.body(out -> {
            for (String path : List.of("/p/e", "/missing")) {
                Rig.writeMultiHeader(out, OpCode.DELETE, false, -1);
                out.writeString(path).writeInt(-1);
            }
            Rig.writeMultiHeader(out, -1, true, -1);
        }));
        rig.apply(OpCode.EXPIRE_SESSION, new byte[0]);

        List<JournalRecord> records = records(rig, "/p", Long.MAX_VALUE);
        assertEquals(
                List.of("REQUEST /p", "REQUEST /p/e", "SESSION_EXPIRED /p/e"),
                records.stream().map(each -> each.cause() + " " + each.path()).toList());
        assertEquals(Rig.SESSION, records.get(2).sessionId());
        assertEquals(AclList.OPEN, records.get(2).acl());
        assertEquals(readableBy("ann"), records.get(2).parentAcl().entries());
        assertEquals(2, records(rig, "/p", records.get(2).zxid()).size());
        assertTrue(new BackwardScan(rig.machine.journal(), "/", Long.MAX_VALUE).advance(Turn.ENDLESS, any -> false));
    }

    @Test
    void aMissingChunkIsDamage() {
        Rig rig = rig(4000);
        for (int i = 0; i < 400; i++) {
            rig.made("/n" + i, 0);
        }
        rig.checkpoint();
        String second = List.copyOf(stored(rig.base).keySet()).get(1);
        rig.base.entry(Table.META, HexFormat.of().parseHex(second), null);
        assertThrows(IllegalStateException.class, () -> new Rig(rig.base, StateOptions.DEFAULTS));
    }
}
