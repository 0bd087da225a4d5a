package org.lockstep.state.cache;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.function.Consumer;
import org.lockstep.state.InconsistentStateException;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;
import org.lockstep.state.StoredZnode;
import org.lockstep.state.Turn;
import org.lockstep.state.collections.PathMap;
import org.lockstep.state.tables.ContentDigest;
import org.lockstep.wire.Paths;

/**
 * The nodes in the heap: all that changed since the last completed checkpoint, and a bounded cache of what was read from the
 * base.
 *
 * <p>Changes belong to a generation. {@link #freeze} ends the current one; its entries stay in the heap until {@link #done}
 * says that the base holds them. Those that somebody has looked at then become ordinary cache entries and the others go, a few
 * with each later call, so that neither end of a checkpoint stops the state machine.
 *
 * <p>Cache entries are expensive for the garbage collector, so they get only a part of the budget. The rest goes to
 * {@link EncodedNodes}, which is current for every path without an entry.
 *
 * <p>Nothing is evicted during a request, and changed entries stay until their checkpoint. Two limits therefore bound the data and
 * ACLs that come from the base: one for cache entries ({@link #canOverdraw}), and one for changed entries ({@link #tryCarry}).
 * Beyond them, nodes are {@linkplain StoredZnode unloaded}.
 */
public final class Overlay {
    public static final int NODE_COST_BYTES = 320;
    /** A checkpoint copies each path. That is counted for deleted nodes, whose paths need not have been in the log. */
    public static final int PATH_COPIES = 2;
    private static final int MAX_BYTES_PER_CHAR = 3;
    private static final int MIN_BULK_BYTES = 4 << 10;
    /** Data that shrinks by this much is no plain update, so that the base looks at what it frees. */
    private static final int MIN_FREED_BYTES = 512;
    private static final int STEPS_PER_ENTRY = 3;
    private static final int STEPS_PER_COMMAND = 512;
    /** And such a part of the debt: one command can bring in tens of thousands of entries, which must not pile up. */
    private static final int DEBT_PARTS = 4;
    /**
     * A full cache admits one in so many znodes. Popular ones still get in soon, but requests that are scattered over a large
     * tree do not push everything through the old generation of the heap.
     */
    private static final int ADMISSION_INTERVAL = 64;
    private static final int ENTRY_BUDGET_PARTS = 4;
    private static final int CLEAN_ENTRIES_MAX = 1 << 15;

    private final PathMap<Entry> entries = new PathMap<>();
    private final StateBase base;
    private final long cacheBytesMax;
    private final long cleanBytesMax;
    private final EncodedNodes encoded;
    private final long keptNamesMax;
    public final BroadAnswers answers;
    public final ContentDigest content = new ContentDigest();

    private int generation = 1;
    private int doneGeneration;
    private ArrayList<Entry> dirty = new ArrayList<>();
    private ArrayList<Entry> frozenDirty;
    private long dirtyBytes;
    private long frozenBytes;
    private long bulkBytes;
    /** Data and ACLs from the base that the changes of this generation have kept on the heap. */
    private long carriedBytes;
    private long bytesRead;

    /** Entries of finished generations that have yet to join {@link #clean}. */
    private final ArrayDeque<Written> written = new ArrayDeque<>();
    private final ArrayDeque<Entry> clean = new ArrayDeque<>();
    private long cleanBytes;
    private long keptNames;
    private int debt;
    private int misses;
    /** The hashes of the paths that are settled next. */
    private final int[] settling = new int[32];
    /** Keeps the compiler from dropping the reads of {@link #prefetchLastOf}. */
    private int prefetchedSum;

    private record Written(int generation, ArrayList<Entry> entries) {}

    public Overlay(StateBase base, long cacheBytesMax) {
        this.base = base;
        this.cacheBytesMax = cacheBytesMax;
        this.cleanBytesMax = cacheBytesMax / ENTRY_BUDGET_PARTS;
        this.encoded = new EncodedNodes(cacheBytesMax - cleanBytesMax);
        this.answers = new BroadAnswers(this, cacheBytesMax / 2);
        // Names of children also hang on changed nodes, which the budget for clean ones does not cover.
        this.keptNamesMax = cacheBytesMax / (2 * ChildNames.BYTES_PER_NAME);
    }

