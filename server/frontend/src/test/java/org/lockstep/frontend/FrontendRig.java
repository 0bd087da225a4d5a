package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Role;
import org.lockstep.frontend.config.AuthRules;
import org.lockstep.frontend.config.ClientLimits;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.config.SessionPasswords;
import org.lockstep.frontend.config.ThrottleConfig;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.apply.AppliedRequest;
import org.lockstep.replica.apply.Pending;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.replica.view.FreshReads;
import org.lockstep.replica.view.ScriptedReads;
import org.lockstep.state.BatchReader;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.Command;
import org.lockstep.state.Fetches;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.Reply;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.ClientDoor;
import org.lockstep.wire.door.DoorOptions;
import org.lockstep.wire.door.SpinBeforeSleep;

/**
 * Several front ends, each with its own state and its own door, over one order kept in memory. Everything runs on one event loop;
 * deadlines go by a clock that stands still unless it is told to go on.
 */
final class FrontendRig implements AutoCloseable {
    static final String COLD = "/cold";
    /** A znode whose path starts with this is in memory, but its descendants are not. */
    static final String COLD_BELOW = "/above-cold";
    private static final int TICK_MILLIS = 100;
    private static final long START_MILLIS = 1_000_000;
    /** How much may wait for the clients of one server together. */
    static final long UNREAD_BYTES_MAX = 24L << 20;
    /** How many bytes of reads they may have waiting together. */
    static final long WAITING_READ_BYTES_MAX = 6L << 20;

    final List<Server> servers = new ArrayList<>();
    /** What was thrown and nobody caught. */
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final EventLoopGroup group = ClientDoor.newEventLoop("front ends", new SpinBeforeSleep(0), (thread, e) -> failures.add(e));
    final EventLoop loop = group.next();
    private final List<Entry> log = new ArrayList<>();
    private long nowNanos = TimeUnit.MILLISECONDS.toNanos(START_MILLIS);
    private boolean stalled;
    private boolean scheduled;
    private long viewId;

    /** One ordered request, with the server that sent it and waits for it. */
    private record Entry(Server sender, int incarnation, byte[] batch, List<Pending> turns) {}

    FrontendRig(int count) throws Exception {
        this(count, false);
    }

    FrontendRig(int count, boolean readOnlyMode) throws Exception {
        this(count, readOnlyMode, ThrottleConfig.OFF);
    }

    FrontendRig(int count, boolean readOnlyMode, ThrottleConfig throttles) throws Exception {
        for (int id = 1; id <= count; id++) {
            servers.add(new Server(id, readOnlyMode, throttles));
        }
    }

    Server server(int id) {
        return servers.get(id - 1);
    }

    /** One of the servers: its place in the order, its state, its frontend. */
    final class Server implements RequestOrder, AppliedRequest {
        private Role role = Role.STARTING;
        final int id;
        /** The paths that have been fetched. */
        final Set<String> cached = new HashSet<>();
        final StateMachine state = new StateMachine(new EmptyBase(cached), StateOptions.DEFAULTS);
        /** For each fetch that has begun, what ends it. Paths that start with {@link #COLD} need one. */
        final List<Runnable> fetches = new ArrayList<>();
        final LostWrites lostWrites = LostWrites.decode(null);
        final MetricRegistry metrics = new MetricRegistry();
        final ScriptedReads fresh = new ScriptedReads(() -> nowNanos,
                then -> submit(reply -> then.run(), OpCode.MARKER, 0, 0, 0, Identities.NONE.encoded(), new byte[0], 0, 0));
        final Frontend frontend;
        final ClientDoor door;
        /** The opcodes of all that it has put into the order. */
        final List<Integer> submitted = new ArrayList<>();
        private final Deque<Entry> own = new ArrayDeque<>();
        private final Deque<Runnable> barriers = new ArrayDeque<>();
        private final List<Entry> held = new ArrayList<>();
        private final BatchWriter batch = new BatchWriter();
        private final BatchReader reader = new BatchReader();
        private final Command command = new Command();
        private final Reply reply = new Reply();
        private Runnable before = () -> {};
        private Runnable after = () -> {};
        private Runnable roomMade = () -> {};
        private Consumer<byte[]> sessionReports;
        private final Deque<Runnable> afterLongWrite = new ArrayDeque<>();
        private boolean inLongWrite;
        private boolean holding;
        private boolean lagging;
        private boolean full;
        private boolean shortOfMemory;
        private boolean overDiskBudget;
        volatile long removalShareBytes = 100 << 20;
        private int incarnation;
        private int cursor;

