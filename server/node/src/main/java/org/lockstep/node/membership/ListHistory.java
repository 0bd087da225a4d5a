package org.lockstep.node.membership;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.config.ConfigException;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * Since when each voter has had the list that it is configured with. This tells an operator's edit from a file that is
 * merely out of date. It is part of the replicated state, so it outlives restarts and replaced disks.
 *
 * <p>A voter has one entry for versioned dynamic files and one for other files. A container that goes back from the
 * files that this server wrote to its unchanged template has therefore not been edited.
 *
 * @param initial the membership until the first change; null if it is not recorded
 */
@NullMarked
record ListHistory(@Nullable ConfiguredList initial, List<Entry> entries) {
    /** The age of a list that is no operator's request at all. */
    static final long NEVER = -1;

    /** The age of an edit before the first change: below every real version, but not that of a first list. */
    private static final long EDITED_BEFORE_FIRST_CHANGE = 1;

    static final ListHistory EMPTY = new ListHistory(null, List.of());

    private static final int FORMAT = 1;

    /**
     * @param since the published membership version when the list appeared; 0 if no edit is known
     */
    record Entry(int serverId, ConfiguredList list, long since) {
        boolean isPlaceOf(int id, ConfiguredList other) {
            return serverId == id && (list.fileVersion() == 0) == (other.fileVersion() == 0);
        }
    }

    /**
     * The {@link Entry#since} of a list that {@link #updated} has seen; {@link #NEVER} for a server that does not vote.
     */
    long since(int serverId, ConfiguredList list) {
        Entry entry = find(serverId, list);
        return entry == null ? NEVER : entry.since();
    }

    /** Whether this voter already had this list before the membership {@code version} was published. */
    boolean predates(int serverId, ConfiguredList list, long version) {
        Entry entry = find(serverId, list);
        // The entry for its other kind of file may show that the voter has left those hosts to a clone.
        return entry != null
                && entry.since() < version
                && list.matches(entry.list())
                && entries.stream()
                        .filter(each -> each.serverId() == serverId)
                        .allMatch(each -> TrustedAddresses.overlap(list, each.list()));
    }

    private @Nullable Entry find(int serverId, ConfiguredList list) {
        return entries.stream()
                .filter(entry -> entry.isPlaceOf(serverId, list))
                .findFirst()
                .orElse(null);
    }

    /**
     * This history with the voters' current lists, and without servers that no longer vote.
     *
     * @param lists by server id, of the servers that are reachable
     * @param published the membership in force, and its version
     * @param moved whether the servers run elsewhere than {@code published} says. A list of other hosts is then an
     *     edit, whatever kind of file it is in
     */
    ListHistory updated(
            Collection<Integer> voterIds, Map<Integer, ConfiguredList> lists, ConfiguredList published, boolean moved) {
        List<Entry> next = new ArrayList<>(entries);
        next.removeIf(entry -> !voterIds.contains(entry.serverId()));
        lists.forEach((id, list) -> {
            Entry known = find(id, list);
            boolean unchanged = known != null
                    && known.list().fileVersion() == list.fileVersion()
                    && known.list().matches(list);
            if (voterIds.contains(id) && moved && !TrustedAddresses.overlap(list, published)) {
                next.removeIf(entry -> entry.serverId() == id);
                next.add(new Entry(id, list, published.fileVersion()));
            } else if (voterIds.contains(id) && !unchanged) {
                next.remove(known);
                next.add(new Entry(id, list, dated(known, list, published)));
            }
        });
        next.sort(Comparator.comparingInt(Entry::serverId)
                .thenComparingLong(entry -> entry.list().fileVersion()));
        return new ListHistory(initial, next);
    }

    private static long dated(@Nullable Entry known, ConfiguredList list, ConfiguredList published) {
        long version = published.fileVersion();
        if (version != 0 && list.fileVersion() == version) {
            return list.matches(published) ? NEVER : version; // the file that a server wrote last, or an edit of it
        }
        if (known != null && known.list().fileVersion() == list.fileVersion()) {
            return Math.max(version, EDITED_BEFORE_FIRST_CHANGE);
        }
        return version != 0 && list.fileVersion() != 0 ? NEVER : 0;
    }

    ListHistory withInitial(@Nullable ConfiguredList list) {
        return new ListHistory(list, entries);
    }

    byte[] encode() {
        JuteWriter out = new JuteWriter()
                .writeInt(FORMAT)
                .writeString(initial == null ? null : initial.text())
                .writeInt(entries.size());
        entries.forEach(entry ->
                out.writeInt(entry.serverId()).writeString(entry.list().text()).writeLong(entry.since()));
        return out.toByteArray();
    }

    static ListHistory decode(byte[] stored) {
        if (stored.length == 0) {
            return EMPTY;
        }
        try {
            JuteReader in = new JuteReader(stored);
            int format = in.readInt();
            if (format != FORMAT) {
                throw new MalformedRecordException("it has format " + format + ", but this server supports " + FORMAT);
            }
            String initial = in.readString();
            List<Entry> entries = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                entries.add(new Entry(in.readInt(), ConfiguredList.parse(in.readString()), in.readLong()));
            }
            return new ListHistory(initial == null ? null : ConfiguredList.parse(initial), entries);
        } catch (MalformedRecordException | ConfigException e) {
            throw new IllegalStateException(
                    "cannot read the record of the configured server lists: " + e.getMessage(), e);
        }
    }
}