    /** The entry of an existing node, or null. */
    public Entry find(String path) {
        return find(path, true);
    }

    /** As {@link #find}, but the entry may not be in the overlay, so it must not be changed or kept. */
    public Entry findToRead(String path) {
        return find(path, false);
    }

    private Entry find(String path, boolean mustKeep) {
        Entry entry = entries.get(path);
        if (entry != null) {
            entry.referenced = true;
            Node node = entry.node();
            if (node != null && node.isUnloaded() && (!mustKeep || node.acl.stored() != null)) { // writes never need the data
                reload(entry);
            }
            return node == null ? null : entry;
        }
        return load(path, mustKeep);
    }

    /** Brings the values of an unloaded node back if there is room, because it is in use. */
    private void reload(Entry entry) {
        int bytes = fullCostBytes(entry.path, entry.node()) - costBytes(entry.path, entry.node());
        boolean isCached = entry.queued && isInBase(entry.dirtyGeneration);
        if (isCached ? canOverdraw(bytes) : tryCarry(bytes)) {
            entry.set(entry.node().loaded());
            if (isCached) {
                recharge(entry);
                debt += STEPS_PER_ENTRY;
            }
        }
    }

    /** Cache entries may take twice their budget until they are evicted, so ordinary requests never unload anything. */
    private boolean canOverdraw(int bytes) {
        return cleanBytes + bytes <= 2 * cleanBytesMax;
    }

    private boolean tryCarry(int bytes) {
        boolean fits = carriedBytes + bytes <= cleanBytesMax;
        carriedBytes += fits ? bytes : 0;
        return fits;
    }

    /**
     * Must precede a change of {@code entry} to {@code next}. If the change would keep too many stored values on the heap, this
     * unloads the entry's node.
     *
     * @param keepsOld whether the caller will keep the entry's present node
     * @return what to set in place of {@code next}
     */
    public Node carryOver(Entry entry, Node next, boolean keepsOld) {
        Node old = entry.node();
        if (old == null || !isInBase(entry.dirtyGeneration)) {
            return next;
        }
        boolean keepsData = next != null && next.data == old.data && next.storedData == old.storedData && next.mzxid == old.mzxid;
        boolean keepsAcl = next != null && next.acl == old.acl;
        int bytes = keepsOld || keepsData ? StoredZnode.dataBytes(old) : 0;
        bytes += keepsOld || keepsAcl || next == null ? StoredZnode.aclBytes(old) : 0; // a deletion's event keeps the ACL
        if (bytes == 0 || tryCarry(bytes)) {
            return next;
        }
        Node unloaded = StoredZnode.unload(base, entry.path, old);
        entry.set(unloaded);
        Node withData = keepsData ? unloaded : next;
        return next == null ? null : next.withValues(keepsAcl ? unloaded.acl : next.acl, withData.data, withData.storedData);
    }

    /** The total of the data that was read from the base to find nodes. */
    public long bytesRead() {
        return bytesRead;
    }

    /** Whether more znodes have been in use than the entries hold. */
    public boolean hasSpilled() {
        return encoded.isInUse();
    }

    /** See {@code StateMachine.prefetch}. The result means nothing. */
    public int prefetch(int[] pathHashes, int count) {
        return entries.prefetch(pathHashes, count) + encoded.prefetch(pathHashes, count);
    }

    private Entry load(String path, boolean mustKeep) {
        Node cached = encoded.get(path);
        Node node = cached != null ? cached : findInBase(path);
        if (node == null) {
            return null;
        }
        Entry entry = new Entry(path, node);
        boolean hasRoom = cleanBytes + costBytes(path, node) <= cleanBytesMax && clean.size() < CLEAN_ENTRIES_MAX;
        if (!hasRoom && cached == null) {
            encoded.add(path, node);
        }
        boolean admitted = hasRoom || ++misses % ADMISSION_INTERVAL == 0;
        if (admitted || mustKeep) {
            int unloadableBytes = StoredZnode.dataBytes(node) + StoredZnode.aclBytes(node);
            if (unloadableBytes > 0 && !canOverdraw(unloadableBytes)) {
                if (!mustKeep) {
                    return entry;
                }
                entry.set(StoredZnode.unload(base, path, node));
            }
            entries.add(entry);
            recharge(entry);
            entry.queued = true;
            if (admitted) {
                clean.addLast(entry);
            } else {
                clean.addFirst(entry);
            }
            debt += STEPS_PER_ENTRY;
        }
        return entry;
    }

