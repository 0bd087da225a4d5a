package org.lockstep.replica.clock;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Message;

/**
 * Queries the voters' clocks for the {@link EnsembleClock}, and answers the queries of others. The ordering protocol
 * never sees these messages, and nothing waits for them.
 */
@NullMarked
public final class ClockExchange {
    private static final long TICK_MICROS = 100_000;
    private static final long QUERY_MICROS = 500_000;
    private static final long EXPIRY_MICROS = 4 * QUERY_MICROS;

    private final EnsembleClock clock;
    private final int selfId;
    private final Supplier<List<Integer>> voterIds;
    private final Sender sender;
    private final SkewLog log;
    private final Map<Integer, Sample> samples = new HashMap<>();
    private long tickedAt;
    private long queriedAt;

    /** Sends a message to another server, or drops it. */
    public interface Sender {
        void send(int serverId, Message message);
    }

    private record Sample(EnsembleClock.Reading reading, long receivedAt) {}

    public ClockExchange(
            EnsembleClock clock, SkewLog log, int selfId, Supplier<List<Integer>> voterIds, Sender sender) {
        this.clock = clock;
        this.log = log;
        this.selfId = selfId;
        this.voterIds = voterIds;
        this.sender = sender;
        tickedAt = clock.monotonicMicros() - TICK_MICROS;
        queriedAt = tickedAt - QUERY_MICROS;
    }

    /** To be called often. */
    public void tick() {
        long now = clock.monotonicMicros();
        if (now - tickedAt < TICK_MICROS) {
            return;
        }
        tickedAt = now;
        update(now);
        log.check(clock.skewMillis(), clock.isAgreed(), now);
        boolean queryAll = now - queriedAt >= QUERY_MICROS || !clock.isAgreed();
        if (queryAll) {
            queriedAt = now;
        }
        for (int serverId : voterIds.get()) {
            if (serverId != selfId && (queryAll || !samples.containsKey(serverId))) {
                query(serverId);
            }
        }
    }

    /**
     * To be called before anything else is sent on a new connection. The reading then arrives before whatever lets this
     * server serve, so that its first writes have the ensemble's time.
     */
    public void query(int serverId) {
        sender.send(serverId, new Message.ClockQuery(clock.monotonicMicros()));
    }

    public void onMessage(int serverId, Message.Clock message) {
        switch (message) {
            case Message.ClockQuery query -> {
                long agreedMicros = clock.isAgreed() ? clock.timeMicros() : Message.ClockReading.NOT_AGREED;
                sender.send(serverId, new Message.ClockReading(query.sentAt(), clock.wallMillis(), agreedMicros));
            }
            case Message.ClockReading reading -> onReading(serverId, reading);
        }
    }

    private void onReading(int serverId, Message.ClockReading reading) {
        long now = clock.monotonicMicros();
        Offset wall = Offset.ofMillis(reading.wallMillis(), reading.queriedAt(), now);
        Offset agreed = reading.agreedMicros() == Message.ClockReading.NOT_AGREED
                ? null
                : Offset.ofMicros(reading.agreedMicros(), reading.queriedAt(), now);
        Sample last = samples.get(serverId);
        // A reading that a pause has delayed says less than the one before it.
        if (wall.isPrecise() || last == null || !last.reading().wall().isPrecise()) {
            samples.put(serverId, new Sample(new EnsembleClock.Reading(wall, agreed), now));
        }
        update(now);
    }

    private void update(long now) {
        // Until a time is agreed, only the last readings keep this server from trusting its own clock.
        if (clock.isAgreed()) {
            samples.values().removeIf(sample -> now - sample.receivedAt() > EXPIRY_MICROS);
        }
        List<Integer> voters = voterIds.get();
        List<EnsembleClock.Reading> readings = new ArrayList<>();
        for (int serverId : voters) {
            Sample sample = samples.get(serverId);
            if (sample != null) {
                readings.add(sample.reading());
            }
        }
        clock.update(readings, voters.size(), voters.contains(selfId));
    }
}