        private FrontendOptions options(boolean readOnlyMode, ThrottleConfig throttles, ClientLimits limits) {
            return new FrontendOptions(id, TICK_MILLIS, 2 * TICK_MILLIS, 300 * TICK_MILLIS, 0, 0, 60_000, true, "SHA1",
                    null, readOnlyMode, limits, AuthRules.NONE, 0, 1000, SessionPasswords.ZOOKEEPERS, throttles, 5 * TICK_MILLIS);
        }

        void setEventReplay(boolean isOn, boolean expiresOnGap) {
            ClientLimits limits = ClientLimits.DEFAULTS.withEventReplay(isOn, expiresOnGap);
            run(() -> frontend.setOptions(options(false, ThrottleConfig.OFF, limits)));
        }

        Server(int id, boolean readOnlyMode, ThrottleConfig throttles) throws Exception {
            this.id = id;
            FrontendOptions options = options(readOnlyMode, throttles, ClientLimits.DEFAULTS);
            frontend = on(() -> new Frontend(loop, this, options, lostWrites, metrics,
                    new FrontendClock(() -> nowNanos), UNREAD_BYTES_MAX, WAITING_READ_BYTES_MAX));
            door = ClientDoor.open(loop, new DoorOptions(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 50, 1 << 20,
                    false), frontend.reception());
        }

        MemberId self() {
            return new MemberId(id, new UUID(0, id), 1000L * id + incarnation);
        }

        RawClient client() throws Exception {
            return new RawClient(door.address().getPort());
        }

        /** A client with a new session. */
        RawClient connect() throws Exception {
            return client().hello(false).welcomed();
        }

        /** A connection that asks for the session of {@code other}. */
        RawClient resume(RawClient other) throws Exception {
            return client().as(other).hello(false);
        }

        /** How many requests of this client are unanswered. */
        int queued(RawClient client) {
            return on(() -> frontend.connectionOf(client.sessionId).stats().queuedCount);
        }

        void awaitQueued(RawClient client, int count) throws InterruptedException {
            await(() -> queued(client) == count);
        }

        void awaitPaused(RawClient client) throws InterruptedException {
            await(() -> on(() -> !frontend.connectionOf(client.sessionId).reading()));
        }

        int guardedCount() {
            return on(() -> frontend.sessions().count());
        }

        long expiredCount() {
            return on(() -> frontend.sessions().expiredCount());
        }

        boolean hasSession(long sessionId) {
            return on(() -> state.hasSession(sessionId));
        }

        /** From here on what this server submits does not get into the order, until {@link #release}. */
        void hold() {
            run(() -> holding = true);
        }

        void release() {
            run(() -> {
                holding = false;
                log.addAll(held);
                held.clear();
                schedule();
            });
            settle();
        }

        /** Whether this server has submitted something that is held. */
        void awaitHeld(int count) throws InterruptedException {
            await(() -> on(() -> held.size()) >= count);
        }

        /** From here on this server applies nothing, until told that it lags no more. */
        void lag(boolean value) {
            run(() -> {
                lagging = value;
                schedule();
            });
            settle();
        }

        void beginCutOff() {
            run(() -> role = Role.CUT_OFF);
        }

        void cutOff(boolean value) {
            run(() -> {
                role = value ? Role.CUT_OFF : Role.MEMBER;
                frontend.cutOff(value);
            });
        }

        /** It served from outside the view, and does so no more: what it had submitted is still ordered, and comes back. */
        void endServing() {
            run(() -> {
                role = new Role.CatchingUp(false);
                frontend.excluded();
            });
        }

        /** Its process is out of the view: what it had submitted is forgotten, and it will come back as another one. */
        void exclude() {
            run(() -> {
                own.clear();
                held.clear();
                holding = false;
                incarnation++;
                role = new Role.Excluded();
                frontend.excluded();
            });
        }

        private void viewBegan(Role next, List<MemberId> members) {
            role = role.equals(Role.CUT_OFF) ? role : next;
            frontend.viewBegan(new EnsembleView(viewId, self(), members));
        }

        @Override
        public Role role() {
            return role;
        }

        @Override
        public StateMachine state() {
            return state;
        }

        @Override
        public long expiryTimeMillis() {
            return TimeUnit.NANOSECONDS.toMillis(nowNanos);
        }