    /** The node at {@code path} or null, without keeping it in the heap: for walks over many nodes. */
    public Node peek(String path) {
        Entry entry = entries.get(path);
        if (entry != null) {
            return entry.node();
        }
        Node cached = encoded.get(path);
        return cached != null ? cached : findInBase(path);
    }

    private Node findInBase(String path) {
        // The base keys a node by its parent and its name, and may take a path such as "//a" for another one.
        Node node = Paths.isValid(path) ? base.find(path) : null;
        bytesRead += node == null ? 0 : node.dataLength();
        return node;
    }

    /** As {@link #inconsistency}, for a node that must exist and does not. */
    public InconsistentStateException missing(String path) {
        return inconsistency("node " + path + " is referenced but missing");
    }

    /** As {@link #inconsistency}, for a node that does not have as many children as it says. */
    public InconsistentStateException wrongChildCount(String path, int count, int found) {
        return inconsistency("node " + path + " has a child count of " + count + ", but " + found + " children were found");
    }

    /** Reports a contradiction to the base, which may be damaged, and returns what to throw. */
    public InconsistentStateException inconsistency(String what) {
        InconsistentStateException found = new InconsistentStateException(what);
        base.suspect(found);
        return found;
    }

    /** The entry to create a node in; the caller has found that there is none at {@code path}. */
    public Entry vacant(String path) {
        Entry entry = entries.get(path);
        if (entry == null) {
            entry = new Entry(path, null);
            entries.add(entry);
        }
        return entry;
    }

    /** Changes a node in the current generation. */
    public void set(Entry entry, Node node) {
        answers.beforeChange(entry, node);
        content.nodeChanged(entry.path, entry.node(), node);
        if (node == null) {
            dropNames(entry);
        } else if (entry.node() == null || entry.node().dataLength() >= Node.LARGE_DATA_BYTES
                || entry.node().dataLength() - node.dataLength() >= MIN_FREED_BYTES) {
            entry.replacedGeneration = generation;
        }
        if (node != null && entry.node() != null && node.acl != entry.node().acl) {
            answers.followAcl(entry.path, node);
        }
        countBulk(entry, node);
        dirtyBytes += fullCostBytes(entry.path, node);
        if (entry.dirtyGeneration == generation) {
            dirtyBytes -= fullCostBytes(entry.path, entry.node());
            entry.set(node);
            return;
        }
        if (entry.dirtyGeneration > doneGeneration) {
            entry.supersede(node, entry.dirtyGeneration);
        } else {
            entry.set(node);
        }
        if (entry.queued) {
            recharge(entry); // a node that is gone counts as well, or the queue would keep it for ever
        }
        entry.dirtyGeneration = generation;
        dirty.add(entry);
        debt += STEPS_PER_ENTRY;
    }

    private void countBulk(Entry entry, Node next) {
        Node old = entry.node();
        if (next != null && next.data != null && next.data.length >= MIN_BULK_BYTES && (old == null || old.data != next.data)) {
            boolean overwritesChange = entry.dirtyGeneration == generation && old != null && old.dataLength() >= MIN_BULK_BYTES;
            bulkBytes += next.hasLargeData() || overwritesChange ? next.dataLength() : 0;
        }
    }

    /** See {@code StateMachine.bulkBytes}. */
    public long bulkBytes() {
        return bulkBytes;
    }

    public int changedNodes() {
        return dirty.size();
    }

    /** Notes that {@code child} came into being or vanished, for listings of {@code parent}, which changed with it. */
    public void touch(Entry parent, Entry child) {
        answers.follow(parent, child);
        parent.link(child, generation);
        ChildNames names = parent.names;
        if (names != null) {
            String name = Paths.nameOf(child.path);
            keptNames -= names.units();
            if (child.node() == null) {
                names.remove(name);
            } else {
                names.add(name);
            }
            keptNames += names.units();
            if (names.units() > ChildNames.CHILDREN_MAX || keptNames > keptNamesMax) {
                dropNames(parent);
            }
        }
    }

