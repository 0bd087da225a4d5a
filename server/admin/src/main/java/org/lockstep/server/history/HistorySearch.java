package org.lockstep.server.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.state.TimedTurns;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.journal.BackwardScan;
import org.lockstep.state.journal.Journal;
import org.lockstep.state.journal.JournalRecord;

/** Searches the journal in short tasks on the main event loop, so that clients are served in between. */
@NullMarked
public final class HistorySearch {
    public static final int DEFAULT_LIMIT = 100;
    public static final int LIMIT_MAX = 10_000;

    private static final int PATH_CHARS_MAX = 1 << 20;
    /** A search occupies one of the admin server's few threads. */
    private static final long SEARCH_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final String path;
    private final int limit;
    private final Journal journal;
    private final BackwardScan scan;
    private final Visibility visibility;
    private final TimedTurns turns = new TimedTurns(System::nanoTime);
    private final long startNanos = System.nanoTime();
    private final List<JournalRecord> changes = new ArrayList<>();
    /** What the scan has found in one turn. Checking it against the ACLs can take many more. */
    private final Queue<JournalRecord> unchecked = new ArrayDeque<>();

    private boolean scanned;
    private int pathChars;
    private boolean truncated;
    private boolean hasHidden;
    private @Nullable History result;

    private HistorySearch(Journal journal, String path, int limit, Identities caller) {
        this.journal = journal;
        this.path = path;
        this.limit = limit;
        scan = new BackwardScan(journal, path, Long.MAX_VALUE);
        visibility = new Visibility(path, caller);
    }

    /**
     * Returns at most {@code limit} changes at and below the valid path {@code path}, or null if the server does not
     * serve or has no journal. Blocks, so it must not run on the main event loop.
     */
    public static @Nullable History run(Facts facts, String path, int limit, Identities caller) {
        HistorySearch search = facts.ask(
                server -> hasJournal(server) ? new HistorySearch(server.journal(), path, limit, caller) : null);
        while (search != null && Boolean.TRUE.equals(facts.ask(search::advance))) {
            if (search.result != null) {
                return search.result;
            }
        }
        return null;
    }

    private static boolean hasJournal(ServerFacts server) {
        return server.isServing() && server.journal().isEnabled();
    }

    /** Returns false if the search cannot go on, for example because the server has reopened its state. */
    private boolean advance(ServerFacts server) {
        if (!hasJournal(server) || server.journal() != journal) {
            return false;
        }
        Turn turn = turns.get();
        if (unchecked.isEmpty()) {
            scanned = scan.advance(turn, unchecked::add);
        }
        while (!unchecked.isEmpty() && !truncated) {
            JournalRecord record = unchecked.remove();
            visit(record, server);
            if (turn.isOver(record.path().length())) { // each ancestor is looked up
                break;
            }
        }
        boolean finished = scanned && unchecked.isEmpty();
        truncated |= !finished && System.nanoTime() - startNanos > SEARCH_NANOS_MAX;
        if (finished || truncated) {
            Boolean hidden = visibility.mayKnowOfRoot(server) ? hasHidden : null;
            result = new History(
                    path, changes, truncated, hidden, journal.completeAfterZxid(), journal.oldestTimeMillis());
        }
        return true;
    }

    private void visit(JournalRecord record, ServerFacts server) {
        if (!visibility.allows(record, server)) {
            hasHidden = true;
            truncated = visibility.isFull();
        } else if (changes.size() == limit || pathChars > PATH_CHARS_MAX) {
            truncated = true;
        } else {
            changes.add(record);
            pathChars += record.path().length();
        }
    }
}