        @Override
        public void submit(Pending pending, int opcode, long sessionId, int attach, int cxid, byte[] ids, byte[] body, int offset,
                int length) {
            batch.begin(TimeUnit.NANOSECONDS.toMillis(nowNanos));
            batch.add(opcode, sessionId, attach, cxid, ids, body, offset, length);
            Entry entry = new Entry(this, incarnation, batch.toByteArray(), new ArrayList<>(List.of(pending)));
            own.add(entry);
            submitted.add(opcode);
            (holding ? held : log).add(entry);
            schedule();
        }

        @Override
        public void whenWhole(Runnable task) {
            if (inLongWrite) {
                afterLongWrite.add(task);
            } else {
                task.run();
            }
        }

        void awaitWorkBehindLongWrite() throws InterruptedException {
            await(() -> on(() -> !afterLongWrite.isEmpty()));
        }

        /** Holds up the work that must wait for the end of a slot. */
        void longWrite(boolean value) {
            run(() -> {
                inLongWrite = value;
                while (!inLongWrite && !afterLongWrite.isEmpty()) {
                    afterLongWrite.poll().run();
                }
            });
        }

        @Override
        public void keepTogether(int count, int bytes) {
        }

        @Override
        public AppliedRequest appliedRequest() {
            return this;
        }

        @Override
        public String text() {
            return "opcode " + command.opcode;
        }

        @Override
        public long orderedNanos() {
            return nowNanos;
        }

        @Override
        public long securedNanos() {
            return 0;
        }

        @Override
        public void afterOwnWrites(Pending read) {
            if (own.isEmpty()) {
                read.onPlace(null);
            } else {
                own.getLast().turns().add(read);
            }
        }

        private void deliver() {
            if (lagging || cursor == log.size()) {
                return;
            }
            before.run();
            while (cursor < log.size()) {
                apply(log.get(cursor++));
            }
            fresh.look();
            after.run();
        }

        private void apply(Entry entry) {
            try {
                reader.wrap(entry.batch(), 0, entry.batch().length).next(command);
                state.apply(reader.timeMillis(), command, reply);
            } catch (MalformedRecordException e) {
                throw new IllegalStateException(e);
            }
            if (entry.sender() == this && entry.incarnation() == incarnation) {
                assertEquals(entry, own.poll());
                entry.turns().get(0).onPlace(reply);
                entry.turns().subList(1, entry.turns().size()).forEach(read -> read.onPlace(null));
            }
        }

        /** Whether it takes in more requests. */
        void full(boolean value) {
            run(() -> {
                full = value;
                roomMade.run();
            });
        }

        @Override
        public FreshReads freshReads() {
            return fresh.reads;
        }

        @Override
        public void fetch(Runnable fetch, Runnable done) {
            fetches.add(() -> {
                fetch.run();
                done.run();
            });
        }

        @Override
        public boolean isFull() {
            return full;
        }

        void shortOfMemory(boolean value) {
            run(() -> {
                shortOfMemory = value;
                roomMade.run();
            });
        }

        @Override
        public long removalShareBytes() {
            return removalShareBytes;
        }

        @Override
        public boolean isShortOfMemory() {
            return shortOfMemory || overDiskBudget;
        }

        void overDiskBudget(boolean value) {
            run(() -> {
                overDiskBudget = value;
                roomMade.run();
            });
        }

        /** As in the moment between a delivery and the gate's turn. */
        void freeDiskBudgetSilently() {
            run(() -> overDiskBudget = false);
        }

        /** As {@link #freeDiskBudgetSilently}. */
        void freeMemorySilently() {
            run(() -> shortOfMemory = false);
        }

        @Override
        public boolean isOverDiskBudget() {
            return overDiskBudget;
        }

        @Override
        public boolean awaitFlush(Runnable released) {
            return false;
        }

        @Override
        public void awaitBarrier(Runnable released) {
            barriers.add(released);
        }

        /** Completes the oldest barrier. */
        void completeBarrier() {
            run(() -> {
                barriers.remove().run();
                after.run();
            });
        }

        int pendingBarriers() {
            return on(barriers::size);
        }

        @Override
        public void sendSessionReport(int serverId, byte[] report) {
            server(serverId).sessionReports.accept(report);
        }

        @Override
        public void setSessionReportListener(Consumer<byte[]> listener) {
            sessionReports = listener;
        }

        @Override
        public void setQuiet(BooleanSupplier isQuiet) {
            // nothing here depends on it
        }

        @Override
        public void setRoomMade(Runnable task) {
            roomMade = task;
        }

