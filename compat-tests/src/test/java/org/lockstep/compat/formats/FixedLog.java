package org.lockstep.compat.formats;

import static org.lockstep.compat.formats.Samples.utf8;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.apply.StateViews;
import org.lockstep.state.AclList;
import org.lockstep.state.BatchReader;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.Command;
import org.lockstep.state.Node;
import org.lockstep.state.SessionEndStep;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.membership.MembershipChange;
import org.lockstep.state.migration.MigrationRequest;
import org.lockstep.state.migration.RestoredStat;
import org.lockstep.state.requests.Reply;
import org.lockstep.state.sessions.PasswordHash;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/**
 * A log with every kind of entry of a feature level. Applying it records each entry's result, zxid and digest. Servers
 * of two releases apply the same log in a rolling upgrade, so these must never change.
 */
public final class FixedLog {
    public static final StateOptions OPTIONS = new StateOptions(false, true, true, true, true, 1 << 20);
    private static final List<Acl> OPEN = List.of(new Acl(Perms.ALL, new Id("world", "anyone")));
    private static final Id ALICE = new Id("digest", "alice:hash");
    private static final Identities SUPER = new Identities(List.of(new Id("super", "")));
    private static final long FIRST_SESSION = 0x100_0000_0000_0001L;
    private static final long MIGRATED_SESSION = 0x300_0000_0000_0009L;
    private static final long OLD_ZXID = 0x5_0000_0010L;
    private static final int PERSISTENT = 0;
    private static final int EPHEMERAL = 1;
    private static final int SEQUENTIAL = 2;
    private static final int CONTAINER = 4;
    private static final int WITH_TTL = 5;

    private final StateMachine machine;
    private final GoldenFile results;
    private final BatchWriter batch = new BatchWriter();
    private final Reply reply = new Reply();
    private Identities identities = Identities.NONE;
    private long session = FIRST_SESSION;
    private long timeMillis = 1_700_000_000_000L;

    private FixedLog(StateMachine machine, GoldenFile results) {
        this.machine = machine;
        this.results = results;
    }

    /** Applies the whole log to an empty state. */
    public static void apply(StateMachine machine, GoldenFile results) throws MalformedRecordException {
        FixedLog log = new FixedLog(machine, results);
        machine.beginView(1, 0);
        log.apply("create session", OpCode.CREATE_SESSION, out -> owner(out, 10_000));
        log.migration();
        machine.beginView(2, 0);
        log.writes();
        log.multis();
        log.quotas();
        log.serverEntries();
        log.sessionEnds();
    }

    /** Applies to an empty state the entries that feature level 2 adds, and those that its settings decide. */
    static void applyLevel2(StateMachine machine, GoldenFile results) throws MalformedRecordException {
        FixedLog log = new FixedLog(machine, results);
        StateViews.begin(machine, levelTwoView(1, 0));
        log.apply("create session", OpCode.CREATE_SESSION, out -> owner(out, 10_000));
        log.quotas();
        log.session = 0;
        log.apply(
                "record lists",
                OpCode.CHANGE_MEMBERSHIP,
                MembershipChange.recordLists(new byte[0], utf8("lists")).encode());
        log.changeMembership(MembershipChange.Kind.ADOPTION, 2);
        log.session = FIRST_SESSION;
        log.identities = SUPER;
        log.changeMembership(MembershipChange.Kind.RECONFIG, 3);
    }

    /** Applies to an empty state the entry whose result feature level 7 changes, first at level 6. */
    static void applyLevel7(StateMachine machine, GoldenFile results) throws MalformedRecordException {
        FixedLog log = new FixedLog(machine, results);
        machine.useOptions(6, OPTIONS);
        log.apply("create session", OpCode.CREATE_SESSION, out -> owner(out, 10_000));
        log.create("create quota parent", "/q", PERSISTENT);
        for (int depth = 0; depth < 35; depth++) {
            String path = "/q/" + "n".repeat(1_000_000) + "/n".repeat(depth);
            byte[] body = node(new JuteWriter(), path, PERSISTENT).toByteArray();
            byte[] entry = log.batchOf(OpCode.CREATE, body);
            machine.apply(log.timeMillis, commandOf(entry), log.reply); // too long to record
        }
        log.create("create quota node", "/zookeeper/quota/q", PERSISTENT);
        log.create("create quota stats at level 6", "/zookeeper/quota/q/zookeeper_stats", PERSISTENT);
        machine.useOptions(7, OPTIONS);
        log.create("create quota stats at level 7", "/zookeeper/quota/q/zookeeper_stats", PERSISTENT);
    }

