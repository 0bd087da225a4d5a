package org.lockstep.bench.events;

import java.io.IOException;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.NullMarked;

/** An unmodified Java client with one persistent recursive watch. It records the creations that it is told of. */
@NullMarked
final class Listener {
    private final ZooKeeper client;
    private final boolean reads;
    private final BitSet seen = new BitSet();
    private int repeatsAfterCuts;
    private int repeatsAfterStops;
    private boolean isBeingCut;
    /** Whether the previous connection ended in a cut, and not in a planned stop. */
    private boolean followsCut;

    private int connections;

    /** @param reads whether it reads each new znode, as a cache does. Only replies advance a client's zxid */
    Listener(String connectString, boolean reads) throws IOException {
        this.reads = reads;
        client = new ZooKeeper(connectString, MissedEvents.SESSION_TIMEOUT_MILLIS, this::onState);
    }

    void watch() throws KeeperException, InterruptedException {
        client.addWatch(MissedEvents.ROOT, this::onEvent, AddWatchMode.PERSISTENT_RECURSIVE);
    }

    /** Breaks the connection. The client then moves to the next server of its shuffled list. */
    void cut() throws IOException {
        if (client.getState().isConnected()) {
            synchronized (this) {
                isBeingCut = true;
            }
            client.getTestable().closeSocket();
            // An idle client would not notice before its next ping.
            client.exists(MissedEvents.ROOT, false, (result, path, context, stat) -> {}, null);
        }
    }

    /** Returns when the client is connected, and has handled every event that its server will send for past writes. */
    void awaitEvents() throws KeeperException {
        Code code;
        do {
            // Unlike a blocking call, a callback runs on the thread that delivers events, after the earlier ones.
            CompletableFuture<Code> reply = new CompletableFuture<>();
            client.sync(MissedEvents.ROOT, (result, path, context) -> reply.complete(Code.get(result)), null);
            code = reply.completeOnTimeout(
                            Code.OPERATIONTIMEOUT, MissedEvents.SESSION_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        } while (code == Code.CONNECTIONLOSS);
        if (code != Code.OK) {
            throw KeeperException.create(code);
        }
    }

    boolean reads() {
        return reads;
    }

    synchronized int distinctEvents() {
        return seen.cardinality();
    }

    synchronized int repeatsAfterCuts() {
        return repeatsAfterCuts;
    }

    synchronized int repeatsAfterStops() {
        return repeatsAfterStops;
    }

    synchronized int reconnections() {
        return connections - 1;
    }

    void close() throws InterruptedException {
        client.close();
    }

    private synchronized void onState(WatchedEvent event) {
        if (event.getType() == EventType.None && event.getState() == KeeperState.SyncConnected) {
            connections++;
            followsCut = isBeingCut;
            isBeingCut = false;
        }
    }

    private synchronized void onEvent(WatchedEvent event) {
        if (event.getType() != EventType.NodeCreated) {
            return;
        }
        int number = Integer.parseInt(event.getPath().substring(MissedEvents.ROOT.length() + 1));
        if (seen.get(number)) {
            if (followsCut) {
                repeatsAfterCuts++;
            } else {
                repeatsAfterStops++;
            }
            return;
        }
        seen.set(number);
        if (reads) {
            client.exists(event.getPath(), false, (result, path, context, stat) -> {}, null);
        }
    }
}
