package org.lockstep.ensemble.core.context;

import static org.lockstep.ensemble.core.health.Baseline.NOTICEABLE_NANOS;
import static org.lockstep.ensemble.core.health.Baseline.UNKNOWN;
import static org.lockstep.ensemble.core.health.Baseline.USUAL_SILENCE_NANOS;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.health.Baseline;
import org.lockstep.ensemble.core.health.Observation;

/**
 * Measures how long each voter has been silent, how far away it is, how long it has held up commits, and what delays
 * are usual. It affects only speed: a wrong measurement costs a view change.
 *
 * <p>Its clock leaves out the time in which this process did not run, because nobody could be heard then. Silence
 * counts only while this process is {@linkplain Schedule watchful}, because only then does it ping quiet servers.
 */
@NullMarked
public final class LagMeter {
    private static final long MILLI = 1_000_000;

    /** This process counts as paused once a tick is later than this. */
    static final long TOLERANCE_NANOS = 15 * MILLI;

    private static final long URGENT_PING_NANOS = 15 * MILLI;
    private static final long ROUTINE_PING_NANOS = 100 * MILLI;
    /** A watchful process pings a member that has been silent for this long. */
    private static final long QUIET_NANOS = 5 * MILLI;

    /** The usual delay is the third longest among the longest delays of each of the last eight seconds. */
    private static final int DELAY_PERIODS = 8;

    private static final int DELAY_OUTLIERS = 2;

    /**
     * Hiccups are delays that are rarer than usual ones but keep coming, such as garbage collections: the fourth
     * longest among the longest delays of each of the last ten periods.
     */
    private static final int HICCUP_PERIODS = 10;

    private static final long HICCUP_PERIOD_NANOS = 8000 * MILLI;
    private static final int HICCUP_OUTLIERS = 3;

    /**
     * Harm is the sum of a member's unusual delays, in which each fades with this time constant. A lossy link stalls
     * one connection only every ten seconds or so.
     */
    private static final double HARM_FADE_NANOS = 30_000 * MILLI;

    /**
     * This much harm means that commits are held up for 1 % of the time. A member then counts as slow until it has
     * half of it. Losses come at random, and each dip of any member would restart a relapsed voter's wait.
     */
    private static final double SLOW_HARM_NANOS = HARM_FADE_NANOS / 100;

    /** A young garbage collection or a large write may take this long, so such delays matter only if they are many. */
    private static final long SHORT_DELAY_NANOS = 20 * MILLI;

    private static final int SHORT_DELAY_DIVISOR = 3;

    /** The round trip is the shortest of the last second, so that queues do not count as distance. */
    private static final int ROUND_TRIP_PERIODS = 4;

    private final Context context;
    private final Map<Integer, Server> servers = new TreeMap<>();
    private final Server own;
    private long tickedAt;
    private long[] scratch = {};

    private static final class Server {
        final RecentValues delays;
        final RecentValues roundTrips = new RecentValues(ROUND_TRIP_PERIODS, 250 * MILLI, UNKNOWN, UNKNOWN, Math::min);
        final RecentValues hiccups = new RecentValues(HICCUP_PERIODS, HICCUP_PERIOD_NANOS, 0, 0, Math::max);
        long harm;
        long harmlessAt;
        boolean isSlow;
        long messages;
        long unheard;
        long silence;
        long pingedAt;
        long answeredAt;

        Server(long initialDelay) {
            delays = new RecentValues(DELAY_PERIODS, 1000 * MILLI, initialDelay, 0, Math::max);
        }

        void addDelay(long nanos) {
            delays.add(nanos);
            hiccups.add(nanos);
        }

        void forgetDelays() {
            delays.clear();
            hiccups.clear();
            harm = 0;
        }

        void advance(long clock, long step) {
            harm = (long) (harm / (1 + step / HARM_FADE_NANOS));
            isSlow = harm > (isSlow ? SLOW_HARM_NANOS / 2 : SLOW_HARM_NANOS);
            harmlessAt = harm < NOTICEABLE_NANOS ? clock : harmlessAt;
            delays.advance(clock);
            hiccups.advance(clock);
            roundTrips.advance(clock);
        }

        long usualDelay() {
            return delays.largest(DELAY_OUTLIERS);
        }

        long hiccup() {
            return hiccups.largest(HICCUP_OUTLIERS);
        }

        long longestDelay() {
            return hiccups.largest(0);
        }

        /** The round trip as far as it is known, or 0. */
        long distance() {
            return roundTrips.smallest() == UNKNOWN ? 0 : roundTrips.smallest();
        }

