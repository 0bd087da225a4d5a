package org.lockstep.state.tree;

import org.lockstep.state.Node;
import org.lockstep.state.Turn;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.cache.Subtree;
import org.lockstep.state.tables.OptionsInForce;
import org.lockstep.wire.ErrorCode;

/**
 * Keeps the statistics of paths that carry a quota, refuses what would exceed a hard one, and notes what exceeds any. Not
 * thread-safe.
 */
public final class Quotas {
    /** The first feature level at which a subtree of any size is counted. */
    private static final int UNLIMITED_LEVEL = 7;
    /**
     * Below that level, the count stops once the znodes with children, and the top one, cost more than this together. A client's
     * quota is then refused, as in older releases that apply the same log. The sum does not depend on the order of the walk.
     */
    private static final long PARENT_BYTES_MAX = 32 << 20;
    private static final int PARENT_COST_BYTES = 100;
    private static final String LIMIT = "the subtree of a new quota has too many znodes with children: at " + PARENT_COST_BYTES
            + " bytes plus its path for each, they exceed " + (PARENT_BYTES_MAX >> 20) + " MiB. Feature level " + UNLIMITED_LEVEL
            + " lifts this limit. ";
    /** For the log, after a client's request. */
    public static final String TOO_LARGE = LIMIT
            + "The quota is not in force; remove it with delquota, and set it again at that level or on smaller subtrees";
    /** For the log, after a live migration's request, which cannot be refused. */
    public static final String COUNTED_IN_PART = LIMIT
            + "The quota's statistics are too low; after the takeover, remove it with delquota, and set it again at that level";

    private final NodeStore store;
    private final OptionsInForce options;
    private QuotaExcess excess;
    /** What is below the quota that is about to be made. */
    private QuotaRecord measured;
    private Subtree measuring;
    private long parentBytes;
    private boolean wasTooLarge;

    public Quotas(NodeStore store, OptionsInForce options) {
        this.store = store;
        this.options = options;
    }

    /**
     * OK, or QUOTAEXCEEDED when a change at {@code path} would break a hard limit that is enforced. What is exceeded without
     * being refused is only noted, see {@link #takeExcess}: also when nothing is enforced, where ZooKeeper 3.9 keeps silent.
     */
    public int check(String path, long countDelta, long bytesDelta) {
        String prefix = store.quotaPathFor(path);
        if (prefix == null) {
            return ErrorCode.OK;
        }
        Entry limitsEntry = store.find(NodeStore.QUOTA_ROOT + prefix + NodeStore.LIMITS_NAME);
        Entry statsEntry = store.find(NodeStore.QUOTA_ROOT + prefix + NodeStore.STATS_NAME);
        if (limitsEntry == null || statsEntry == null) {
            return ErrorCode.OK;
        }
        QuotaRecord limits = new QuotaRecord(limitsEntry.node().data);
        QuotaRecord stats = new QuotaRecord(statsEntry.node().data);
        boolean refused = countDelta != 0
                && isRefused(prefix, false, stats.count() + countDelta, limits.count(), limits.countHardLimit());
        refused = refused || bytesDelta != 0
                && isRefused(prefix, true, stats.bytes() + bytesDelta, limits.bytes(), limits.byteHardLimit());
        return refused ? ErrorCode.QUOTA_EXCEEDED : ErrorCode.OK;
    }

    private boolean isRefused(String prefix, boolean ofBytes, long wanted, long softLimit, long hardLimit) {
        boolean hard = hardLimit > -1;
        long limit = hard ? hardLimit : softLimit;
        if (limit <= -1 || wanted <= limit) {
            return false;
        }
        excess = new QuotaExcess(prefix, ofBytes, hard, hard && options.get().enforceQuota(), wanted, limit);
        return hard && options.get().enforceQuota();
    }

    /** What the checks since the last call found exceeded, the last of it; null when nothing was. */
    public QuotaExcess takeExcess() {
        QuotaExcess taken = excess;
        excess = null;
        return taken;
    }

    /** Accounts for a change at {@code path} that has been made. */
    public void account(String path, long countDelta, long bytesDelta) {
        String prefix = store.quotaPathFor(path);
        Entry stats = prefix == null ? null : store.find(NodeStore.QUOTA_ROOT + prefix + NodeStore.STATS_NAME);
        if (stats != null) {
            QuotaRecord record = new QuotaRecord(stats.node().data);
            record.add(countDelta, bytesDelta);
            store.replace(stats, stats.node().withSilentData(record.encode()));
        }
    }

    /**
     * For a node that is about to be created: when it is the statistics node of a quota, measures what that is to hold.
     * BADARGUMENTS when there are too many nodes for the feature level. After {@link Turn#UNFINISHED} it is to be called again.
     */
    public int measure(String path, Turn turn) {
        if (measuring == null && !beginMeasuring(path)) {
            return ErrorCode.OK;
        }
        if (!measuring.goOn(turn)) {
            return Turn.UNFINISHED;
        }
        measuring = null;
        wasTooLarge |= isTooLarge();
        return isTooLarge() ? ErrorCode.BAD_ARGUMENTS : ErrorCode.OK;
    }

    private boolean isTooLarge() {
        return isLimited() && parentBytes > PARENT_BYTES_MAX;
    }

    private boolean isLimited() {
        return options.featureLevel() < UNLIMITED_LEVEL;
    }

    /** Whether {@link #measure} has found a subtree too large since the last call. */
    public boolean takeTooLarge() {
        boolean taken = wasTooLarge;
        wasTooLarge = false;
        return taken;
    }

    /** False when there is nothing to walk over. */
    private boolean beginMeasuring(String path) {
        String quotaPath = path.endsWith(NodeStore.STATS_NAME) ? NodeStore.quotaPathOf(path, NodeStore.STATS_NAME) : null;
        measured = quotaPath == null ? null : new QuotaRecord(0, 0);
        Node top = quotaPath == null ? null : store.overlay.peek(quotaPath);
        if (top != null) {
            parentBytes = 0;
            // A live migration keeps a count that has stopped early. It must stop where older releases do, which list whole levels.
            long batchBytes = isLimited() ? Long.MAX_VALUE : Subtree.SMALL_BATCH_BYTES;
            measuring = new Subtree(store.overlay, quotaPath, batchBytes, (found, node) -> {
                measured.add(1, node.dataLength());
                if (node.childCount > 0 || found.equals(quotaPath)) {
                    parentBytes += PARENT_COST_BYTES + found.length();
                }
                return !isTooLarge();
            });
        }
        return top != null;
    }

    /** {@code entry} is new: when it is a statistics node, fills it with what was {@linkplain #measure measured}. */
    public void created(Entry entry) {
        if (measured != null) {
            if (entry.path.startsWith(NodeStore.quotaPathOf(entry.path, NodeStore.STATS_NAME) + "/")) {
                measured.add(1, entry.node().dataLength());
            }
            store.replace(entry, entry.node().withSilentData(measured.encode()));
        }
    }
}