    /** Applies to an empty state the entries that feature level 6 adds. */
    static void applyLevel6(StateMachine machine, GoldenFile results) throws MalformedRecordException {
        FixedLog log = new FixedLog(machine, results);
        machine.useOptions(6, StateOptions.DEFAULTS);
        log.apply("create session", OpCode.CREATE_SESSION, out -> owner(out, 10_000));
        log.create("create", "/persistent", PERSISTENT);
        for (String path : List.of("/a", "/b", "/c")) {
            log.create("create ephemeral", path, EPHEMERAL);
        }
        log.apply("delete no ephemerals", OpCode.DELETE_EPHEMERALS, SessionEndStep.encode(true, List.of()));
        log.apply("attach an ending session", OpCode.ATTACH_SESSION, out -> owner(out, 10_000));
        log.create("create in an ending session", "/d", EPHEMERAL);
        List<String> paths = List.of("/c", "/b", "/missing", "/persistent");
        log.apply("delete ephemerals", OpCode.DELETE_EPHEMERALS, SessionEndStep.encode(false, paths));
        log.apply("close an ending session", OpCode.CLOSE_SESSION, new byte[0]);
    }

    /** Applies to an empty state the entries that feature level 4 adds, and returns the session that they are about. */
    static long applyLevel4(StateMachine machine, GoldenFile results) throws MalformedRecordException {
        FixedLog log = new FixedLog(machine, results);
        machine.useOptions(4, StateOptions.DEFAULTS);
        log.apply("create session", OpCode.CREATE_SESSION, out -> owner(out, 10_000));
        log.create("create", "/a", PERSISTENT);
        log.session = 0;
        for (long zxid : new long[] {2, 1}) {
            log.apply(
                    "events read",
                    OpCode.EVENTS_READ,
                    out -> out.writeInt(1).writeLong(FIRST_SESSION).writeLong(zxid));
        }
        log.apply("sessions silent", OpCode.SESSIONS_SILENT, out -> {
            out.writeLong(7).writeInt(1);
            out.writeLong(FIRST_SESSION).writeInt(0).writeInt(2500);
        });
        return FIRST_SESSION;
    }

    /** Creates a session with a random password, and returns its id. */
    static long applyLevel9(StateMachine machine, GoldenFile results, PasswordHash hash)
            throws MalformedRecordException {
        machine.useOptions(9, StateOptions.DEFAULTS);
        new FixedLog(machine, results).apply("create session", OpCode.CREATE_SESSION, out -> {
            owner(out, 10_000);
            hash.writeTo(out);
        });
        return FIRST_SESSION;
    }

    /** Restores stats after {@link #applyLevel4}, and begins a view above their zxids. */
    static void applyRestoredStats(StateMachine machine, GoldenFile results) throws MalformedRecordException {
        FixedLog log = new FixedLog(machine, results);
        log.identities = SUPER;
        log.apply(
                "set data to restore",
                OpCode.SET_DATA,
                out -> out.writeString("/a").writeBuffer(utf8("restored")).writeInt(-1));
        for (RestoredStat.Scope scope : RestoredStat.Scope.values()) {
            int counter = 10 + scope.ordinal();
            Node node = new Node(
                    OLD_ZXID, OLD_ZXID + 1, OLD_ZXID + 2, 3, 4, 5, counter, 6, 0, 0, AclList.OPEN, utf8("restored"));
            byte[] request = new MigrationRequest().restoreStats(List.of(RestoredStat.of("/a", scope, node)));
            log.apply("restore stats " + scope, OpCode.MIGRATE, request);
        }
        machine.beginView(1, 0);
        log.create("create after restore", "/a/", SEQUENTIAL);
    }

