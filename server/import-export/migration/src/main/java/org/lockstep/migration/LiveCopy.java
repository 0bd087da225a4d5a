package org.lockstep.migration;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.lockstep.state.migration.MigrationRequest;
import org.lockstep.state.migration.Transactions;
import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.state.tables.MigrationStatus.Phase;
import org.lockstep.wire.ErrorCode;
import org.lockstep.zkfiles.Importer;
import org.lockstep.zkfiles.Pace;
import org.lockstep.zkfiles.TreeNode;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.ZooKeeperTree;

/**
 * Copies a running ZooKeeper into the new ensemble and has that follow it, whichever servers of either come and go. What was
 * copied is in the new ensemble's own order, so another process can go on where this one ends; two at once do no harm.
 *
 * <p>One thread runs it; the other methods may be called by any.
 */
final class LiveCopy implements Runnable {
    private static final int BATCH_BYTES = 128 << 10;
    private static final int LOOK_MILLIS = 1_000;
    private static final int TELL_MILLIS = 10_000;
    private static final int CLEARED_AT_ONCE = 20_000;
    private static final int SESSIONS_AT_ONCE = 5_000;
    private static final int OTHER_COPY_MILLIS = 5_000;
    private static final int TRUNCATIONS_MAX = 5;
    /** Ten seconds at least. */
    private static final int REFUSALS_MAX = 100;

    private volatile OldEnsemble old;
    private final MigrationLink link;
    private final long bytesPerSecond;
    private final Consumer<String> out;
    private final MigrationRequest requests = new MigrationRequest();
    private volatile Learner learner;
    private volatile boolean stopped;
    private volatile boolean whole;
    private volatile CompletableFuture<MigrationStatus> barrier;
    /** Whether there was a migration: when there is none any more, it was called off. */
    private boolean begun;
    private long copyId;
    private volatile RuntimeException failure;
    private long toldNanos = System.nanoTime();
    private String trouble = "";
    private int truncations;
    private int refusals;

    /**
     * @param bytesPerSecond how fast to copy the tree, so that those who serve meanwhile have the machines
     * @param out is told now and then how far it is
     */
    LiveCopy(OldEnsemble old, MigrationLink link, long bytesPerSecond, Consumer<String> out) {
        this.bytesPerSecond = bytesPerSecond;
        this.old = old;
        this.link = link;
        this.out = out;
    }

    /** Goes on until the migration has come to its end, or {@link #stop} is called. */
    @Override
    public void run() {
        try {
            goOn();
        } catch (RuntimeException e) {
            failure = e;
            throw e;
        }
    }

    private void goOn() {
        MigrationStatus status = awaitOtherCopy(link.status());
        while (!stopped && !isOver(status) && !(begun && status.phase() == Phase.NONE)) {
            begun |= status.phase() != Phase.NONE;
            try (Learner joined = old.join(status.phase() == Phase.FOLLOWING ? status.zxid() : 0, bytesPerSecond)) {
                learner = joined;
                trouble = "";
                truncations = 0;
                ZooKeeperTree tree = joined.takeTree();
                if (tree != null) {
                    try (tree) {
                        load(tree, joined);
                    }
                }
                whole = true;
                follow(joined, tree == null ? status.zxid() : joined.zxidOfTree());
                if (joined.failure() != null) {
                    out.accept("Lost the connection to the old ensemble's leader: " + joined.failure());
                }
            } catch (Learner.TruncatedException e) {
                if (++truncations < TRUNCATIONS_MAX) {
                    MigrationLink.pause(); // a leader tells its observers first, and may for a moment know less than they do
                } else {
                    truncations = 0;
                    copyId = new Random().nextLong();
                    link.call(requests.begin(copyId, old.text())); // everything comes anew
                }
            } catch (IOException e) {
                tell(e.getMessage());
                MigrationLink.pause();
                askAgain(e);
            } catch (MigrationRefusedException e) {
                if (e.error() != ErrorCode.BAD_VERSION) {
                    throw e;
                }
            } catch (InterruptedException e) {
                stopped = true;
            } finally {
                learner = null;
            }
            status = awaitOtherCopy(link.status());
        }
    }