        @Override
        public void setAroundDelivery(Runnable newBefore, Runnable newAfter) {
            before = newBefore;
            after = newAfter;
        }
    }

    /** A view of these servers begins. What is in the order is applied first, as the end of the view before. */
    void beginView(Server... members) {
        beginView(List.of(), members);
    }

    void beginView(List<Server> observers, Server... members) {
        List<MemberId> ids = Arrays.stream(members).map(Server::self).toList();
        run(() -> {
            viewId++;
            deliver();
            servers.forEach(server -> server.state.beginView(viewId, 0)); // who is outside learns it too
            for (Server member : members) {
                member.fresh.setLeased(true);
                member.viewBegan(Role.MEMBER, ids);
            }
            observers.forEach(observer -> observer.fresh.setLeased(false));
            observers.forEach(observer -> observer.viewBegan(Role.OBSERVER, ids));
        });
        settle();
    }

    void beginView() {
        beginView(servers.toArray(new Server[0]));
    }

    /** The order stands still: requests get into it and are not applied anywhere. */
    void stall(boolean value) {
        run(() -> {
            stalled = value;
            schedule();
        });
        settle();
    }

    /** Waits until the order holds this many requests. */
    void awaitOrdered(int count) throws InterruptedException {
        await(() -> on(log::size) >= count);
    }

    int orderedCount() {
        return on(log::size);
    }

    /** Lets time pass in small steps, with the front ends awake. */
    void advance(int millis) {
        for (int passed = 0; passed < millis; passed += TICK_MILLIS) {
            leap(TICK_MILLIS);
        }
    }

    /** Lets time pass without a tick. */
    void skip(int millis) {
        run(() -> nowNanos += TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Lets time pass in one step, as for a process that was stopped meanwhile. */
    void leap(int millis) {
        run(() -> {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
            servers.forEach(server -> server.frontend.tick());
        });
        settle();
    }

    /**
     * Stops everything for that long, right behind a look, while {@code meanwhile} goes on outside. Looks that were missed
     * then come at once, before anything is read.
     */
    void freeze(int millis, Callable<?> meanwhile) {
        on(() -> {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS);
            servers.forEach(server -> server.frontend.tick());
            meanwhile.call();
            nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
            for (int missed = 0; missed < 3; missed++) {
                servers.forEach(server -> server.frontend.tick());
            }
            return null;
        });
        settle();
    }

    private void schedule() {
        if (!scheduled && !stalled) {
            scheduled = true;
            loop.execute(this::deliver);
        }
    }

    private void deliver() {
        scheduled = false;
        servers.forEach(Server::deliver);
    }

    private void settle() {
        while (on(() -> scheduled)) {
            Thread.onSpinWait();
        }
    }

    static void await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("waited in vain");
            }
            Thread.sleep(1);
        }
    }

    void run(Runnable task) {
        loop.submit(task).syncUninterruptibly();
    }

    <T> T on(Callable<T> task) {
        return loop.submit(task).syncUninterruptibly().getNow();
    }

    /** Calls {@code check} with every server's state; first makes sure that all are at the same place. */
    void everywhere(Consumer<StateMachine> check) {
        run(() -> {
            for (Server server : servers) {
                assertEquals(log.size(), server.cursor, "server " + server.id + " has not applied everything");
                assertEquals(servers.get(0).state.digest(), server.state.digest(), "server " + server.id + " differs");
                check.accept(server.state);
            }
        });
    }

    @Override
    public void close() {
        servers.forEach(server -> server.door.close());
        run(() -> servers.forEach(server -> server.frontend.close()));
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        assertEquals(List.of(), failures);
    }

    /** Nothing was ever checkpointed. */
    private record EmptyBase(Set<String> cached) implements StateBase, Fetches {
        @Override
        public Fetches fetches() {
            return this;
        }

        @Override
        public boolean mayBeNeeded() {
            return true;
        }

        @Override
        public Runnable ofZnode(String path) {
            return path.startsWith(COLD) && !cached.contains(path) ? () -> cached.add(path) : null;
        }

        @Override
        public Runnable ofSubtree(String path, int maxDescendants) {
            return path.startsWith(COLD_BELOW) ? () -> {} : null;
        }

        @Override
        public Node find(String path) {
            return null;
        }

        @Override
        public void forEachChild(String path, Consumer<String> visitor) {
            // no node has any
        }

        @Override
        public void forEach(Table table, EntryVisitor visitor) {
            // every table is empty
        }
    }
}