    /** Applies to an empty state the entries that {@code keeperExtensions} adds at feature level 3. */
    static void applyKeeperExtensions(StateMachine machine, GoldenFile results) throws MalformedRecordException {
        FixedLog log = new FixedLog(machine, results);
        machine.useOptions(3, new StateOptions(false, true, true, true, true, 0, true, 0));
        log.apply("create session", OpCode.CREATE_SESSION, out -> owner(out, 10_000));
        log.create("create reserved path", "/keeper", PERSISTENT);
        for (String path : List.of("/a", "/a", "/a/z", "/a/b", "/a/b-", "/a/b/c")) {
            log.apply("create if not exists", OpCode.CREATE_IF_NOT_EXISTS, out -> node(out, path, PERSISTENT));
        }
        log.apply(
                "check not exists",
                OpCode.CHECK_NOT_EXISTS,
                out -> out.writeString("/a").writeInt(-1));
        log.apply(
                "remove above the limit",
                OpCode.REMOVE_RECURSIVE,
                out -> out.writeString("/a").writeInt(4));
        Consumer<JuteWriter> multi = out -> {
            operation(out, OpCode.REMOVE_RECURSIVE).writeString("/a").writeInt(5);
            operation(out, OpCode.CHECK_NOT_EXISTS).writeString("/a").writeInt(-1);
            node(operation(out, OpCode.CREATE_IF_NOT_EXISTS), "/a", EPHEMERAL);
            out.writeInt(-1).writeBoolean(true).writeInt(-1);
        };
        log.apply("multi", OpCode.MULTI, multi);
        machine.useOptions(3, OPTIONS);
        log.apply("multi with the setting off", OpCode.MULTI, multi);
        log.apply(
                "remove with the setting off",
                OpCode.REMOVE_RECURSIVE,
                out -> out.writeString("/a").writeInt(1));
    }

    private void changeMembership(MembershipChange.Kind kind, int nextViewId) throws MalformedRecordException {
        byte[] before = utf8("server." + (nextViewId - 1) + "=host:1:2");
        byte[] after = utf8("server." + nextViewId + "=host:1:2");
        apply(
                kind.name(),
                OpCode.CHANGE_MEMBERSHIP,
                new MembershipChange(0, machine.membership().version(), before, after, kind).encode());
        long version = machine.membership().version();
        StateViews.begin(machine, levelTwoView(nextViewId, version));
        session = 0;
        apply(
                "publish",
                OpCode.CHANGE_MEMBERSHIP,
                MembershipChange.publish(version).encode());
    }

    private static ViewRecord levelTwoView(int viewId, long rosterVersion) {
        Roster roster = rosterVersion == 0 ? null : new Roster(rosterVersion, List.of(1, 2), List.of(), List.of());
        return new ViewRecord(
                viewId,
                Samples.ENSEMBLE,
                Samples.MEMBERS,
                Samples.VOTERS,
                ViewRecord.Origin.SURVIVORS,
                Samples.FIRST,
                Samples.TRIM,
                roster,
                Samples.SETTINGS);
    }

    private void migration() throws MalformedRecordException {
        MigrationRequest requests = new MigrationRequest();
        apply("migration without super user", OpCode.MIGRATE, requests.status());
        identities = SUPER;
        apply("migration begin", OpCode.MIGRATE, requests.begin(76, "server.1=old"));
        apply("migration cancel", OpCode.MIGRATE, requests.cancel());
        apply("migration clear", OpCode.MIGRATE, requests.clear(76, 100));
        apply("migration begin again", OpCode.MIGRATE, requests.begin(77, "server.1=old"));
        requests.startLoad(77, 0, Map.of(MIGRATED_SESSION, 9000));
        requests.add("/", oldNode(2, 0));
        requests.add("/zookeeper", oldNode(2, 0));
        requests.add("/zookeeper/quota", oldNode(0, 0));
        requests.add("/zookeeper/config", oldNode(0, 0));
        requests.add("/old", oldNode(0, MIGRATED_SESSION));
        apply("migration load", OpCode.MIGRATE, requests.load());
        apply("migration loaded", OpCode.MIGRATE, requests.loaded(77, OLD_ZXID, 5, 5));
        apply("migration status", OpCode.MIGRATE, requests.status(300));
        create("create while migrating", "/early", PERSISTENT);
        List<byte[]> transactions = List.of(
                transaction(
                        1,
                        OpCode.CREATE,
                        out -> out.writeString("/txn")
                                .writeBuffer(null)
                                .writeAcls(OPEN)
                                .writeBoolean(false)
                                .writeInt(3)),
                transaction(
                        2,
                        OpCode.SET_DATA,
                        out -> out.writeString("/txn").writeBuffer(utf8("x")).writeInt(1)),
                transaction(
                        3,
                        OpCode.SET_ACL,
                        out -> out.writeString("/txn").writeAcls(OPEN).writeInt(1)),
                transaction(4, OpCode.DELETE, out -> out.writeString("/txn")),
                transaction(5, OpCode.CLOSE_SESSION, out -> {}),
                transaction(6, OpCode.CREATE_SESSION, out -> out.writeInt(8000)));
        apply("migration transactions", OpCode.MIGRATE, requests.apply(5, transactions));
        apply("migration take over", OpCode.MIGRATE, requests.takeOver(OLD_ZXID + transactions.size()));
        identities = Identities.NONE;
    }