    /** Its servers may have been replaced meanwhile. One that serves all the while, and never lets anybody in, will not later. */
    private void askAgain(IOException whyNotJoined) {
        try {
            old = OldEnsemble.ask(link.dialer(), old.clients());
            refusals++;
        } catch (IOException | ZooKeeperDataException e) {
            refusals = 0;
        }
        if (!begun && refusals >= REFUSALS_MAX) {
            throw new ZooKeeperDataException("the old ensemble is serving, but does not accept an observer: " + whyNotJoined.getMessage()
                    + ". If it uses sslQuorum or quorum.auth.*, migrate in place; otherwise check that its quorum port is reachable");
        }
    }

    /** Another process may be copying: only when that has stopped for a while is it this one's turn. */
    private MigrationStatus awaitOtherCopy(MigrationStatus first) {
        MigrationStatus status = first;
        int still = 0;
        while (status.phase() == Phase.COPYING && status.copyId() != copyId && still < OTHER_COPY_MILLIS && !stopped) {
            MigrationLink.pause();
            MigrationStatus next = link.status();
            still = isAsFar(next, status) ? still + MigrationLink.PAUSE_MILLIS : 0;
            status = next;
        }
        return status;
    }

    /** Sessions of the new ensemble's own clients, which come and go, tell nothing. */
    private static boolean isAsFar(MigrationStatus next, MigrationStatus before) {
        return next.phase() == before.phase() && next.copyId() == before.copyId() && next.batches() == before.batches()
                && next.nodeCount() == before.nodeCount();
    }

    static boolean isOver(MigrationStatus status) {
        return status.phase() == Phase.TAKEN_OVER || status.phase() == Phase.CANCELLING;
    }

    private void tell(String what) {
        if (!what.equals(trouble)) {
            trouble = what;
            out.accept("Waiting for the old ensemble: " + what);
        }
    }

    // ---- the copy

    private void load(ZooKeeperTree tree, Learner from) {
        long begunNanos = System.nanoTime();
        tree.finish();
        List<Long> unusable = tree.unusableSessions();
        if (!unusable.isEmpty()) {
            throw new ZooKeeperDataException("the id of session " + ZooKeeperData.hex(unusable.get(0)) + " cannot be told from the TTL of a"
                    + " znode. Migrate in place; or give the ZooKeeper server whose id is 255 modulo 256 another id, and end its sessions");
        }
        Importer.completeSystemNodes(tree);
        Importer.countQuotas(tree);
        copyId = new Random().nextLong();
        begun = true;
        MigrationStatus status = link.call(requests.begin(copyId, old.text()));
        while (status.nodeCount() > ZooKeeperTree.SYSTEM_NODES) {
            status = link.call(requests.clear(copyId, CLEARED_AT_ONCE));
        }
        link.call(requests.clear(copyId, CLEARED_AT_ONCE)); // the sessions
        new Loading(tree).run();
        status = link.call(requests.loaded(copyId, from.zxidOfTree(), from.epoch(), tree.nodes.count()));
        out.accept(String.format("Copied %d znodes and %d sessions in %.1f s, up to zxid %s", tree.nodes.count(),
                tree.sessions.size(),
                (System.nanoTime() - begunNanos) / 1e9, ZooKeeperData.hex(status.zxid())));
    }

    /** Sends a tree in batches, parents before their children. */
    private final class Loading {
        private final ZooKeeperTree tree;
        private final Pace pace = new Pace(bytesPerSecond);
        private int batch;
        private boolean started;

        Loading(ZooKeeperTree tree) {
            this.tree = tree;
        }

        void run() {
            Map<Long, Integer> sessions = new TreeMap<>();
            tree.sessions.forEach((id, timeoutMillis) -> {
                sessions.put(id, timeoutMillis);
                if (sessions.size() == SESSIONS_AT_ONCE) {
                    requests.startLoad(copyId, batch, sessions);
                    send();
                    sessions.clear();
                }
            });
            requests.startLoad(copyId, batch, sessions);
            started = true;
            tree.nodes.walk(ZooKeeperTree.ROOT, this::add);
            if (started) {
                send();
            }
        }

