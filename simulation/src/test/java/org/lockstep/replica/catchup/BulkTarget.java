package org.lockstep.replica.catchup;

import java.util.Arrays;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.fuzz.Target;

/** What travels beside the order to a server that is behind: the head of a stream, or parts of the order. */
public final class BulkTarget implements Target {
    private static final int RANGE_BYTES_MAX = 1 << 20;

    @Override
    public boolean take(byte[] input) {
        return isHead(input) | isOrder(input);
    }

    private static boolean isHead(byte[] input) {
        try {
            BulkHead head = BulkHead.decode(input);
            if (!Arrays.equals(input, head.encode())) {
                throw new AssertionError(head + " has another form, too");
            }
            return true;
        } catch (MalformedMessageException e) {
            return false;
        }
    }

    private static boolean isOrder(byte[] input) {
        PartReader reader = new PartReader(RANGE_BYTES_MAX);
        int piece = 1 + input.length / 3;
        try {
            for (int at = 0; at < input.length; at += piece) {
                reader.takeRanges(Arrays.copyOfRange(input, at, Math.min(input.length, at + piece)));
            }
            return input.length > 0 && reader.isAtEnd();
        } catch (MalformedMessageException e) {
            return false;
        }
    }
}