    private void writes() throws MalformedRecordException {
        create("create", "/a", PERSISTENT);
        create("create existing", "/a", PERSISTENT);
        create("create without parent", "/missing/a", PERSISTENT);
        create("create with bad path", "/a//b", PERSISTENT);
        create("create long name", "/a/" + "n".repeat(520), PERSISTENT);
        apply("create2 sequential", OpCode.CREATE2, out -> node(out, "/a/s-", SEQUENTIAL));
        apply("create container", OpCode.CREATE_CONTAINER, out -> node(out, "/box", CONTAINER));
        apply("create second container", OpCode.CREATE_CONTAINER, out -> node(out, "/empty", CONTAINER));
        apply(
                "create ttl",
                OpCode.CREATE_TTL,
                out -> node(out, "/ttl", WITH_TTL).writeLong(60_000));
        apply(
                "set data",
                OpCode.SET_DATA,
                out -> out.writeString("/a").writeBuffer(utf8("new")).writeInt(0));
        apply(
                "set data, wrong version",
                OpCode.SET_DATA,
                out -> out.writeString("/a").writeBuffer(null).writeInt(0));
        apply(
                "delete with children",
                OpCode.DELETE,
                out -> out.writeString("/a").writeInt(-1));
        apply("delete", OpCode.DELETE, out -> out.writeString("/a/s-0000000001").writeInt(0));
        apply("delete container", OpCode.DELETE_CONTAINER, out -> out.writeString("/empty"));
        create("create to protect", "/closed", PERSISTENT);
        identities = new Identities(List.of(ALICE));
        List<Acl> creator = List.of(new Acl(Perms.ALL, new Id("auth", "")));
        apply(
                "set acl",
                OpCode.SET_ACL,
                out -> out.writeString("/closed").writeAcls(creator).writeInt(0));
        identities = Identities.NONE;
        create("create without permission", "/closed/a", PERSISTENT);
        apply(
                "set invalid acl",
                OpCode.SET_ACL,
                out -> out.writeString("/a").writeAcls(creator).writeInt(-1));
        apply("sync", OpCode.SYNC, out -> out.writeString("/a"));
        apply("truncated request", OpCode.SET_DATA, out -> out.writeString("/a"));
        apply("unknown opcode", 999, out -> {});
    }

    private void multis() throws MalformedRecordException {
        for (String name : List.of("multi", "multi that fails")) {
            apply(name, OpCode.MULTI, out -> {
                node(operation(out, OpCode.CREATE), "/m", PERSISTENT);
                operation(out, OpCode.SET_DATA)
                        .writeString("/a")
                        .writeBuffer(utf8("m"))
                        .writeInt(-1);
                operation(out, OpCode.CHECK).writeString("/a").writeInt(2);
                operation(out, OpCode.DELETE).writeString("/m").writeInt(-1);
                out.writeInt(-1).writeBoolean(true).writeInt(-1);
            });
        }
    }

    private void quotas() throws MalformedRecordException {
        create("create quota parent", "/q", PERSISTENT);
        create("create quota node", "/zookeeper/quota/q", PERSISTENT);
        apply(
                "create quota limits",
                OpCode.CREATE,
                out -> out.writeString("/zookeeper/quota/q/zookeeper_limits")
                        .writeBuffer(utf8("count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=2"))
                        .writeAcls(OPEN)
                        .writeInt(PERSISTENT));
        apply(
                "create quota stats",
                OpCode.CREATE,
                out -> out.writeString("/zookeeper/quota/q/zookeeper_stats")
                        .writeBuffer(utf8("count=0,bytes=0"))
                        .writeAcls(OPEN)
                        .writeInt(PERSISTENT));
        create("create within quota", "/q/1", EPHEMERAL);
        create("create above quota", "/q/2", PERSISTENT);
    }

