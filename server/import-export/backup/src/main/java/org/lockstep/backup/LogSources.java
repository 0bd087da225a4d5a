package org.lockstep.backup;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.SnapshotSource.RefusedException;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * Fetches the log for a continuous backup from one of several servers, and switches to another when that one fails.
 *
 * <p>A server deletes its log a second or two after applying it, and a restarted member has only what came after its
 * restart. So each standby server is told once a second how far the backup is, and keeps its log from there on. Each
 * has its own thread, so that a silent server delays nobody.
 */
@NullMarked
final class LogSources implements AutoCloseable {
    private static final long PAUSE_MILLIS = 1000;
    private static final long PAUSE_AFTER_DENIAL_MILLIS = 10_000;
    /** Longer than a server waits for its own log, and shorter than it keeps the log for a silent backup. */
    private static final Duration SEGMENT_TIMEOUT = Duration.ofSeconds(30);
    /** Once a server has refused for good, how long to wait for those that are only unavailable. */
    private static final Duration GRACE = Duration.ofSeconds(15);

    private final List<SnapshotSource> servers;
    private final Consumer<String> log;
    private final UUID readerId;
    private final List<Thread> standbyThreads = new ArrayList<>();
    /** Each change is logged once. */
    private final Map<SnapshotSource, Health> health = new ConcurrentHashMap<>();

    private volatile @Nullable Position position;
    /** Null if a server of an older release has not named it. */
    private volatile @Nullable String ensembleId;

    /** Null until the next view, if a server of an older release has sent the state. */
    private volatile @Nullable ViewIdentity newestView;

    private volatile int active;
    private int stateSource;
    private @Nullable Long refusedSinceNanos;

    private enum Health {
        READY,
        FAILING,
        DENYING
    }

    LogSources(List<SnapshotSource> servers, Consumer<String> log) {
        this(servers, UUID.randomUUID(), log);
    }

    LogSources(List<SnapshotSource> servers, UUID readerId, Consumer<String> log) {
        this.readerId = readerId;
        this.servers = servers;
        this.log = log;
    }

    /** The query parameter by which the servers recognize this backup. */
    String reader() {
        return "&reader=" + readerId;
    }

    UUID readerId() {
        return readerId;
    }

    int count() {
        return servers.size();
    }

    int indexOf(SnapshotSource server) {
        return servers.indexOf(server);
    }

    /** Stops asking the servers to keep their logs, until {@link #next} is called again. */
    void suspend() {
        position = null;
    }

    /** Server number {@code source} is sending a state that stands at {@code from}. */
    void begin(int source, Position from, @Nullable String ensemble, @Nullable ViewIdentity view) {
        stateSource = source;
        active = source;
        ensembleId = ensemble;
        newestView = view;
        position = from;
        refusedSinceNanos = null;
        health.put(servers.get(source), Health.READY);
        while (servers.size() > 1 && standbyThreads.size() < servers.size()) {
            int number = standbyThreads.size();
            Thread thread = new Thread(() -> keepOnStandby(number), "backup-standby-" + number);
            thread.setDaemon(true);
            thread.start();
            standbyThreads.add(thread);
        }
    }

    /**
     * Returns the segment that follows {@code after}, or null if no server can send it now.
     *
     * @throws RefusedException if none ever will
     */
    @Nullable
    KeptOrder next(Position after) throws RefusedException, InterruptedException {
        position = after;
        RefusedException refusal = null;
        boolean someMayRecover = false;
        for (int i = 0; i < servers.size(); i++) {
            int number = (active + i) % servers.size();
            SnapshotSource server = servers.get(number);
            try {
                KeptOrder segment = fetch(server, after);
                noteSuccess(server);
                if (number != active) {
                    log.accept("Continuing from " + server);
                    active = number;
                }
                refusedSinceNanos = null;
                return segment.from(Math.floorMod(number - stateSource, servers.size()));
            } catch (IOException e) {
                noteFailure(server, e);
                if (e instanceof RefusedException refused && (refused.isGone() || refused.isDenied())) {
                    refusal = refusal == null || refused.isGone() ? refused : refusal;
                } else {
                    someMayRecover = true;
                }
            }
        }
        if (refusal != null) {
            long since = refusedSinceNanos == null ? System.nanoTime() : refusedSinceNanos;
            refusedSinceNanos = since;
            if (!someMayRecover || System.nanoTime() - since > GRACE.toNanos()) {
                throw refusal;
            }
        }
        return null;
    }

    private KeptOrder fetch(SnapshotSource server, Position after) throws IOException, InterruptedException {
        KeptOrder segment;
        try (InputStream body = ask(server, parameters(after))) {
            segment = KeptOrder.read(new DataInputStream(body));
        }
        if (segment == null || !segment.range().after().equals(after)) {
            throw new IOException("the response was truncated, or is not the requested segment");
        }
        ViewIdentity known = newestView;
        for (ViewRecord view : segment.range().views()) { // servers of an older release ignore ensemble= and view=
            String id = view.ensembleId().toString();
            if (ensembleId != null && !id.equals(ensembleId)) {
                throw RefusedException.gone(server + " belongs to another ensemble than the backup");
            }
            if (known != null && known.conflictsWith(view)) {
                throw RefusedException.gone(
                        server + " has another history than the backup, because disks were restored");
            }
            ensembleId = id;
            known = ViewIdentity.of(view);
        }
        newestView = known;
        return segment;
    }

    private static InputStream ask(SnapshotSource server, String parameters) throws IOException, InterruptedException {
        return server.ask(parameters, SEGMENT_TIMEOUT).body();
    }

    private String parameters(Position after) {
        String ensemble = ensembleId;
        ViewIdentity view = newestView;
        return "after=" + KeptOrder.text(after) + reader() + (ensemble == null ? "" : "&ensemble=" + ensemble)
                + (view == null ? "" : "&view=" + view.text());
    }

    private void keepOnStandby(int number) {
        try {
            while (true) {
                Position after = position;
                Thread.sleep(number == active || after == null ? PAUSE_MILLIS : hold(servers.get(number), after));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns how long to pause. A server of an older release ignores hold=: it keeps its log, and sends a segment. */
    private long hold(SnapshotSource server, Position after) throws InterruptedException {
        try {
            ask(server, parameters(after) + "&hold=true").close();
            noteSuccess(server);
        } catch (IOException e) {
            noteFailure(server, e);
            if (e instanceof RefusedException refused && refused.isDenied()) {
                return PAUSE_AFTER_DENIAL_MILLIS;
            }
        }
        return PAUSE_MILLIS;
    }

    private void noteSuccess(SnapshotSource server) {
        if (health.put(server, Health.READY) != Health.READY) {
            log.accept(server + " is ready to continue this backup");
        }
    }

    private void noteFailure(SnapshotSource server, IOException e) {
        Health now = e instanceof RefusedException refused && refused.isDenied() ? Health.DENYING : Health.FAILING;
        if (health.put(server, now) != now) {
            log.accept("Cannot fetch transactions from " + server + " ("
                    + (e instanceof RefusedException ? e.getMessage() : e) + ")");
        }
    }

    @Override
    public void close() {
        standbyThreads.forEach(Thread::interrupt);
    }
}
