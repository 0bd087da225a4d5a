package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.sim.SimConfig.MILLI;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Slot;

/**
 * What a bad link does to one direction of a TCP connection. Simulated slots are all tiny, so one in 50 counts as
 * large.
 *
 * @param lossPercent a lost message is retransmitted, and all later ones wait for it
 * @param nanosPerSlot how long a slot occupies the link
 * @param dropsLarge a large slot blocks the connection until that breaks
 */
record LinkQuality(int lossPercent, long nanosPerSlot, boolean dropsLarge) {
    static final LinkQuality GOOD = new LinkQuality(0, 0, false);
    static final LinkQuality LOSSY = new LinkQuality(2, 0, false);
    static final LinkQuality NARROW = new LinkQuality(0, 15 * MILLI, false);
    static final LinkQuality DROPS_LARGE = new LinkQuality(0, 0, true);

    /** Later packets reveal most losses. The others take TCP's shortest retransmission timeout. */
    long retransmissionNanos(SplittableRandom random) {
        if (lossPercent == 0 || random.nextInt(100) >= lossPercent) {
            return 0;
        }
        return random.nextInt(30) == 0 ? 205 * MILLI : random.nextLong(2 * MILLI, 15 * MILLI);
    }

    long transmissionNanos(Message message) {
        return nanosPerSlot == 0 ? 0 : nanosPerSlot * slotsOf(message).size();
    }

    boolean blocks(Message message) {
        return dropsLarge
                && (message instanceof Message.Transfer
                        || slotsOf(message).stream().anyMatch(slot -> Arrays.hashCode(slot.payload()) % 50 == 0));
    }

    private static List<Slot> slotsOf(Message message) {
        if (message instanceof Message.Feed feed) {
            return feed.slots();
        }
        return message instanceof Message.Data data ? List.of(data.slot()) : List.of();
    }
}