    /** Whether the child {@code path} exists: true or false when the heap alone knows, null when it does not. */
    public Boolean knowsChild(Entry parent, String path) {
        if (parent.node().childCount == 0) {
            return Boolean.FALSE;
        }
        return parent.names == null ? null : (Boolean) parent.names.contains(Paths.nameOf(path));
    }

    /** The names of all children, from the heap; null when there are too many, here or in all, to keep. */
    public ChildNames names(Entry parent) {
        int count = parent.node().childCount;
        long unitsMax = Math.min(ChildNames.CHILDREN_MAX, keptNamesMax - keptNames);
        if (parent.names == null && !parent.hasLongNames && count <= unitsMax) {
            ChildNames names = new ChildNames();
            new ChildWalk(this, parent.path).goOn(steps -> names.units() > unitsMax, names::add);
            if (names.units() > unitsMax) {
                parent.hasLongNames = true;
                return null;
            }
            parent.names = names;
            keptNames += names.units();
            if (parent.chargedBytes > 0) {
                recharge(parent);
            }
        }
        return parent.names;
    }

    public void dropNames(Entry parent) {
        if (parent.names != null) {
            keptNames -= parent.names.units();
            parent.names = null;
        }
    }

    /** Hands every child's name to {@code visitor}, in no particular order. */
    public void forEachChild(Entry parent, Consumer<String> visitor) {
        if (parent.names != null) {
            parent.names.names().forEach(visitor);
        } else if (parent.node().childCount > 0) {
            scan(parent, visitor);
        }
    }

    private void scan(Entry parent, Consumer<String> visitor) {
        new ChildWalk(this, parent.path).goOn(Turn.ENDLESS, visitor);
    }

    /** Whether the znode can be read, or is known not to exist, without the base. This changes nothing. */
    public boolean hasZnode(String path) {
        Entry entry = entries.get(path);
        return entry == null ? encoded.contains(path) : entry.node() == null || !entry.node().isUnloaded();
    }

    /** As {@link #hasZnode}, for the names of its children too. */
    public boolean hasChildNames(String path) {
        Entry entry = entries.get(path);
        Node node = entry == null ? encoded.get(path) : entry.node();
        if (node == null) {
            return entry != null;
        }
        return !node.isUnloaded() && (node.childCount == 0 || entry != null && entry.names != null || answers.hasNames(path));
    }

    /** What the heap has for {@code path}, which may be that there is no such node; else null. */
    public Entry inHeap(String path) {
        return entries.get(path);
    }

    /** Leaves this much of the cache's budget unused until the next call, but at most the part of {@link EncodedNodes}. */
    public void lendCache(long bytes) {
        encoded.lend(bytes);
    }

    /** What the cached znodes take. */
    public long cacheBytes() {
        return cleanBytes + encoded.bytes();
    }

    public long cacheBytesMax() {
        return cacheBytesMax;
    }

    public StateBase base() {
        return base;
    }

    /** The one that changes belong to now. */
    int generation() {
        return generation;
    }

    boolean isInBase(int someGeneration) {
        return someGeneration <= doneGeneration;
    }

    public boolean isDirty() {
        return !dirty.isEmpty();
    }

    /**
     * A guess of the memory that the changed nodes take which the base does not have yet. Unloaded values count, because the
     * checkpoint may have to write them again.
     */
    public long changedBytes() {
        return dirtyBytes + frozenBytes;
    }

    /** Ends the current generation and returns its number; {@link #frozen} are its entries. */
    public int freeze() {
        if (frozenDirty != null) {
            throw new IllegalStateException("a checkpoint is already in progress");
        }
        frozenDirty = dirty;
        dirty = new ArrayList<>();
        frozenBytes = dirtyBytes;
        dirtyBytes = 0;
        carriedBytes = 0;
        return generation++;
    }

    public ArrayList<Entry> frozen() {
        return frozenDirty;
    }

    /** The base holds the frozen generation. */
    public void done() {
        doneGeneration = generation - 1;
        written.add(new Written(doneGeneration, frozenDirty));
        frozenDirty = null;
        frozenBytes = 0;
    }