    private void serverEntries() throws MalformedRecordException {
        apply("attach session", OpCode.ATTACH_SESSION, out -> owner(out, 12_000));
        apply(
                "reconfig",
                OpCode.RECONFIG,
                out -> out.writeString(null).writeString("3").writeString(null).writeLong(-1));
        identities = SUPER;
        apply(
                "change membership",
                OpCode.CHANGE_MEMBERSHIP,
                new MembershipChange(0, 0, utf8("server.1=a:1:2"), utf8("server.2=b:1:2")).encode());
        identities = Identities.NONE;
        session = 0;
        apply("marker", OpCode.MARKER, out -> {});
        apply(
                "sessions heard",
                OpCode.SESSIONS_HEARD,
                out -> out.writeInt(1).writeLong(FIRST_SESSION).writeInt(1));
        apply("disk room", OpCode.DISK_ROOM, out -> out.writeInt(2).writeBoolean(false));
        apply("compare digest", OpCode.COMPARE_DIGEST, out -> out.writeLong(1).writeLong(2));
        session = FIRST_SESSION;
        byte[] poison = BatchWriter.leaveOut(
                batchOf(
                        OpCode.CREATE,
                        node(new JuteWriter(), "/poison", PERSISTENT).toByteArray()),
                0);
        results.add("batch with a request that is left out", poison);
        machine.leaveOut(commandOf(poison), reply);
        record("left out");
    }

    /** The order in which a session's ephemerals are deleted is part of the digest, so their names are not sorted. */
    private void sessionEnds() throws MalformedRecordException {
        for (int opcode : List.of(OpCode.CLOSE_SESSION, OpCode.EXPIRE_SESSION)) {
            for (String path : List.of("/z", "/box/e", "/a/\u00e9", "/b")) {
                create("create ephemeral", path, EPHEMERAL);
            }
            create("create below ephemeral", "/z/a", PERSISTENT);
            apply(opcode == OpCode.CLOSE_SESSION ? "close session" : "expire session", opcode, out -> {});
            create("create after the session's end", "/late", PERSISTENT);
            session++;
            apply("create session", OpCode.CREATE_SESSION, out -> owner(out, 4000));
        }
        create("create ephemeral that stays", "/live", EPHEMERAL);
        apply("create container that stays", OpCode.CREATE_CONTAINER, out -> node(out, "/kept", CONTAINER));
        session = 0;
        long[] pzxid = new long[1];
        machine.reapCandidates(timeMillis, 0, 1, (path, guard) -> pzxid[0] = guard);
        apply("reap container", OpCode.REAP_NODE, out -> out.writeString("/box").writeLong(pzxid[0]));
    }

    private static Node oldNode(int children, long owner) {
        return new Node(1, 2, 3, 1000, 2000, 4, children, 5, children, owner, AclList.OPEN, utf8("old"));
    }

    private static byte[] transaction(int number, int type, Consumer<JuteWriter> fields) {
        JuteWriter out =
                new JuteWriter().writeLong(MIGRATED_SESSION).writeInt(1).writeLong(OLD_ZXID + number);
        fields.accept(out.writeLong(3000).writeInt(type));
        return out.toByteArray();
    }

    private static void owner(JuteWriter out, int timeoutMillis) {
        new SessionOwner(1, 0x1111).writeTo(out.writeInt(timeoutMillis));
    }

    private static JuteWriter operation(JuteWriter out, int opcode) {
        return out.writeInt(opcode).writeBoolean(false).writeInt(-1);
    }

    private static JuteWriter node(JuteWriter out, String path, int flags) {
        return out.writeString(path).writeBuffer(utf8("data")).writeAcls(OPEN).writeInt(flags);
    }

    private void create(String name, String path, int flags) throws MalformedRecordException {
        apply(name, OpCode.CREATE, out -> node(out, path, flags));
    }

    private void apply(String name, int opcode, Consumer<JuteWriter> fields) throws MalformedRecordException {
        JuteWriter out = new JuteWriter();
        fields.accept(out);
        apply(name, opcode, out.toByteArray());
    }

    private void apply(String name, int opcode, byte[] body) throws MalformedRecordException {
        byte[] entry = batchOf(opcode, body);
        // The other requests are in ZooKeeper's client protocol.
        if (opcode < 0) {
            results.add("batch of " + name, entry);
        }
        machine.apply(timeMillis, commandOf(entry), reply);
        record(name);
    }

    private byte[] batchOf(int opcode, byte[] body) {
        batch.begin(++timeMillis);
        batch.add(opcode, session, Math.max(machine.attach(session), 0), 7, identities.encoded(), body, 0, body.length);
        return batch.toByteArray();
    }

    private static Command commandOf(byte[] entry) throws MalformedRecordException {
        Command command = new Command();
        new BatchReader().wrap(entry, 0, entry.length).next(command);
        return command;
    }

    private void record(String name) {
        results.add(
                "%s: error %s, zxid %x, digest %016x".formatted(name, reply.err, reply.zxid, machine.digest()),
                reply.body.toByteArray());
    }
}
