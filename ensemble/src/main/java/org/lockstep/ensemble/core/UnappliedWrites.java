package org.lockstep.ensemble.core;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;

/**
 * The slots of a view that this member has told the others to have secured, and not applied yet, by what they touch: what a fresh
 * read must wait for.
 *
 * <p>Why that is enough: a slot is applied anywhere, and answered, only when every member has said that it has secured it. So what
 * anybody has seen or was told when a read comes here is applied here or among these slots. Of one that this member has not told
 * anybody of nobody can have seen anything, so nothing waits for this member's own disk. When the view ends that does not hold any
 * more: a member reports all that it has secured, and the others may apply it before this one does.
 *
 * <p>What a slot touches is looked up when the next read comes, and never when none does. For each of a thousand cells,
 * into which paths are hashed, the last slot is kept that touches it, and with which hash: only two that are under way in one
 * cell cost the readers of a third a needless wait. A large slot could fill them all, and hold every read while it is
 * applied: its paths have several cells each, in a wider table. The driver calls, on one thread.
 */
public final class UnappliedWrites {
    /** Applied even between two views, when {@link Order#NONE} stands for the rest of the old one. */
    public static final long UNTOUCHED = Order.NONE - 1;

    /** Few, so that a read finds its cell in the processor's cache. */
    private static final int CELL_BITS = 10;
    private static final int CELLS = 1 << CELL_BITS;
    private static final int LARGE_SLOT_BYTES = 32 << 10;
    private static final int WIDE_CELL_BITS = 17;
    private static final int WIDE_CELLS_PER_PATH = 3;

    /** Knows what slots touch. */
    public interface Footprints {
        /** Calls {@link #touch}, {@link #touchSome} or {@link #touchEverything} for all that {@code payload} may change. */
        void tell(byte[] payload);
    }

    private final Footprints footprints;
    private final ArrayDeque<Slot> untold = new ArrayDeque<>();
    private final ArrayDeque<Slot> unread = new ArrayDeque<>();
    private final long[] told = new long[Order.RANKS_MAX];
    private final long[] lastTouching = new long[CELLS];
    private final int[] lastHash = new int[CELLS];
    /** As {@link #lastTouching}, without what has touched the cell since it has its {@link #lastHash}. */
    private final long[] lastWithOtherHash = new long[CELLS];
    /** Null until a large slot of this view is looked at. */
    private long[] lastLargeTouching;
    private long lastLarge;
    private long lastTouchingAll;
    private long lastTouchingSome;
    private long lastTouchingSubtree;
    private long last;
    private long applied;
    private long viewId;
    /** All earlier views are applied. It is below {@link #viewId} while slots of the next view are ahead of its beginning. */
    private long begunViewId;
    /** The view that {@link #viewId} has replaced before its own beginning, and how far that is applied. */
    private long carriedViewId = -1;
    private long carriedApplied;
    private long reading;
    private boolean readingLarge;

    public UnappliedWrites(Footprints footprints) {
        this.footprints = footprints;
        begin(0);
    }

    private void begin(long newViewId) {
        viewId = newViewId;
        untold.clear();
        unread.clear();
        Arrays.fill(told, -1);
        Arrays.fill(lastTouching, Order.NONE);
        Arrays.fill(lastWithOtherHash, Order.NONE);
        lastLargeTouching = null;
        lastLarge = Order.NONE;
        lastTouchingAll = Order.NONE;
        lastTouchingSome = Order.NONE;
        lastTouchingSubtree = Order.NONE;
        last = Order.NONE;
        applied = Order.NONE;
    }

    /** The view begins: what is left of the one before was applied, or will never be. */
    public void viewBegan(long newViewId) {
        begunViewId = Math.max(begunViewId, newViewId);
        if (newViewId > viewId) {
            begin(newViewId);
        } else if (newViewId == viewId) {
            applied = Math.max(applied, Order.NONE);
        }
    }

    /** A slot has come before its view has begun here. Only what the old view's unapplied slots touch waits for that beginning. */
    private void carryInto(long newViewId) {
        toldAll();
        readFootprints();
        carriedViewId = viewId;
        carriedApplied = applied;
        viewId = newViewId;
        Arrays.fill(told, -1);
        carry(lastTouching);
        carry(lastWithOtherHash);
        if (lastLargeTouching != null) {
            carry(lastLargeTouching);
        }
        lastLarge = carried(lastLarge);
        lastTouchingAll = carried(lastTouchingAll);
        lastTouchingSome = carried(lastTouchingSome);
        lastTouchingSubtree = carried(lastTouchingSubtree);
        last = carried(last);
        applied = UNTOUCHED;
    }

    private void carry(long[] cells) {
        Arrays.setAll(cells, cell -> carried(cells[cell]));
    }

    private long carried(long order) {
        return order > applied ? Order.NONE : UNTOUCHED;
    }

    /** Whether all earlier views are applied. */
    public boolean hasBegun() {
        return begunViewId == viewId;
    }

