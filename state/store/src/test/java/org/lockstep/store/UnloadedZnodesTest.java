package org.lockstep.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.lockstep.files.DiskSpace;
import org.lockstep.state.BatchReader;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Command;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.Reply;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.state.watches.Watcher;
import org.lockstep.store.table.Table;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/**
 * A state machine that leaves data and ACLs in the tables must behave like one that keeps everything on the heap, while
 * checkpoints and merges change the files under it. {@code -Dunloaded.seeds=N} runs more seeds.
 */
@Tag("slow")
class UnloadedZnodesTest {
    private static final int REQUESTS = 1200;
    private static final long SESSION = 1;

    private static final long[] CACHE_BYTES = {0, 30_000, 600_000};
    private static final long[] FREE_BYTES = {0, 100 << 20, Long.MAX_VALUE, Long.MAX_VALUE};
    private static final int[] DATA_BYTES = {0, 256, 257, 900, 900, 5000, Node.LARGE_DATA_BYTES};
    private static final int[] WRITES = {OpCode.CREATE, OpCode.CREATE, OpCode.DELETE, OpCode.SET_DATA};
    private static final Id ALICE = new Id("digest", "alice:hash");
    private static final Identities IDENTITIES = new Identities(List.of(ALICE));

    @TempDir
    Path scratch;

    private Random random;
    private TinyStore tiny;
    private StateStore state;
    private long merges;
    private Server expected;
    private Server actual;
    private Checkpoint frozen;
    private CompletableFuture<Void> writing;
    private int applied;

    /** Never gets a checkpoint, so nothing can be unloaded. */
    private static final class EmptyBase implements StateBase {
        @Override
        public Node find(String path) {
            return null;
        }

        @Override
        public void forEachChild(String path, Consumer<String> visitor) {}

        @Override
        public void forEach(Table table, EntryVisitor visitor) {}
    }

    /** A state machine, with a client that watches every znode. */
    private static final class Server implements Watcher {
        final StateMachine machine;
        private final List<String> events = new ArrayList<>();

        Server(StateBase base, long cacheBytes) throws MalformedRecordException {
            machine = new StateMachine(base, new StateOptions(false, false, false, cacheBytes));
            read(OpCode.ADD_WATCH, new JuteWriter().writeString("/").writeInt(1));
        }

        byte[] read(int opcode, JuteWriter body) throws MalformedRecordException {
            JuteWriter out = new JuteWriter();
            int error = machine.read(opcode, SESSION, IDENTITIES, new JuteReader(body.toByteArray()), this, out);
            return out.writeInt(error).toByteArray();
        }

        /** Returns the reply, the events and the digests. */
        byte[] apply(byte[] batch, Runnable betweenTurns) throws MalformedRecordException {
            Command command = new Command();
            new BatchReader().wrap(batch, 0, batch.length).next(command);
            Reply reply = new Reply();
            events.clear();
            boolean done = machine.apply(1, command, reply, steps -> true);
            while (!done) {
                betweenTurns.run();
                done = machine.goOn(command, reply, steps -> true);
            }
            return reply.body
                    .writeInt(reply.err)
                    .writeString(events.toString())
                    .writeLong(machine.digest())
                    .writeLong(machine.contentDigest())
                    .toByteArray();
        }

        @Override
        public void onEvent(int type, String path, long zxid) {
            events.add(type + " " + path);
        }

        @Override
        public long sessionId() {
            return SESSION;
        }

