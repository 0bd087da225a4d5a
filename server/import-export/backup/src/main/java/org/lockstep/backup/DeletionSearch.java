package org.lockstep.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Command;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.zkfiles.StoredTree;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.io.ScratchFile;

/**
 * Replays continuous backups, oldest first, to find the deletions in a subtree and its highest sequence counters. Used
 * once.
 */
@NullMarked
final class DeletionSearch implements AutoCloseable {
    final String top;
    final List<Path> states;
    final Deletions deletions;
    final DeleteLog log = new DeleteLog();
    /** The missing or damaged parts. */
    final List<String> problems = new ArrayList<>();

    private final Progress progress;
    private final Consumer<String> remarks;
    private final PathTable counters = new PathTable();
    private final ScratchFile lists = new ScratchFile(ScratchFile.defaultDirectory(), bytes -> {});
    private @Nullable Moment first;
    private @Nullable End end;
    private long otherHistoryMillis = Long.MIN_VALUE;

    /**
     * The latest moment that has been searched.
     *
     * @param znodes those that existed then; listed only if a gap may follow
     */
    private record End(int backup, Moment moment, SteppedReplay.@Nullable Stat top, PathList znodes) {}

    /** @param states oldest first */
    DeletionSearch(String top, List<Path> states, Progress progress, Consumer<String> remarks) {
        this.top = top;
        this.states = states;
        this.progress = progress;
        this.remarks = remarks;
        deletions = new Deletions(top);
    }

    void run() throws IOException {
        for (int i = 0; i < states.size(); i++) {
            Path state = states.get(i);
            End before = end;
            String conflict = before == null
                    ? null
                    : new HistoryCheck(progress, remark -> {}).conflictIn(List.of(states.get(before.backup()), state));
            try {
                PastState.observe(state, progress, new Pass(i, conflict));
            } catch (PastState.UnusableException e) {
                addProblem(state, String.valueOf(e.getMessage()));
            }
        }
        deletions.endAll();
    }

    /** What was searched; null if no backup is usable. */
    BackupReport.@Nullable Range range() {
        return first == null || end == null ? null : new BackupReport.Range(first, end.moment());
    }

    /** The top of the subtree when the backups ended; null if it did not exist then. */
    SteppedReplay.@Nullable Stat lastTop() {
        return end == null ? null : end.top();
    }

    /** Whether the backups of another history than the newest reach as far as this time. */
    boolean hasOtherHistoryAt(long timeMillis) {
        return timeMillis <= otherHistoryMillis;
    }

    /** Whether a znode is in the subtree or above it. */
    boolean concerns(String path) {
        return (SubtreeRestore.isBelow(path, top) || SubtreeRestore.isBelow(top, path))
                && !SubtreeRestore.isBelow(path, SubtreeRestore.SYSTEM);
    }

    /** The highest of all znodes that have had this path. */
    int highestCounter(String path) {
        return (int) counters.get(path, 0);
    }

    void sawCounter(String path, int counter) {
        if (counter != 0 && Integer.compareUnsigned(counter, highestCounter(path)) > 0) {
            counters.put(path, counter);
        }
    }

    private void addProblem(Path state, String problem) {
        if (!BackupFiles.isGone(state)) {
            problems.add(problem);
        }
    }

    /** The replay of one backup. */
    private final class Pass implements SteppedReplay.Observer {
        private final int backup;
        /** Why it does not continue the history so far, or null. */
        private final @Nullable String conflict;

        private @Nullable SubtreeWatcher watcher;

        Pass(int backup, @Nullable String conflict) {
            this.backup = backup;
            this.conflict = conflict;
        }

        @Override
        public void loaded(SteppedReplay replay, Moment start) {
            End before = end;
            boolean followsGap =
                    before != null && start.zxid() > before.moment().zxid();
            if (before == null) {
                first = start;
            } else {
                if (followsGap) {
                    bridgeGap(before, start, replay);
                }
                if (conflict != null) {
                    remarks.accept(conflict);
                    deletions.endAll();
                    otherHistoryMillis =
                            Math.max(otherHistoryMillis, before.moment().timeMillis());
                    end = null;
                }
            }
            if (end == null || followsGap) {
                forEachZnode(replay, (path, node) -> sawCounter(path, node.cversion));
            }
            long knownZxid = end == null ? -1 : end.moment().zxid();
            watcher = new SubtreeWatcher(DeletionSearch.this, backup, knownZxid, replay);
        }

        @Override
        public void changed(SteppedReplay replay, Command request, int eventType, String path, long zxid) {
            Objects.requireNonNull(watcher).changed(replay, request, eventType, path, zxid);
        }

        @Override
        public void afterRequest(SteppedReplay replay, long number, Command request, long timeMillis) {
            Objects.requireNonNull(watcher).afterRequest(replay, number, request, timeMillis);
        }

        @Override
        public void finished(SteppedReplay replay, BackupReport report) {
            Moment last = Objects.requireNonNull(report.range()).last();
            if (end == null || last.zxid() >= end.moment().zxid()) {
                PathList znodes = new PathList(lists);
                if (backup + 1 < states.size() && BackupFiles.zxidOf(states.get(backup + 1)) > last.zxid()) {
                    forEachZnode(replay, (path, node) -> znodes.add(path));
                }
                end = new End(backup, last, replay.stat(top), znodes);
            }
            if (report.problem() != null) {
                addProblem(report.file(), report.problem());
            }
        }
    }

    private void bridgeGap(End before, Moment start, SteppedReplay replay) {
        remarks.accept("no backup has the writes between " + before.moment() + " and " + start);
        deletions.endAll();
        List<String> above = new ArrayList<>();
        long znodes = 0;
        boolean withTop = false;
        while (!before.znodes().isEmpty()) {
            String path = before.znodes().remove();
            SteppedReplay.Stat stat = replay.stat(path);
            if (stat != null && stat.czxid() <= before.moment().zxid()) {
                continue;
            }
            if (SubtreeRestore.isBelow(path, top)) {
                log.add(new DeleteLog.Entry(before.backup(), DeleteLog.AFTER_END, deletions.nextNumber(), path));
                znodes++;
                withTop |= path.equals(top);
            } else {
                above.add(path);
            }
        }
        for (String path : above) { // last, because they are needed only as the parents of the others
            log.add(new DeleteLog.Entry(before.backup(), DeleteLog.AFTER_END, DeleteLog.NO_DELETION, path));
        }
        if (znodes > 0) {
            deletions.vanished(before.moment(), start, znodes, withTop);
        }
    }

    private void forEachZnode(SteppedReplay replay, BiConsumer<String, Node> visitor) {
        try (StoredTree tree = replay.tree()) {
            progress.begin("reading znodes", tree.nodeCount());
            tree.forEachNode((path, node) -> {
                if (concerns(path) && !Owner.isSession(node.owner)) {
                    visitor.accept(path, node);
                }
                progress.add(1);
            });
        }
    }

    @Override
    public void close() {
        try (deletions;
                log;
                counters) {
            lists.close();
        }
    }
}
