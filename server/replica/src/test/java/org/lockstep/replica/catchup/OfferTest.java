package org.lockstep.replica.catchup;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class OfferTest {
    private final Offer offer = new Offer(null, 1000, 300);

    @Test
    void itIsNotRepeatedWhileItsHandshakeRuns() {
        assertFalse(offer.mayBeRepeated(9000));
        offer.failed();
        assertTrue(offer.mayBeRepeated(9000));
    }

    @Test
    void aQuickOneIsRepeatedAfterTheShortestPause() {
        offer.arrived(1005);
        assertFalse(offer.mayBeRepeated(1299));
        assertTrue(offer.mayBeRepeated(1300));
    }

    @Test
    void aSlowOneLeavesTimeForTheHandshakesThatFollow() {
        offer.arrived(1500);
        assertFalse(offer.mayBeRepeated(2999));
        assertTrue(offer.mayBeRepeated(3000));
    }
}