        @Override
        public Identities identities() {
            return IDENTITIES;
        }
    }

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("unloaded.seeds", CACHE_BYTES.length));
    }

    @AfterEach
    void close() {
        if (writing != null) {
            writing.exceptionally(failure -> null).join();
        }
        tiny.close();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void repliesEventsDigestsAndCheckpointsAreTheSame(long seed) throws IOException, MalformedRecordException {
        random = new Random(seed);
        long cacheBytes = CACHE_BYTES[(int) (seed % CACHE_BYTES.length)];
        tiny = new TinyStore(scratch);
        expected = new Server(new EmptyBase(), 0);
        open(cacheBytes);
        createSession();
        for (int i = 1; i <= REQUESTS; i++) {
            write();
            if (random.nextInt(3) == 0) {
                compare(path());
            }
            if (frozen == null && random.nextInt(4) == 0) {
                freeze();
            }
            maybeAdvanceCheckpoint();
            if (i % (REQUESTS / 2) == 0) {
                restart(cacheBytes);
            }
        }
        assertTrue(merges > 0, "no table was merged");
    }

    private void open(long cacheBytes) throws MalformedRecordException {
        state = tiny.store;
        actual = new Server(state, cacheBytes);
    }

    private void restart(long cacheBytes) throws IOException, MalformedRecordException {
        finishCheckpoint();
        freeze();
        finishCheckpoint();
        state.check();
        merges += state.sweeps();
        tiny.reopen();
        open(cacheBytes);
        for (String parent : List.of("/a", "/b", "/c", "/d")) {
            compare(parent);
            for (String name : List.of("/a", "/b", "/c", "/d")) {
                compare(parent + name);
            }
        }
    }

    private void freeze() {
        frozen = actual.machine.freeze(new JuteWriter().writeInt(applied).toByteArray());
    }

    private void maybeAdvanceCheckpoint() {
        if (frozen != null && random.nextInt(3) == 0) {
            advanceCheckpoint();
        }
    }

    private void finishCheckpoint() {
        while (frozen != null) {
            advanceCheckpoint();
        }
    }

    /** The first step writes, either at once or while requests go on. The second tells the state machine. */
    private void advanceCheckpoint() {
        if (writing != null) {
            writing.join();
            actual.machine.checkpointDone(frozen);
            writing = null;
            frozen = null;
            return;
        }
        long freeBytes = FREE_BYTES[random.nextInt(FREE_BYTES.length)];
        state.setDiskSpace(new DiskSpace(freeBytes, freeBytes));
        Checkpoint checkpoint = frozen;
        Consumer<Checkpoint> writer = random.nextBoolean() ? state::write : state::writeWithoutMerging;
        writing = CompletableFuture.runAsync(() -> writer.accept(checkpoint));
        if (random.nextBoolean()) {
            writing.join();
        }
    }

    private void compare(String path) throws MalformedRecordException {
        JuteWriter body = new JuteWriter().writeString(path);
        assertArrayEquals(expected.read(OpCode.GET_ACL, body), actual.read(OpCode.GET_ACL, body), path);
        body.writeBoolean(false);
        assertArrayEquals(expected.read(OpCode.GET_DATA, body), actual.read(OpCode.GET_DATA, body), path);
    }

    private void write() throws MalformedRecordException {
        int choice = random.nextInt(100);
        if (choice < 2) {
            apply(OpCode.CLOSE_SESSION, new JuteWriter());
            createSession();
        } else if (choice < 15) {
            apply(
                    OpCode.SET_ACL,
                    new JuteWriter().writeString(path()).writeAcls(acl()).writeInt(-1));
        } else if (choice < 50) {
            apply(OpCode.MULTI, multi());
        } else {
            int opcode = WRITES[random.nextInt(WRITES.length)];
            apply(opcode, request(opcode, path(), new JuteWriter()));
        }
    }

    /** Often deletes a znode and creates it again. Most of the longer ones are rolled back. */
    private JuteWriter multi() {
        JuteWriter out = new JuteWriter();
        for (int parts = 1 + random.nextInt(3); parts > 0; parts--) {
            String path = path();
            int opcode = WRITES[random.nextInt(WRITES.length)];
            request(opcode, path, header(opcode, out));
            if (opcode == OpCode.DELETE && random.nextBoolean()) {
                request(OpCode.CREATE, path, header(OpCode.CREATE, out));
            }
        }
        return header(-1, out);
    }

    private static JuteWriter header(int opcode, JuteWriter out) {
        return out.writeInt(opcode).writeBoolean(opcode == -1).writeInt(-1);
    }

    private JuteWriter request(int opcode, String path, JuteWriter out) {
        out.writeString(path);
        if (opcode == OpCode.CREATE) {
            boolean ephemeral = path.lastIndexOf('/') > 0 && random.nextBoolean();
            return out.writeBuffer(data()).writeAcls(acl()).writeInt(ephemeral ? 1 : 0);
        }
        return (opcode == OpCode.SET_DATA ? out.writeBuffer(data()) : out).writeInt(-1);
    }

    private String path() {
        String parent = "/" + (char) ('a' + random.nextInt(4));
        return random.nextInt(4) == 0 ? parent : parent + "/" + (char) ('a' + random.nextInt(4));
    }

    private byte[] data() {
        byte[] data = new byte[DATA_BYTES[random.nextInt(DATA_BYTES.length)]];
        random.nextBytes(data);
        return random.nextInt(10) == 0 ? null : data;
    }

    /** The long lists can be unloaded, and some of them hide the znode and its events. */
    private List<Acl> acl() {
        if (random.nextInt(3) == 0) {
            return List.of(new Acl(Perms.ALL, new Id("world", "anyone")));
        }
        return List.of(
                new Acl(random.nextInt(4) == 0 ? Perms.ALL & ~Perms.READ : Perms.ALL, ALICE),
                new Acl(Perms.READ, new Id("digest", "x".repeat(700) + ":" + random.nextInt())));
    }

    private void createSession() throws MalformedRecordException {
        apply(OpCode.CREATE_SESSION, SessionOwner.NOBODY.writeTo(new JuteWriter().writeInt(1000)));
        assertEquals(0, actual.machine.attach(SESSION));
    }

    private void apply(int opcode, JuteWriter body) throws MalformedRecordException {
        BatchWriter writer = new BatchWriter();
        writer.begin(1);
        writer.add(opcode, SESSION, 0, 1, IDENTITIES.encoded(), body.array(), 0, body.length());
        byte[] batch = writer.toByteArray();
        assertArrayEquals(
                expected.apply(batch, () -> {}),
                actual.apply(batch, this::maybeAdvanceCheckpoint),
                "request " + ++applied);
    }
}