    /** These {@link Effect.Secure} were given to the log, in this order. A view's first slots may come before its beginning. */
    public void received(List<Effect> slots) {
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = ((Effect.Secure) slots.get(i)).slot();
            if (slot.position().viewId() > viewId) {
                carryInto(slot.position().viewId());
            }
            untold.add(slot);
        }
    }

    /** The own row goes out. */
    public void told(Row row) {
        if (row.viewId() != viewId) {
            return;
        }
        for (int k = 0; k < row.secured().length; k++) {
            told[k] = row.wedged() ? Long.MAX_VALUE : Math.max(told[k], row.secured()[k]);
        }
        while (!untold.isEmpty() && untold.peek().position().index() <= told[untold.peek().position().rank()]) {
            awaitFirstUntold();
        }
    }

    private void awaitFirstUntold() {
        Slot slot = untold.poll();
        last = Math.max(last, Order.of(slot.position()));
        unread.add(slot);
    }

    /**
     * Others may have seen any slot that has come, whatever the rows say: those who follow this member, if it has stable slots
     * that it has not applied; and after a view of its own, in which no row goes out, the members of the next.
     */
    public void toldAll() {
        while (!untold.isEmpty()) {
            awaitFirstUntold();
        }
    }

    /** Everything up to here is applied. */
    public void applied(Position position) {
        if (position.viewId() != viewId) {
            carriedApplied = position.viewId() == carriedViewId ? Order.of(position) : carriedApplied;
            return;
        }
        applied = Order.of(position);
        while (!unread.isEmpty() && Order.of(unread.peek().position()) <= applied) {
            unread.poll();
        }
    }

    /** Whether no slot of {@link #viewId} is in flight here. */
    public boolean isEmpty() {
        return last <= applied;
    }

    /** The view that the places belong to; once the next one begins, whatever was awaited in this one has come. */
    public long viewId() {
        return viewId;
    }

    /** Whether the place {@code order} ({@link Order}) of the view {@code ofViewId} is behind this member. */
    public boolean isApplied(long ofViewId, long order) {
        return ofViewId < begunViewId || ofViewId == viewId && order <= applied
                || ofViewId == carriedViewId && order <= carriedApplied;
    }

    /** The place to wait for before anything of this hash is read; {@link Order#NONE}, or one that is applied, for none. */
    public long lastTouching(int hash) {
        readFootprints();
        long large = lastLarge;
        for (int i = 0; i < WIDE_CELLS_PER_PATH && large > applied; i++) {
            large = Math.min(large, lastLargeTouching[wideCell(hash, i)]);
        }
        int cell = cell(hash);
        long small = lastTouching[cell] > applied && lastHash[cell] != hash ? lastWithOtherHash[cell] : lastTouching[cell];
        return Math.max(large, Math.max(small, lastTouchingAll));
    }

    /** The place to wait for before everything may be read. */
    public long last() {
        return last;
    }

    private void readFootprints() {
        while (!unread.isEmpty()) {
            Slot slot = unread.poll();
            reading = Order.of(slot.position());
            readingLarge = slot.payload().length >= LARGE_SLOT_BYTES;
            if (reading > applied) {
                footprints.tell(slot.payload());
            }
        }
    }

    /** The slot that is being looked at may change what has this hash. */
    public void touch(int hash) {
        if (readingLarge) {
            touchWide(hash);
            return;
        }
        int cell = cell(hash);
        if (lastHash[cell] != hash) {
            lastHash[cell] = hash;
            lastWithOtherHash[cell] = lastTouching[cell];
        }
        lastTouching[cell] = Math.max(lastTouching[cell], reading);
    }

    /** As {@link #touch}, for a hash that stands for a whole subtree. */
    public void touchSubtree(int hash) {
        touch(hash);
        lastTouchingSubtree = Math.max(lastTouchingSubtree, reading);
    }

    /** Whether an unapplied slot touches a subtree. Only then must a read look up the ancestors of its path. */
    public boolean touchesSubtrees() {
        readFootprints();
        return lastTouchingSubtree > applied;
    }

    private void touchWide(int hash) {
        if (lastLargeTouching == null) {
            lastLargeTouching = new long[1 << WIDE_CELL_BITS];
            Arrays.fill(lastLargeTouching, Order.NONE);
        }
        lastLarge = Math.max(lastLarge, reading);
        for (int i = 0; i < WIDE_CELLS_PER_PATH; i++) {
            int cell = wideCell(hash, i);
            lastLargeTouching[cell] = Math.max(lastLargeTouching[cell], reading);
        }
    }

    /** It may change what is not known by a hash, but by its kind: the reader can tell whether that is its concern. */
    public void touchSome() {
        lastTouchingSome = Math.max(lastTouchingSome, reading);
    }

    /** As {@link #lastTouching}, of what {@link #touchSome} was told. */
    public long lastTouchingSome() {
        readFootprints();
        return lastTouchingSome;
    }

    /** It may change anything. */
    public void touchEverything() {
        lastTouchingAll = Math.max(lastTouchingAll, reading);
    }

    private static int cell(int hash) {
        int mixed = hash * 0x9E3779B9;
        return mixed >>> Integer.SIZE - CELL_BITS;
    }

    private static int wideCell(int hash, int number) {
        long mixed = hash * 0x9E3779B97F4A7C15L;
        return (int) (mixed << number * WIDE_CELL_BITS >>> Long.SIZE - WIDE_CELL_BITS);
    }
}
