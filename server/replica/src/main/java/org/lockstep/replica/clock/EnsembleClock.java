package org.lockstep.replica.clock;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The ensemble's time: the median of the voters' wall clocks, kept as an offset from the monotonic clock so that a step
 * of the own wall clock does not move it.
 *
 * <p>The known clocks only bound the median, and the time moves no more than it must to stay within those bounds. When
 * one of three voters is down and the other two disagree, it therefore runs on from what was last agreed. A server that
 * starts then takes the agreed time from a voter. If no voter has one, the time is a guess.
 *
 * <p>Everything runs on the main event loop, except that any thread may call {@link #timeMillis}.
 */
@NullMarked
public final class EnsembleClock {
    /** A wall clock this close to the ensemble's time is used as it is: the difference is measuring error. */
    private static final long NOISE_MILLIS = 5;
    /** How long a timestamp is repeated to avoid going backwards. A larger gap is a correction or a wrong clock. */
    private static final long HOLD_MILLIS_MAX = 1000;

    private final LongSupplier nanoTime;
    private final LongSupplier wallMillis;
    private volatile long offsetMicros;
    private boolean agreed;
    /** How far the guess may be ahead. */
    private long doubtMicros;

    private long skewMillis;
    private long lastStampMillis;

    /**
     * What another voter has reported.
     *
     * @param agreed its ensemble time; null if that is only a guess
     */
    record Reading(Offset wall, @Nullable Offset agreed) {}

    public EnsembleClock(LongSupplier nanoTime, LongSupplier wallMillis) {
        this.nanoTime = nanoTime;
        this.wallMillis = wallMillis;
        offsetMicros = ownWall().low();
    }

    /** The ensemble's time, in milliseconds since 1970. */
    public long timeMillis() {
        long wall = wallMillis();
        long time = timeMicros() / 1000;
        return Math.abs(wall - time) <= NOISE_MILLIS ? wall : time;
    }

    /** The time that has certainly come. It is less than {@link #timeMillis} only while that is a guess. */
    public long earliestMillis() {
        return timeMillis() - doubtMicros / 1000;
    }

    /** The time for a new batch. Small differences between servers do not put it before a batch that was seen here. */
    public long stamp() {
        long now = timeMillis();
        if (now > lastStampMillis || lastStampMillis - now > HOLD_MILLIS_MAX) {
            lastStampMillis = now;
        }
        return lastStampMillis;
    }

    /** Notes the time of any server's batch, which was seen when {@link #timeMillis} was {@code nowMillis}. */
    public void onStamp(long stampMillis, long nowMillis) {
        if (stampMillis > lastStampMillis && stampMillis - nowMillis <= HOLD_MILLIS_MAX) {
            lastStampMillis = stampMillis;
        }
    }

    /** Whether the time stems from the clocks of a majority of the voters. */
    public boolean isAgreed() {
        return agreed;
    }

    /** How far this server's wall clock is ahead of the ensemble's time; negative if it is behind. */
    public long skewMillis() {
        return skewMillis;
    }

    /**
     * Adjusts the time.
     *
     * @param others the recent readings of other voters
     * @param voters the number of all voters
     */
    void update(List<Reading> others, int voters, boolean isVoter) {
        Offset own = ownWall();
        List<Offset> walls = new ArrayList<>(voters);
        if (isVoter) {
            walls.add(own);
        }
        others.forEach(reading -> walls.add(reading.wall()));
        long offset = follow(latestAgreed(others), walls, own);
        long earliest = walls.isEmpty() ? offset : Offset.median(walls).low();

        walls.addAll(Collections.nCopies(voters - walls.size(), Offset.UNKNOWN));
        Offset median = Offset.median(walls);
        offset = median.clamp(offset);
        agreed |= median.isPrecise();

        offsetMicros = offset;
        doubtMicros = agreed ? 0 : Math.max(0, offset - earliest);
        skewMillis = (own.clamp(offset) - offset) / 1000;
    }

    /**
     * The offset to use if the bounds of the median allow it. Where servers differ the later time wins, because a
     * suspended machine can fall behind, but a monotonic clock never jumps ahead.
     */
    private long follow(@Nullable Offset agreedElsewhere, List<Offset> walls, Offset own) {
        if (agreed) {
            return agreedElsewhere == null ? offsetMicros : Math.max(offsetMicros, agreedElsewhere.low());
        }
        if (agreedElsewhere != null) {
            agreed = agreedElsewhere.isPrecise();
            return agreedElsewhere.keepOrLow(own.low());
        }
        return walls.isEmpty()
                ? own.low()
                : Offset.ranked(walls, walls.size() / 2).keepOrLow(own.low());
    }

    private static @Nullable Offset latestAgreed(List<Reading> readings) {
        Offset latest = null;
        for (Reading reading : readings) {
            Offset offset = reading.agreed();
            if (offset != null && (latest == null || offset.low() > latest.low())) {
                latest = offset;
            }
        }
        return latest;
    }

    private Offset ownWall() {
        long before = monotonicMicros();
        long wall = wallMillis();
        return Offset.ofMillis(wall, before, monotonicMicros());
    }

    long monotonicMicros() {
        return Math.floorDiv(nanoTime.getAsLong(), 1000);
    }

    long wallMillis() {
        return wallMillis.getAsLong();
    }

    long timeMicros() {
        return monotonicMicros() + offsetMicros;
    }
}