    /**
     * Pays for the entries that earlier commands brought in. Only between commands, or their turns: what a command has found
     * must stay in the map until it has changed it.
     */
    public void settleDebt() {
        if (debt > 0) {
            int steps = Math.min(debt, STEPS_PER_COMMAND + debt / DEBT_PARTS);
            debt = trim(steps) ? debt - steps : 0;
        }
    }

    /** Does up to {@code steps} units of tidying, between commands; true when more is to be done. */
    public boolean trim(int steps) {
        for (int i = 0; i < steps; i++) {
            boolean settled = settleOne();
            if (cleanBytes > cleanBytesMax || clean.size() > CLEAN_ENTRIES_MAX) {
                evictOne();
            } else if (!settled) {
                return false;
            }
        }
        return true;
    }

    private boolean settleOne() {
        Written oldest = written.peek();
        if (oldest == null) {
            return false;
        }
        ArrayList<Entry> list = oldest.entries();
        if (list.isEmpty()) {
            written.remove();
            return true;
        }
        if (list.size() % settling.length == 0 && hasSpilled()) {
            prefetchLastOf(list);
        }
        Entry entry = list.remove(list.size() - 1);
        entry.forget(oldest.generation());
        if (entry.dirtyGeneration <= doneGeneration) {
            if (entry.node() == null || isUnseen(entry)) {
                remove(entry);
            } else {
                enqueue(entry);
            }
        }
        return true;
    }

    /** Settling these entries looks each up in both levels, long after it was last used. */
    private void prefetchLastOf(ArrayList<Entry> list) {
        for (int i = 0; i < settling.length; i++) {
            settling[i] = list.get(list.size() - 1 - i).path.hashCode();
        }
        prefetchedSum += prefetch(settling, settling.length);
    }

    /** Created and not looked at since: in a flood of such nodes, keeping them would only make work for the garbage collector. */
    private static boolean isUnseen(Entry entry) {
        return !entry.referenced && !entry.queued && entry.names == null;
    }

    private void evictOne() {
        Entry entry = clean.poll();
        if (entry == null) {
            return;
        }
        if (entry.dirtyGeneration > doneGeneration) {
            entry.queued = false;
            uncharge(entry);
        } else if (entry.node() == null) {
            // Deleted, written and settled: settling removed it from the map.
            entry.queued = false;
            uncharge(entry);
        } else if (entry.referenced) {
            entry.referenced = false;
            clean.add(entry);
        } else {
            entry.queued = false;
            uncharge(entry);
            dropNames(entry);
            remove(entry);
        }
    }

    private void remove(Entry entry) {
        if (entries.remove(entry) && entry.dirtyGeneration > 0) {
            encoded.update(entry.path, entry.node());
        }
    }

    private void enqueue(Entry entry) {
        recharge(entry);
        if (!entry.queued) {
            entry.queued = true;
            clean.add(entry);
        }
    }

    private void recharge(Entry entry) {
        uncharge(entry);
        entry.chargedBytes = costBytes(entry.path, entry.node()) + (entry.names == null ? 0 : entry.names.costBytes());
        cleanBytes += entry.chargedBytes;
    }

    private static int costBytes(String path, Node node) {
        return NODE_COST_BYTES + path.length() + (node == null ? 0 : (node.data == null ? 0 : node.data.length) + node.acl.heapBytes());
    }

    /** As {@link #costBytes}, if the node were loaded. */
    private static int fullCostBytes(String path, Node node) {
        return NODE_COST_BYTES + (node == null ? PATH_COPIES * pathBytes(path) : path.length() + node.dataLength() + node.acl.costBytes());
    }

    /** At least the size of the path, both as a string and in UTF-8. */
    public static int pathBytes(String path) {
        for (int i = 0; i < path.length(); i++) {
            if (path.charAt(i) > Byte.MAX_VALUE) {
                return MAX_BYTES_PER_CHAR * path.length();
            }
        }
        return path.length();
    }

    private void uncharge(Entry entry) {
        cleanBytes -= entry.chargedBytes;
        entry.chargedBytes = 0;
    }

    /** Entries in the heap, for tests and metrics. */
    public int entryCount() {
        return entries.size();
    }

    /** Entries in the queue of those that may be evicted. */
    public int queuedCount() {
        return clean.size();
    }

    /** Names of children in the heap, of all nodes; a long one counts for several. */
    public long keptNames() {
        return keptNames;
    }
}
