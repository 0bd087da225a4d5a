package org.lockstep.migration;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.lockstep.state.migration.Transactions;
import org.lockstep.wire.IoErrors;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.Pace;
import org.lockstep.zkfiles.SnapshotFile;
import org.lockstep.zkfiles.ZooKeeperTree;
import org.lockstep.zkfiles.io.JuteInput;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.io.ScratchFile;
import org.lockstep.zkfiles.io.WatchedInput;

/**
 * An observer of a running ZooKeeper that nobody there has configured: gets the tree, and from then on every transaction that is
 * committed. A thread of its own takes what comes off the socket at once, as the leader would else keep it on its heap. The old
 * ensemble counts on nothing that an observer does, and keeps nothing of it when it goes.
 */
final class Learner implements Closeable {
    /** Stands in the queue where everything before a {@link #sync} has come. */
    static final byte[] BARRIER = {};
    /** Stands at the end of the queue: the leader has gone. */
    static final byte[] END = {};

    private static final int PROTOCOL_VERSION = 0x10000;
    private static final int CONNECT_MILLIS = 2_000;
    /** Longer than any election, and than the silence between two pings. */
    private static final int SILENCE_MILLIS = 20_000;
    /** No server of ZooKeeper has such a number: the leader would count this one as a voter. */
    private static final long SERVER_ID_BASE = 1L << 40;
    private static final String SNAPSHOT_END = "BenWasHere";
    private static final int HEAP_PARTS = 4;

    private final Socket socket = new Socket();
    private final JuteInput in;
    private final BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
    private final AtomicLong receivedBytes = new AtomicLong();
    private final ArrayDeque<byte[]> proposals = new ArrayDeque<>();
    private long epoch;
    private volatile long zxid;
    private volatile long heardNanos = System.nanoTime();
    private volatile String failure;
    private long zxidOfTree;
    private ZooKeeperTree tree;
    private Transactions fuzzy;