        private boolean add(String path, TreeNode node) {
            if (!started) {
                requests.startLoad(copyId, batch, Map.of());
                started = true;
            }
            if (requests.add(path, tree.nodes.load(node)) > BATCH_BYTES) {
                send();
            }
            return true;
        }

        private void send() {
            byte[] load = requests.load();
            link.send(load);
            pace.moved(load.length);
            batch++;
            started = false;
        }
    }

    // ---- and what comes after it

    private void follow(Learner from, long sentZxid) throws InterruptedException {
        List<byte[]> batch = new ArrayList<>();
        int bytes = 0;
        Freshness freshness = new Freshness(from, sentZxid);
        while (!stopped) {
            byte[] next = from.next(batch.isEmpty() ? LOOK_MILLIS : 0);
            boolean isTransaction = next != null && next != Learner.BARRIER && next != Learner.END;
            if (isTransaction) {
                batch.add(next);
                bytes += next.length;
            }
            if (!batch.isEmpty() && (!isTransaction || bytes > BATCH_BYTES)) {
                link.send(requests.apply(from.epoch(), batch));
                freshness.sent(Transactions.zxidOf(batch.get(batch.size() - 1)));
                batch.clear();
                bytes = 0;
            }
            if (isTransaction) {
                continue;
            }
            MigrationStatus status = next == null ? link.call(freshness.status(requests)) : link.flush();
            if (next == Learner.END || status != null && status.phase() != Phase.FOLLOWING) {
                return;
            }
            if (next == Learner.BARRIER && barrier != null) {
                barrier.complete(link.status());
            }
            tellProgress(status);
        }
    }

    /** Knows how old the copy is: since when everything was sent that had come from the leader by then. */
    private static final class Freshness {
        private final Learner from;
        private long sentZxid;
        private long markZxid;
        private long markNanos;
        private Long currentNanos;

        Freshness(Learner from, long sentZxid) {
            this.from = from;
            this.sentZxid = sentZxid;
            mark();
        }

        private void mark() {
            markNanos = from.heardNanos(); // before the other, which may be later
            markZxid = from.lastZxid();
        }

        void sent(long zxid) {
            sentZxid = zxid;
        }

        /** To be sent behind everything else. */
        byte[] status(MigrationRequest requests) {
            if (sentZxid >= markZxid) {
                currentNanos = markNanos;
                mark();
            }
            return currentNanos == null ? requests.status() : requests.status((System.nanoTime() - currentNanos) / 1_000_000);
        }
    }

    private void tellProgress(MigrationStatus status) {
        if (status != null && System.nanoTime() - toldNanos > TELL_MILLIS * 1_000_000L) {
            toldNanos = System.nanoTime();
            out.accept("Following: " + MigrationText.of(status));
        }
    }

    // ---- for who takes over

    /**
     * Waits until the old leader has said that everything it had proposed was sent, and the new ensemble has all of it.
     *
     * @return where the new ensemble stood then
     */
    MigrationStatus sync(long timeoutMillis) throws InterruptedException {
        long untilNanos = System.nanoTime() + timeoutMillis * 1_000_000;
        while (System.nanoTime() < untilNanos) {
            CompletableFuture<MigrationStatus> asked = new CompletableFuture<>();
            barrier = asked;
            Learner current = learner;
            try {
                if (current != null && whole) {
                    current.sync();
                    return asked.get(LOOK_MILLIS * 2L, java.util.concurrent.TimeUnit.MILLISECONDS);
                }
            } catch (IOException | java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
                tell("no response to a sync yet");
            }
            MigrationLink.pause();
        }
        return null;
    }

    /** Whether there is no leader to hear of any more, and everything that the last one sent is in the new ensemble. */
    boolean isLeaderless() {
        if (failure != null) {
            throw new ZooKeeperDataException("copying failed: " + failure.getMessage(), failure);
        }
        return learner == null;
    }

    void stop() {
        stopped = true;
        Learner current = learner;
        if (current != null) {
            current.close();
        }
    }
}
