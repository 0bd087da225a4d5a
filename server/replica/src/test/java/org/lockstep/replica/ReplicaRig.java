package org.lockstep.replica;

import com.codahale.metrics.MetricRegistry;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.replica.view.ViewListener;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.IncomingState;
import org.lockstep.state.Node;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateBase;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.membership.Membership;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** One replica on an event loop of its own, over a disk and a network in memory; it can be ended and begun again. */
final class ReplicaRig implements ViewListener {
    static final long PATIENCE_SECONDS = 180;
    static final long CHECKPOINT_MILLIS = 1_000_000;

    final List<String> heard = new CopyOnWriteArrayList<>();
    final List<String> failures = new CopyOnWriteArrayList<>();
    private final int serverId;
    private final List<Integer> voterIds;
    private final FsyncPolicy policy;
    private final MemoryNetwork network;
    final MemoryDisk disk = new MemoryDisk();
    /** Checkpoints that were to be stored; none is. */
    final AtomicInteger checkpointCount = new AtomicInteger();
    long checkpointBytes = Long.MAX_VALUE;
    /** Whether somebody reads an earlier checkpoint. */
    volatile boolean pinned;
    /** What each checkpoint leaves for the compaction, which halves it with every step that it gets a permit for. */
    volatile long backlogPerCheckpoint;
    final Semaphore compactionSteps = new Semaphore(0);
    private volatile long backlog;
    private final CheckpointStore store = new CheckpointStore() {
        @Override
        public void write(Checkpoint checkpoint) {
            backlog += backlogPerCheckpoint;
            checkpointCount.incrementAndGet();
        }

        @Override
        public long compactionBacklog() {
            return backlog;
        }

        @Override
        public void compact() {
            compactionSteps.acquireUninterruptibly();
            backlog /= 2;
        }

        @Override
        public boolean isPinned() {
            return pinned;
        }
    };
    /** What the process before has left of the requests it died over. */
    DeadlyRequests deadly = DeadlyRequests.inMemory();
    private final UUID diskId;
    private final long zxidsPerView;
    private long incarnations;
    private final MetricRegistry metrics = new MetricRegistry();
    private Transport connections;
    ThreadLoop loop;
    Replica replica;
    /** Those of the current incarnation. */
    EnsembleMember core;
    TransportListener listener;
    StateMachine state;

    ReplicaRig(int serverId, List<Integer> voterIds, FsyncPolicy policy, MemoryNetwork network, long zxidsPerView) {
        this.serverId = serverId;
        this.voterIds = voterIds;
        this.policy = policy;
        this.network = network;
        this.zxidsPerView = zxidsPerView;
        this.diskId = new UUID(7, serverId);
    }

    void start() {
        loop = new ThreadLoop("replica-" + serverId, (what, e) -> replica.fail(what, e));
        state = new StateMachine(new NothingStored(), new StateOptions(false, true, true, false, true, 1 << 20));
        MemberLog log = disk.open();
        ReplicaOptions options = new ReplicaOptions(policy, 1 << 20, CHECKPOINT_MILLIS, checkpointBytes, 1 << 30, 10_000, zxidsPerView,
                2 << 20, 1000, false, 1 << 30);
        replica = new Replica(loop, state, log, store, Position.START,
                new ReplicaResources() {
            @Override
            public MemberLog openLog() {
                return disk.open();
            }

            @Override
            public EnsembleMember begin(Recovered found) {
                MemberId self = new MemberId(serverId, diskId, ++incarnations);
                return new EnsembleMember(self, options(), found);
            }

            @Override
            public Roster adopt(Membership membership) {
                throw new IllegalStateException("nobody has asked for other servers");
            }

            @Override
            public DeadlyRequests deadlyRequests() {
                return deadly;
            }

            @Override
            public OutgoingState exportState(int chunkBytes, long growthBytesMax) {
                return null;
            }

            @Override
            public void discardImport() {}

            @Override
            public void discardStateOnClose() {
                throw new UnsupportedOperationException();
            }

            @Override
            public IncomingState importState(byte[] header, int featureLevel) {
                throw new IllegalStateException("no state can come: the memory disk lets nothing go");
            }

            @Override
            public void startOver() {
                throw new IllegalStateException("no state can come: the memory disk lets nothing go");
            }

            @Override
            public boolean isObserver() {
                return false;
            }

            @Override
            public Transport connect(EnsembleMember member, TransportListener incarnation) {
                core = member;
                listener = incarnation;
                connections = network.connect(core.self(), loop, listener);
                return connections;
            }
        }, LostWrites.decode(null), options, metrics,
                (what, cause) -> {
                    failures.add(what + ": " + cause);
                    if (cause != null) {
                        cause.printStackTrace();
                    }
                });
        replica.setViewListener(this);
        replica.start(log.recovered());
    }