    private Learner(InetSocketAddress leader, Pace pace) throws IOException {
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(SILENCE_MILLIS);
            socket.connect(leader, CONNECT_MILLIS);
            InputStream stream = socket.getInputStream();
            in = new JuteInput(WatchedInput.counted(stream, pace::moved));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Joins the ensemble whose leader is at {@code leader}, and returns when the tree is whole.
     *
     * @param lastZxid the last transaction that is known here; 0 for none
     * @param bytesPerSecond how fast to take the tree; the leader keeps on its heap what is committed meanwhile
     * @throws IOException also when that server is no leader
     */
    static Learner join(InetSocketAddress leader, long lastZxid, long bytesPerSecond) throws IOException {
        Pace pace = new Pace(bytesPerSecond);
        Learner learner = new Learner(leader, pace);
        try {
            learner.greet(lastZxid);
            learner.synchronize();
            pace.end();
            Thread reader = new Thread(learner::receive, "learner");
            reader.setDaemon(true);
            reader.start();
            return learner;
        } catch (IOException | RuntimeException e) {
            learner.close();
            if (learner.tree != null) {
                learner.tree.close();
            }
            throw e;
        }
    }

    private synchronized void send(QuorumPacket packet) throws IOException {
        socket.getOutputStream().write(packet.encode());
    }

    private void greet(long lastZxid) throws IOException {
        long serverId = SERVER_ID_BASE + new Random().nextInt(Integer.MAX_VALUE);
        JuteWriter self = new JuteWriter().writeLong(serverId).writeInt(PROTOCOL_VERSION)
                .writeLong(0);
        send(new QuorumPacket(QuorumPacket.OBSERVER_INFO, 0, self.toByteArray()));
        QuorumPacket leader = QuorumPacket.read(in);
        if (leader.type() != QuorumPacket.LEADER_INFO) {
            throw new IOException("expected LEADERINFO from the leader, but received a packet of type " + leader.type());
        }
        epoch = leader.zxid() >>> Integer.SIZE;
        zxid = lastZxid;
        send(new QuorumPacket(QuorumPacket.ACK_EPOCH, lastZxid, new JuteWriter().writeInt(-1).toByteArray()));
    }

    /** Takes the snapshot, or only what is missing, and what was committed meanwhile. */
    private void synchronize() throws IOException {
        QuorumPacket start = QuorumPacket.read(in);
        if (start.type() == QuorumPacket.SNAP) {
            tree = new ZooKeeperTree(ScratchFile.defaultDirectory(), Progress.silent());
            fuzzy = new Transactions(tree);
            SnapshotFile.readBody(in, tree);
            if (!SNAPSHOT_END.equals(in.readString())) {
                throw new IOException("the leader's snapshot has no end marker");
            }
            zxid = start.zxid();
        } else if (start.type() != QuorumPacket.DIFF) {
            // An observer has only committed transactions, so nothing can be cut off: it is another ensemble, or one set back.
            throw new TruncatedException("the old ensemble does not know the last transaction that was copied");
        } else if (zxid == 0) {
            throw new IOException("the leader sent no snapshot"); // ZOOKEEPER-4352: all before its log would be missing
        }
        for (QuorumPacket next = QuorumPacket.read(in); next.type() != QuorumPacket.NEW_LEADER; next = QuorumPacket.read(in)) {
            take(next);
        }
        send(new QuorumPacket(QuorumPacket.ACK, epoch << Integer.SIZE, null));
        fuzzy = null;
        zxidOfTree = zxid;
    }

    /** The leader would have this one forget something. */
    static final class TruncatedException extends IOException {
        private static final long serialVersionUID = 1L;

        TruncatedException(String message) {
            super(message);
        }
    }

    private void receive() {
        try {
            while (receivedBytes.get() < Runtime.getRuntime().maxMemory() / HEAP_PARTS) {
                take(QuorumPacket.read(in));
            }
        } catch (IOException e) {
            // Its end, or this one's: whoever reads the queue finds a new leader. A packet whose length is damaged ends here too,
            // because the leader drops an observer that answers no ping for syncLimit ticks.
            failure = socket.isClosed() ? null : IoErrors.reason(e);
        } finally {
            close();
            received.add(END);
        }
    }

    private void take(QuorumPacket packet) throws IOException {
        heardNanos = System.nanoTime();
        switch (packet.type()) {
            case QuorumPacket.PING -> send(new QuorumPacket(QuorumPacket.PING, packet.zxid(), new byte[0]));
            case QuorumPacket.PROPOSAL -> proposals.add(requireWhole(packet.data()));
            case QuorumPacket.COMMIT, QuorumPacket.COMMIT_AND_ACTIVATE -> {
                byte[] proposed = proposals.poll();
                if (proposed == null || Transactions.zxidOf(proposed) != packet.zxid()) {
                    throw new IOException("transaction 0x" + Long.toHexString(packet.zxid()) + " was committed out of order");
                }
                committed(proposed);
            }
            case QuorumPacket.INFORM -> committed(requireWhole(packet.data()));
            case QuorumPacket.INFORM_AND_ACTIVATE -> {
                byte[] data = requireWhole(packet.data());
                committed(requireWhole(Arrays.copyOfRange(data, Long.BYTES, data.length)));
            }
            case QuorumPacket.UP_TO_DATE -> send(new QuorumPacket(QuorumPacket.ACK, epoch << Integer.SIZE, null));
            case QuorumPacket.SYNC -> received.add(BARRIER);
            default -> throw new IOException("unexpected packet of type " + packet.type());
        }
    }

    private static byte[] requireWhole(byte[] transaction) throws IOException {
        if (!Transactions.isWhole(transaction)) {
            throw new IOException("received a truncated transaction");
        }
        return transaction;
    }

    private void committed(byte[] transaction) throws IOException {
        long next = Transactions.zxidOf(transaction);
        if (next <= zxid) {
            return; // some come twice
        }
        zxid = next;
        if (fuzzy == null) {
            receivedBytes.addAndGet(transaction.length);
            received.add(transaction);
            return;
        }
        try {
            fuzzy.apply(transaction);
        } catch (MalformedRecordException e) {
            throw new IOException("transaction 0x" + Long.toHexString(next) + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** The tree as it was behind {@link #zxid}; null when only what was missing has come. The caller closes it. */
    ZooKeeperTree takeTree() {
        ZooKeeperTree taken = tree;
        tree = null;
        return taken;
    }

    /** The last transaction that is in the tree as it was taken. */
    long zxidOfTree() {
        return zxidOfTree;
    }

    /** When the leader was last heard of; it says something twice a tick. Any thread may ask. */
    long heardNanos() {
        return heardNanos;
    }

    /** The last transaction that has come. Likewise. */
    long lastZxid() {
        return zxid;
    }

    /** Why the connection has ended; null if it has not, or if this side has closed it. */
    String failure() {
        return failure;
    }

    long epoch() {
        return epoch;
    }

    /** The next transaction, {@link #BARRIER} or {@link #END}; null when none comes in time. */
    byte[] next(long timeoutMillis) throws InterruptedException {
        byte[] next = received.poll(timeoutMillis, TimeUnit.MILLISECONDS);
        if (next != null) {
            receivedBytes.addAndGet(-next.length);
        }
        return next;
    }

    /** Asks for a {@link #BARRIER} behind everything that the leader has proposed by now. */
    void sync() throws IOException {
        send(new QuorumPacket(QuorumPacket.REQUEST, -1,
                new JuteWriter().writeLong(0).writeInt(0).writeInt(OpCode.SYNC).writeString("/").toByteArray()));
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // it is of no use any more, either way
        }
    }
}