        long roundTrip() {
            return roundTrips.largest(0) == UNKNOWN ? UNKNOWN : roundTrips.smallest();
        }
    }

    LagMeter(Context context) {
        this.context = context;
        // A new process is slow and knows nothing, so it begins with the failure timeout.
        own = new Server(context.options.failureTimeoutNanos() / Baseline.TIMEOUT_PER_USUAL_DELAY);
    }

    /** Whether this server looks for lagging members in this view. */
    public boolean isEnabledIn(@Nullable ViewRecord view) {
        return context.options.lag().isEnabled() && view != null;
    }

    /**
     * This process has joined a running view. The other members know whether all servers are slow, so its own past
     * pauses need not delay a demotion.
     */
    public void joined() {
        own.forgetDelays();
        servers.values().forEach(server -> server.harm = 0);
    }

    void forgetHarm(int serverId) {
        server(serverId).harm = 0;
    }

    /** This process was paused for up to that long. */
    void paused(long nanos) {
        own.addDelay(nanos - USUAL_SILENCE_NANOS);
    }

    /** @param view the one that this process is a member of, if any */
    public void tick(@Nullable ViewRecord view) {
        long step = context.awake.now() - tickedAt;
        tickedAt += step;
        if (!context.options.lag().isEnabled()) {
            return;
        }
        own.advance(tickedAt, step);
        servers.keySet().removeIf(serverId -> context.peers.of(serverId) == null);
        for (int serverId : context.peers.serverIds()) {
            if (context.electorate.isToVote(serverId)) {
                measure(serverId, step, view);
            }
        }
    }

    private void measure(int serverId, long step, @Nullable ViewRecord view) {
        Server server = server(serverId);
        Peers.Peer peer = context.peers.of(serverId);
        server.unheard = peer.messages == server.messages
                ? server.unheard + step
                : Math.min(step, context.running.now() - peer.heardAt);
        server.messages = peer.messages;
        server.silence = isEnabledIn(view) ? Math.min(server.unheard, context.schedule.watchfulNanos()) : 0;
        server.advance(tickedAt, step);
        if (!isEnabledIn(view) || !context.peers.hears(serverId)) {
            server.answeredAt = tickedAt; // it gets no pings, so it owes no answer
        }
        if (view == null || !isEnabledIn(view)) {
            return;
        }
        boolean isMember = view.memberOn(serverId) != null;
        if (!isMember && server.silence > context.options.failureTimeoutNanos() / 2) {
            server.forgetDelays(); // that was no hiccup, so it must not raise the timeout for the next frozen member
        }
        if (!context.peers.hears(serverId)) {
            return;
        }
        boolean isRoutine = isMember && server.silence < QUIET_NANOS;
        if (tickedAt - server.pingedAt >= (isRoutine ? ROUTINE_PING_NANOS : URGENT_PING_NANOS)) {
            ping(serverId);
        }
        if (isMember) {
            server.addDelay(server.silence - USUAL_SILENCE_NANOS);
        } else if (context.penalties.hasRelapsed(serverId)) {
            // It stays out for long, and must not seem free of the hiccups that all servers have.
            server.hiccups.add(Math.min(server.silence - USUAL_SILENCE_NANOS, 2 * NOTICEABLE_NANOS));
        }
        if (!isMember && context.penalties.strikesOf(serverId) > 0) {
            // No write waits for a standby, so its low harm does not show that it would do better than the members.
            server.harm = Math.max(server.harm, leastHarmOfOthers(view));
        }
    }

    private long leastHarmOfOthers(ViewRecord view) {
        long least = Long.MAX_VALUE;
        for (MemberId member : view.members()) {
            Server server = server(member.serverId());
            least = server == own ? least : Math.min(least, server.harm);
        }
        return least == Long.MAX_VALUE ? 0 : least;
    }

    /** Another request is going to this server. A ping that is due soon goes now, and shares its packets both ways. */
    void pingAlong(int serverId, ViewRecord view) {
        if (isEnabledIn(view) && context.awake.now() - server(serverId).pingedAt >= ROUTINE_PING_NANOS / 3) {
            ping(serverId);
        }
    }

    private void ping(int serverId) {
        server(serverId).pingedAt = context.awake.now();
        context.out.send(serverId, new Message.Ping(context.now, false));
    }

    private Server server(int serverId) {
        return serverId == context.self.serverId() ? own : servers.computeIfAbsent(serverId, id -> new Server(0));
    }