    private EnsembleOptions options() {
        return EnsembleOptions.of(voterIds, policy, new UUID(9, 9));
    }

    long failureTimeoutMillis() {
        return TimeUnit.NANOSECONDS.toMillis(options().failureTimeoutNanos());
    }

    <T> T onLoop(Callable<T> task) {
        return loop.call(task);
    }

    /** Stops it as a process that ends; the disk stays. */
    void stop() throws InterruptedException {
        replica.shutdown().stop();
        connections.close();
        loop.end();
    }

    long viewId() {
        return onLoop(() -> replica.status().view() == null ? 0L : replica.status().view().viewId());
    }

    void awaitView(long viewId, int members) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!onLoop(() -> replica.status().view() != null && replica.status().view().viewId() >= viewId
                && replica.status().view().members().size() == members)) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("server " + serverId + " is in view " + onLoop(() -> replica.status().view()) + ", not in view "
                        + viewId + " of " + members + "; failures " + failures);
            }
            Thread.sleep(10);
        }
    }

    void awaitZxid(long zxid) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (lastZxid() < zxid) {
            if (!failures.isEmpty() || System.nanoTime() > deadline) {
                throw new AssertionError("server " + serverId + " stands at 0x" + Long.toHexString(lastZxid()) + ", not at 0x"
                        + Long.toHexString(zxid) + "; failures " + failures);
            }
            Thread.sleep(10);
        }
    }

    /** Has a node made; the answer's zxid and error come when it is applied here. */
    CompletableFuture<long[]> create(String path) {
        JuteWriter body = new JuteWriter().writeString(path).writeBuffer(new byte[] {1}).writeInt(1).writeInt(Perms.ALL)
                .writeString("world").writeString("anyone").writeInt(0);
        return submit(OpCode.CREATE, sessionId(), body);
    }

    CompletableFuture<long[]> set(String path, byte[] data) {
        return submit(OpCode.SET_DATA, sessionId(), new JuteWriter().writeString(path).writeBuffer(data).writeInt(-1));
    }

    CompletableFuture<long[]> openSession() {
        return submit(OpCode.CREATE_SESSION, sessionId(), 
                new SessionOwner(serverId, 1).writeTo(new JuteWriter().writeInt(30_000)));
    }

    private long sessionId() {
        return ((long) serverId << 56) + 1;
    }

    private CompletableFuture<long[]> submit(int opcode, long sessionId, JuteWriter body) {
        CompletableFuture<long[]> answer = new CompletableFuture<>();
        loop.execute(() -> replica.requests().submit(reply -> answer.complete(new long[] {reply.zxid, reply.err}), opcode, sessionId,
                opcode == OpCode.CREATE_SESSION ? 0 : state.attach(sessionId), 0, Identities.NONE.encoded(), body.array(), 0,
                body.length()));
        return answer;
    }

    /** Waits until the other members' digests have matched this server's. */
    void awaitComparison() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (replica.digests().matchedCount() == 0) {
            if (!failures.isEmpty() || System.nanoTime() > deadline) {
                throw new AssertionError("the states were never compared; failures " + failures);
            }
            Thread.sleep(10);
        }
    }

    long digest() {
        return onLoop(() -> state.digest());
    }

    long lastZxid() {
        return onLoop(() -> state.lastZxid());
    }

    @Override
    public void viewBegan(EnsembleView view) {
        heard.add("view " + view.viewId());
    }

    @Override
    public void cutOff(boolean value) {
        heard.add("cut off " + value);
    }

    @Override
    public void excluded() {
        heard.add("excluded");
    }

    /** A state that was never written. */
    private static final class NothingStored implements StateBase {
        @Override
        public Node find(String path) {
            return null;
        }

        @Override
        public void forEachChild(String path, Consumer<String> visitor) {}

        @Override
        public void forEach(Table table, EntryVisitor visitor) {}
    }
}
