package org.lockstep.state.cache;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.lockstep.state.Node;
import org.lockstep.state.Turn;
import org.lockstep.wire.Paths;

/**
 * The {@link Survey surveys} that are kept, within bounds: whoever asks for the same again and again must not have it done again
 * and again, also when it changes in between. Not thread-safe.
 */
public final class BroadAnswers {
    /** Each of them looks at every node that comes or goes. */
    private static final int COUNTS_MAX = 16;

    private final Overlay overlay;
    private final long listingBytesMax;
    /** The one not asked for longest first, as in {@link #counts}. */
    private final Map<String, Listing> listings = new LinkedHashMap<>();
    private final Map<String, SubtreeCount> counts = new LinkedHashMap<>();
    /** Replaced instead of changed, because a stream may be closed while they follow a change. */
    private List<ChildStream> streams = List.of();
    /** Replaced instead of changed, as {@link #streams} is. */
    private List<TreeSnapshot> snapshots = List.of();
    private long listingBytes;

    BroadAnswers(Overlay overlay, long listingBytesMax) {
        this.overlay = overlay;
        this.listingBytesMax = listingBytesMax;
    }

    public boolean hasListing(String path) {
        return isDone(listings.get(path));
    }

    /** As {@link #hasListing}, but false for one that was too large to keep. */
    boolean hasNames(String path) {
        return hasListing(path) && listings.get(path).names() != null;
    }

    public boolean hasListingWithKinds(String path) {
        return hasListing(path) && listings.get(path).withKinds && !listings.get(path).isWorthRetrying();
    }

    public boolean keeps(Listing listing) {
        return listings.get(listing.path) == listing;
    }

    public boolean hasCount(String path) {
        return isDone(counts.get(path));
    }

    private static boolean isDone(Survey survey) {
        return survey != null && survey.isDone();
    }

    /** The listing that is kept, or a new one; {@link #goOn} completes it. */
    public Listing listing(String path) {
        return listing(path, false);
    }

    /** As {@link #listing}, with {@link Listing#kinds}. It replaces a listing without them. */
    public Listing listingWithKinds(String path) {
        Listing kept = listings.get(path);
        if (kept != null && !kept.withKinds) {
            drop(kept);
        }
        return listing(path, true);
    }

    /** As {@link #listingWithKinds}, for a caller that works in time slices. It also replaces one that may fit by now. */
    public Listing retriedListingWithKinds(String path) {
        Listing kept = listings.get(path);
        if (kept != null && kept.isWorthRetrying()) {
            drop(kept);
        }
        return listingWithKinds(path);
    }

    private Listing listing(String path, boolean withKinds) {
        Listing listing = listings.remove(path);
        if (listing == null) {
            listing = new Listing(overlay, path, listingBytesMax, withKinds);
            listingBytes += listing.costBytes();
        }
        listings.put(path, listing);
        if (listing.names() != null) { // one that was too large is tried again when much has changed
            listing.unaskedChanges = 0;
        }
        return listing;
    }

    /** As {@link #listing}, for the number of nodes below {@code path}. */
    public SubtreeCount count(String path) {
        SubtreeCount count = counts.remove(path);
        if (count != null && count.count() == SubtreeCount.TOO_LARGE) {
            return count; // it is reported once, and the next request counts again
        }
        if (counts.size() == COUNTS_MAX) {
            drop(counts.values().iterator().next());
        }
        count = count == null ? new SubtreeCount(overlay, path) : count;
        counts.put(path, count);
        count.unaskedChanges = 0;
        return count;
    }

    /** As {@link Survey#goOn}; other listings go when this one needs their room. */
    public boolean goOn(Survey survey, Turn turn) {
        if (!(survey instanceof Listing listing)) {
            return survey.goOn(turn);
        }
        if (listings.remove(listing.path, listing)) {
            listings.put(listing.path, listing); // the last to go
        }
        long before = listing.costBytes();
        listing.goOn(turn);
        charge(listing.costBytes() - before);
        return listing.isDone();
    }

    void addStream(ChildStream stream) {
        streams = Stream.concat(streams.stream(), Stream.of(stream)).toList();
    }

    void removeStream(ChildStream stream) {
        streams = streams.stream().filter(other -> other != stream).toList();
    }

    void addSnapshot(TreeSnapshot snapshot) {
        snapshots = Stream.concat(snapshots.stream(), Stream.of(snapshot)).toList();
    }

    void removeSnapshot(TreeSnapshot snapshot) {
        snapshots = snapshots.stream().filter(other -> other != snapshot).toList();
    }

    /** {@code entry} is about to get the node {@code next}, or to lose its node if that is null. */
    void beforeChange(Entry entry, Node next) {
        if (!snapshots.isEmpty()) {
            for (TreeSnapshot snapshot : snapshots) {
                snapshot.follow(entry, next);
            }
        }
        if (!counts.isEmpty()) {
            int before = entry.node() == null ? 0 : entry.node().childCount;
            int after = next == null ? 0 : next.childCount;
            if (before != after) {
                counts.values().removeIf(count -> !count.follow(entry.path, before, after));
            }
        }
    }

    /** {@code child} has come or gone. */
    void follow(Entry parent, Entry child) {
        if (!streams.isEmpty()) {
            for (ChildStream stream : streams) {
                if (stream.path().equals(parent.path)) {
                    stream.follow(child);
                }
            }
        }
        Listing listing = listings.isEmpty() ? null : listings.get(parent.path);
        if (listing != null) {
            long before = listing.costBytes();
            listing.follow(child);
            charge(listing.costBytes() - before);
            if (listing.isOutworn()) {
                drop(listing);
            }
        }
    }

    /** The node at {@code path} stays, but may have another ACL. */
    void followAcl(String path, Node node) {
        Listing listing = listings.isEmpty() || path.length() == 1 ? null : listings.get(Paths.parentOf(path));
        if (listing != null) {
            long before = listing.costBytes();
            listing.followKind(path, node);
            charge(listing.costBytes() - before);
        }
    }

    private void charge(long bytes) {
        listingBytes += bytes;
        while (listingBytes > listingBytesMax) {
            drop(listings.values().iterator().next());
        }
    }

    /** It is not kept any more, if it still was. */
    public void drop(Survey survey) {
        if (survey instanceof Listing listing && listings.remove(listing.path, listing)) {
            listingBytes -= listing.costBytes();
        }
        counts.remove(survey.path, survey);
        survey.giveUp();
    }

    /** For when nodes come that do not have as many children as they say. */
    public void dropCounts() {
        List.copyOf(counts.values()).forEach(this::drop);
    }
}