    /** Answers a ping, or measures the round trip of an answer. */
    public void onPing(MemberId from, Message.Ping ping) {
        if (!ping.isAnswer()) {
            context.out.send(from.serverId(), new Message.Ping(ping.sentAt(), true));
        } else if (context.now >= ping.sentAt()) {
            server(from.serverId()).roundTrips.add(context.now - ping.sentAt());
            server(from.serverId()).answeredAt = context.awake.now();
        }
    }

    /** This member has held back the next commit for {@code nanos} so far. */
    public void noteDelay(int serverId, long nanos) {
        server(serverId).addDelay(nanos);
    }

    /** Adds to this member's harm, unless its distance or the usual delays of the others explain the wait. */
    public void blame(int serverId, ViewRecord view, long waitedNanos, long blamedNanos) {
        Server server = server(serverId);
        long unexplained = waitedNanos - Math.max(server.distance(), usualDelayWithout(serverId, view));
        long nanos = Math.max(0, Math.min(blamedNanos, unexplained));
        server.harm += unexplained > SHORT_DELAY_NANOS ? nanos : nanos / SHORT_DELAY_DIVISOR;
    }

    /** For how long this member has had any harm worth mentioning. */
    long harmAgeOf(int serverId) {
        return tickedAt - server(serverId).harmlessAt;
    }

    /**
     * Whether commits are often held up in this view. Any member counts, even one that the view could do without: two
     * lossy members each see all others as equally bad, so neither is demoted until a standby has returned.
     */
    boolean isSlow(ViewRecord view) {
        for (MemberId member : view.members()) {
            Server server = server(member.serverId());
            if (server.isSlow || server.usualDelay() - server.distance() >= NOTICEABLE_NANOS) {
                return true;
            }
        }
        return false;
    }

    /** Records what has been measured of this server, and of the members that would remain without it. */
    public void observe(int serverId, ViewRecord view, Observation voter) {
        Server server = server(serverId);
        voter.baseline = baselineOf(serverId, view);
        voter.silenceNanos = server.silence;
        voter.unansweredNanos = server == own ? 0 : context.awake.now() - server.answeredAt;
        voter.roundTripNanos = server.roundTrip() == UNKNOWN ? 0 : server.roundTrip();
        voter.harmNanos = server.harm;
    }

    /** How the members that would remain without this server behave. The own disk's trouble is no excuse for itself. */
    public Baseline baselineOf(int serverId, ViewRecord view) {
        long roundTrip = ofReplacements(serverId, view, Server::roundTrip);
        return new Baseline(
                context.options,
                serverId == context.self.serverId()
                        ? context.diskPace.usualViewChangeNanos()
                        : context.diskPace.viewChangeNanos(),
                usualDelayWithout(serverId, view),
                ofRemaining(serverId, view, Server::hiccup),
                ofRemaining(serverId, view, Server::longestDelay),
                ofRemaining(serverId, view, server -> server.harm),
                roundTrip < 0 ? UNKNOWN : roundTrip);
    }

    private long usualDelayWithout(int serverId, ViewRecord view) {
        return ofRemaining(serverId, view, Server::usualDelay);
    }

    private long ofRemaining(int serverId, ViewRecord view, ToLongFunction<Server> delay) {
        long ofOthers = Math.max(0, ofReplacements(serverId, view, delay));
        return serverId == context.self.serverId() ? ofOthers : Math.max(ofOthers, delay.applyAsLong(own));
    }

    /** How long nothing has come from this server, although something should have. */
    public long silenceOf(int serverId) {
        return server(serverId).silence;
    }

    /** Whether this server, which need not be a member, has been silent for longer than a healthy one is. */
    public boolean isStalled(int serverId, ViewRecord view) {
        return isEnabledIn(view)
                && silenceOf(serverId) > baselineOf(serverId, view).silenceLimitNanos();
    }

    /**
     * The worst {@code measure} among the best members that this one needs for a view without {@code serverId}; -1 if
     * there is no other member.
     */
    private long ofReplacements(int serverId, ViewRecord view, ToLongFunction<Server> measure) {
        if (scratch.length < view.members().size()) {
            scratch = new long[view.members().size()];
        }
        int count = 0;
        for (MemberId member : view.members()) {
            if (member.serverId() != serverId && member.serverId() != context.self.serverId()) {
                scratch[count++] = measure.applyAsLong(server(member.serverId()));
            }
        }
        Arrays.sort(scratch, 0, count);
        int needed = Math.max(1, context.electorate.minView() - 1);
        return count == 0 ? -1 : scratch[Math.min(needed, count) - 1];
    }
}
