package org.lockstep.frontend.admission;

import java.util.SplittableRandom;
import org.lockstep.frontend.config.ThrottleConfig;

/**
 * Bounds the rate of handshakes of one kind. While it keeps running empty a growing share is refused at random (BLUE), if that is
 * asked for: else those would always lose whose retries come just behind the others'. On the main event loop.
 */
final class TokenBucket {
    private final ThrottleConfig.Bucket rules;
    private final SplittableRandom random;
    /** In units of weight, as {@link #capacity} and {@link #level}. */
    private final int cost;
    private final double capacity;
    private double level;
    private double dropChance;
    private long filledMillis;
    private long adjustedMillis;

    /** @param cost the weight of a handshake */
    TokenBucket(ThrottleConfig.Bucket rules, int cost, long nowMillis) {
        this.rules = rules;
        this.cost = cost;
        this.random = new SplittableRandom(nowMillis);
        this.capacity = (double) rules.tokens() * rules.newWeight();
        this.level = capacity;
        this.filledMillis = nowMillis;
        this.adjustedMillis = nowMillis;
    }

    /** Whether one more may come; {@code nowMillis} is monotonic. */
    boolean take(long nowMillis) {
        if (rules.tokens() == 0) {
            return true;
        }
        long fills = Math.max(0, nowMillis - filledMillis) / rules.fillMillis();
        filledMillis += fills * rules.fillMillis();
        level = Math.min(capacity, level + (double) fills * rules.fillCount() * rules.newWeight());
        if (rules.freezeMillis() >= 0 && nowMillis - adjustedMillis > rules.freezeMillis()) {
            adjustedMillis = nowMillis;
            adjustChance();
        }
        if (level < cost || random.nextDouble() < dropChance) {
            return false;
        }
        level -= cost;
        return true;
    }

    /** The tokens that were missing after the last handshake. */
    long deficit() {
        return Math.round(capacity - level);
    }

    double dropChance() {
        return dropChance;
    }

    private void adjustChance() {
        if (level < cost) {
            dropChance = Math.min(1, dropChance + rules.dropIncrease());
        } else if (capacity - level <= capacity * rules.decreaseRatio()) {
            dropChance = Math.max(0, dropChance - rules.dropDecrease());
        }
    }
}
