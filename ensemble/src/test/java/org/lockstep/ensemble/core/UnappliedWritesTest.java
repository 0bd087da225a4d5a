package org.lockstep.ensemble.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UnappliedWritesTest {
    private static final int EVERYTHING = 99;

    private int looks;
    private final UnappliedWrites writes = new UnappliedWrites(this::tell);

    @BeforeEach
    void beginFirstView() {
        writes.viewBegan(1);
    }

    /** Each byte is the hash of a path. */
    private void tell(byte[] payload) {
        looks++;
        for (byte hash : payload) {
            if (hash == EVERYTHING) {
                writes.touchEverything();
            } else {
                writes.touch(hash);
            }
        }
    }

    private static Position at(long viewId, int index, int rank) {
        return new Position(viewId, index, rank);
    }

    private void receive(Position position, int... hashes) {
        byte[] payload = new byte[hashes.length];
        for (int i = 0; i < hashes.length; i++) {
            payload[i] = (byte) hashes[i];
        }
        writes.received(List.of(new Effect.Secure(new Slot(position, payload))));
    }

    /** The own row goes out: up to here the slots of this sender are secured. */
    private void tell(Position position) {
        writes.told(row(position, false));
    }

    private static Row row(Position position, boolean wedged) {
        long[] secured = {-1, -1};
        secured[position.rank()] = position.index();
        return new Row(position.viewId(), 0, -1, -1, secured, secured, -1, -1, 0, 0, wedged, false);
    }

    private boolean waits(int hash) {
        return !writes.isApplied(writes.viewId(), writes.lastTouching(hash));
    }

    @Test
    void aReadWaitsForWhatTheOthersKnowToBeSecuredHereAndTouchesItsPath() {
        receive(at(1, 0, 0), 7);
        assertTrue(writes.isEmpty(), "nobody can have seen what this member has not told to be secured");
        assertFalse(waits(7));

        tell(at(1, 0, 0));
        assertFalse(writes.isEmpty());
        assertTrue(waits(7));
        assertFalse(waits(8));

        writes.applied(at(1, 0, 0));
        assertTrue(writes.isEmpty());
        assertFalse(waits(7));
    }

    /** So many hashes that they share cells, in slots that come out of their order. */
    @Test
    void noWriteIsMissedInACellThatIsShared() {
        Random random = new Random(1);
        int[][] hashes = new int[40][];
        Arrays.setAll(hashes, slot -> random.ints(50, 0, 3000).map(number -> number * number).toArray());
        UnappliedWrites[] many = new UnappliedWrites[1];
        many[0] = new UnappliedWrites(payload -> Arrays.stream(hashes[payload[0]]).forEach(many[0]::touch));
        for (int i = 0; i < hashes.length; i++) {
            int slot = i ^ 1;
            many[0].received(List.of(new Effect.Secure(new Slot(at(1, slot / 2, slot % 2), new byte[] {(byte) slot}))));
        }
        many[0].toldAll();
        for (int slot = 0; slot < hashes.length; slot++) {
            for (int hash : hashes[slot]) {
                assertTrue(many[0].lastTouching(hash) >= Order.of(slot / 2, slot % 2), "slot " + slot);
            }
        }
    }

    @Test
    void oneWriteHoldsNoReadOfAnotherPath() {
        receive(at(1, 0, 0), 7);
        tell(at(1, 0, 0));
        assertEquals(List.of(7), IntStream.range(0, 100_000).filter(this::waits).boxed().toList());
    }

    @Test
    void itWaitsForTheLastSuchSlotInTheOrderOfAllSenders() {
        receive(at(1, 3, 0), 7);
        receive(at(1, 2, 1), 7, 8);
        receive(at(1, 4, 0), 9);
        tell(at(1, 4, 0));
        assertTrue(waits(7));
        assertFalse(waits(8), "of the other sender nothing was told");
        tell(at(1, 2, 1));
        assertEquals(Order.of(3, 0), writes.lastTouching(7));
        assertEquals(Order.of(2, 1), writes.lastTouching(8));
        assertEquals(Order.of(4, 0), writes.last());
        writes.applied(at(1, 2, 1));
        assertTrue(waits(7));
        assertFalse(waits(8));
    }

    @Test
    void whatMayTouchAnythingIsWaitedForByAll() {
        receive(at(1, 0, 0), EVERYTHING);
        receive(at(1, 1, 0), 7);
        tell(at(1, 1, 0));
        assertEquals(Order.of(0, 0), writes.lastTouching(8));
        assertEquals(Order.of(1, 0), writes.lastTouching(7));
    }

    @Test
    void noSlotIsLookedAtWhenNobodyReads() {
        for (int i = 0; i < 10; i++) {
            receive(at(1, i, 0), 7);
            tell(at(1, i, 0));
            writes.applied(at(1, i, 0));
        }
        assertFalse(waits(7));
        assertEquals(0, looks);
    }

    @Test
    void aViewEndsWhateverWasAwaitedInIt() {
        receive(at(1, 5, 0), 7);
        tell(at(1, 5, 0));
        long awaited = writes.lastTouching(7);
        receive(at(2, 0, 1), 8);
        assertFalse(writes.isApplied(1, awaited), "a slot of the next view comes before its beginning");
        assertTrue(waits(7));
        assertFalse(waits(9), "no slot of either view touches it");
        writes.applied(at(1, 5, 0));
        writes.viewBegan(2);
        assertTrue(writes.isApplied(1, awaited));
        tell(at(1, 6, 0));
        assertTrue(writes.isEmpty());
        tell(at(2, 0, 1));
        assertTrue(waits(8));
        assertFalse(waits(7));
    }

    @Test
    void aReadThatAlreadyWaitsNeedsNoMoreOfTheOldViewThanBefore() {
        receive(at(1, 0, 0), 7);
        receive(at(1, 1, 0), 8);
        tell(at(1, 1, 0));
        long untouched = writes.lastTouching(9);
        long first = writes.lastTouching(7);
        long second = writes.lastTouching(8);
        receive(at(2, 0, 1), 6);
        assertTrue(writes.isApplied(1, untouched), "it waited only for a lease");
        assertFalse(writes.isApplied(1, first));
        writes.applied(at(1, 0, 0));
        assertTrue(writes.isApplied(1, first));
        assertFalse(writes.isApplied(1, second));
    }

    @Test
    void whatOthersMayHaveWithoutAWordIsWaitedForToo() {
        receive(at(1, 0, 0), 7);
        receive(at(1, 0, 1), 8);
        writes.toldAll();
        assertTrue(waits(7));
        assertTrue(waits(8));
        receive(at(1, 1, 0), 9);
        assertFalse(waits(9), "it came later");
    }

    @Test
    void whenTheMemberWedgesAllThatHasComeMayBeSeenElsewhere() {
        receive(at(1, 0, 0), 7);
        receive(at(1, 0, 1), 8);
        assertFalse(waits(7));
        writes.told(row(at(1, -1, 0), true));
        assertTrue(waits(7));
        assertTrue(waits(8));
    }
}
