package org.lockstep.frontend.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.config.ThrottleConfig;

class TokenBucketTest {
    @Test
    void tokensComeBackWithTimeUpToTheBrim() throws Exception {
        TokenBucket bucket = new TokenBucket(new ThrottleConfig.Bucket(5, 100, 2, -1, 0.02, 0.002, 0, 1, 1), 1, 0);
        assertEquals(
                List.of(5, 0, 2, 5),
                List.of(taken(bucket, 0), taken(bucket, 99), taken(bucket, 101), taken(bucket, 9000)));
    }

    @Test
    void aBucketThatRanEmptyRefusesAtRandomUntilItIsFull() throws Exception {
        TokenBucket bucket = new TokenBucket(new ThrottleConfig.Bucket(1000, 100, 900, 10, 0.5, 0.5, 0, 1, 1), 1, 0);
        assertEquals(1000, taken(bucket, 0));
        assertEquals(0, taken(bucket, 11));
        assertEquals(500, taken(bucket, 100), 60);
        assertEquals(1000, taken(bucket, 200));
    }

    /** Of a thousand that come at once. */
    private static int taken(TokenBucket bucket, long nowMillis) {
        int count = 0;
        for (int i = 0; i < 1000; i++) {
            count += bucket.take(nowMillis) ? 1 : 0;
        }
        return count;
    }
}
