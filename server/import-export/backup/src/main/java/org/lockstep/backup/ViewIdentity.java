package org.lockstep.backup;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * Identifies the newest view that a continuous backup knows. The id is not enough, because restored disks reuse it.
 *
 * @param members a hash of the members' random incarnations, which tells views apart even below feature level 5
 * @param histories the names of the histories that the view descends from; the last is its own
 */
@NullMarked
public record ViewIdentity(long viewId, String members, List<String> histories) {
    /** What {@link ViewRecord#historyName} calls the views before the first history. */
    private static final String NO_HISTORY = "0";

    static ViewIdentity of(ViewRecord view) {
        List<String> histories = new ArrayList<>(List.of(NO_HISTORY));
        view.lineage().histories().forEach(history -> histories.add(view.historyName(history.firstViewId())));
        long members = view.members().stream().mapToLong(MemberId::incarnation).sum();
        return new ViewIdentity(view.viewId(), Long.toHexString(members), histories);
    }

    /** Null unless {@link #text} wrote it. Older releases send none. */
    public static @Nullable ViewIdentity parse(@Nullable String text) {
        if (text == null || !text.matches("\\d{1,10}(\\.[0-9a-f]{1,16}){2,100}")) {
            return null;
        }
        List<String> parts = List.of(text.split("\\."));
        return new ViewIdentity(Long.parseLong(parts.get(0)), parts.get(1), parts.subList(2, parts.size()));
    }

    String text() {
        return viewId + "." + members + "." + String.join(".", histories);
    }

    /** Whether {@code other} is certainly neither this view, nor one of its ancestors or descendants. */
    public boolean conflictsWith(ViewRecord other) {
        if (other.viewId() == viewId) {
            return !equals(of(other));
        }
        if (other.viewId() < viewId) {
            return !histories.contains(other.historyName(other.viewId()));
        }
        String history = other.historyName(viewId);
        return history != null && !history.equals(histories.get(histories.size() - 1));
    }
}
