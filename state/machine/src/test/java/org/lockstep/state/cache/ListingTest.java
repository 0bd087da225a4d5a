package org.lockstep.state.cache;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.state.AclList;
import org.lockstep.state.MapBase;
import org.lockstep.state.Node;

class ListingTest {
    private static final int BYTES_MAX = 100_000;
    private static final Node NODE = new Node(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, AclList.OPEN, null);

    /** A page begins between two long names, and a short one keeps it when both are gone. */
    @Test
    void whatIsLeftOfLongNamesCounts() {
        Listing listing = new Listing(new Overlay(new MapBase(), BYTES_MAX), "/p", BYTES_MAX, false);
        for (int i = 199; i >= 100; i--) {
            String stem = "/p/" + i;
            String longer = stem + "m".repeat(BYTES_MAX / 10);
            for (String path : List.of(stem + "a", stem + "b", stem + "c", stem + "z", longer + 1, longer + 2)) {
                listing.follow(new Entry(path, NODE));
            }
            for (String path : List.of(stem + "a", stem + "b", stem + "c", longer + 1, longer + 2)) {
                listing.follow(new Entry(path, null));
            }
        }
        assertNull(listing.names(), "it keeps ten times what it may");
    }
}
