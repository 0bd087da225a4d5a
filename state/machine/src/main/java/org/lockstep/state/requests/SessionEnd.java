package org.lockstep.state.requests;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.lockstep.state.Node;
import org.lockstep.state.Turn;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.sessions.SessionListener;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.tree.Tree;
import org.lockstep.wire.Paths;

/**
 * Deletes ephemerals of a session that ends, in turns: there may be a hundred thousand. They go in the order of their
 * creation, the one order that every member has whatever its history; it is found by sorting short runs and merging them.
 */
final class SessionEnd {
    private static final int RUN_LENGTH = 256;

    private record Ephemeral(long czxid, String path) implements Comparable<Ephemeral> {
        @Override
        public int compareTo(Ephemeral other) {
            int byZxid = Long.compare(czxid, other.czxid);
            return byZxid != 0 ? byZxid : path.compareTo(other.path); // those of one multi
        }
    }

    private final Tree tree;
    private final NodeStore store;
    private final long sessionId;
    private final long zxid;
    private final SessionListener listener;
    private final Iterator<String> unsorted;
    private final PriorityQueue<ArrayDeque<Ephemeral>> runs = new PriorityQueue<>(Comparator.comparing(ArrayDeque::peek));
    /** The run that has the next one; it is not among {@link #runs}. */
    private ArrayDeque<Ephemeral> first = new ArrayDeque<>(0);
    /** The parent among whose children the last turn has ended, as it would be had the turn gone on; else null. */
    private Node interruptedParent;
    private int deletedSiblings;

    SessionEnd(Tree tree, long sessionId, Set<String> paths, long zxid, SessionListener listener) {
        this.tree = tree;
        this.store = tree.store;
        this.sessionId = sessionId;
        this.zxid = zxid;
        this.listener = listener;
        unsorted = paths.iterator();
    }

    /** True when they are gone. */
    boolean goOn(Turn turn) {
        while (unsorted.hasNext()) {
            if (turn.isOver(sortRun())) {
                return false;
            }
        }
        for (Entry next = peek(); next != null; next = peek()) {
            if (!deleteWithSiblings(next, turn)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the steps that it has taken. */
    private int sortRun() {
        List<Ephemeral> run = new ArrayList<>();
        int steps = 0;
        while (steps < RUN_LENGTH && unsorted.hasNext()) {
            Entry entry = store.require(unsorted.next());
            run.add(new Ephemeral(entry.node().czxid, entry.path));
            steps += stepsOf(entry);
        }
        run.sort(null);
        runs.add(new ArrayDeque<>(run));
        return steps;
    }

    private static int stepsOf(Entry entry) {
        return 1 + (entry.path.length() + entry.node().dataLength()) / Turn.BYTES_PER_STEP;
    }

    /** The next to go; null for none. It is looked up again, since the cache may have let go of it between two turns. */
    private Entry peek() {
        if (!runs.isEmpty() && (first.isEmpty() || runs.peek().peek().compareTo(first.peek()) < 0)) {
            if (!first.isEmpty()) {
                runs.add(first);
            }
            first = runs.poll();
        }
        return first.isEmpty() ? null : store.require(first.peek().path);
    }

    /** Also those that follow it below the same parent, which changes once for all of them. False when the turn is over. */
    private boolean deleteWithSiblings(Entry entry, Turn turn) {
        Entry parent = store.require(Paths.parentOf(entry.path));
        if (interruptedParent != null) { // it may be the statistics of a quota, which get into the digest with each deletion
            store.overlay.set(parent, interruptedParent);
            interruptedParent = null;
        }
        store.overlay.carryOver(parent, null, true); // the events keep its ACL, and an interruption keeps all of it
        Entry next = entry;
        boolean over;
        boolean siblingFollows;
        do {
            first.poll();
            over = turn.isOver(stepsOf(next));
            tree.vanish(parent, next);
            listener.ephemeralDeleted(sessionId, next.path);
            deletedSiblings++;
            next = peek();
            siblingFollows = next != null && parent.isParentOf(next);
        } while (siblingFollows && !over);
        Node changed = parent.node().withChild(0, -deletedSiblings, zxid);
        if (siblingFollows) {
            interruptedParent = parent.node();
            store.overlay.set(parent, changed); // past the digest, which must not show where turns have ended
        } else {
            store.replace(parent, changed);
            deletedSiblings = 0;
        }
        return !over;
    }
}
