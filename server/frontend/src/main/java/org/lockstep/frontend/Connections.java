package org.lockstep.frontend;

import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.admission.ConnectionLimits;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.stats.ServerStats;
import org.lockstep.state.Turn;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.door.ClientConnection;
import org.lockstep.wire.door.ClientConnection.Pause;
import org.lockstep.wire.door.ConnectRequest;
import org.lockstep.wire.door.InputBudget;
import org.lockstep.wire.door.Reception;
import org.lockstep.wire.door.Refusal;
import org.lockstep.wire.door.Refusals;
import org.lockstep.wire.door.WordAnswer;

/**
 * The open connections, from accept to close. It receives the listener's calls, and passes handshakes to the {@link
 * SessionService} and requests to the {@link RequestHandler}.
 */
@NullMarked
final class Connections implements Reception {
    private static final int STEPS_PER_CLOSE = 20;

    private final Set<Connection> open;
    private final SessionService service;
    private final RequestHandler requests;
    private final Drain drain;
    private final ConnectionLimits limits;
    private final Refusals refusals;
    private final InputBudget inputBudget;
    private final StateMachine state;
    private final ServerStats stats;
    private final BackgroundTasks tasks;
    private final FrontendClock clock;
    private final BackgroundTasks.Task dropEndedWatches = this::dropEndedWatches;
    private Frontend.AdminWords adminWords = word -> null;

    /** @param open an empty set that keeps insertion order; only this class changes it */
    Connections(
            Set<Connection> open,
            SessionService service,
            RequestHandler requests,
            Drain drain,
            ConnectionLimits limits,
            Refusals refusals,
            InputBudget inputBudget,
            StateMachine state,
            ServerStats stats,
            BackgroundTasks tasks,
            FrontendClock clock) {
        this.open = open;
        this.service = service;
        this.requests = requests;
        this.drain = drain;
        this.limits = limits;
        this.refusals = refusals;
        this.inputBudget = inputBudget;
        this.state = state;
        this.stats = stats;
        this.tasks = tasks;
        this.clock = clock;
    }

    void setAdminWords(Frontend.AdminWords words) {
        adminWords = words;
    }

    @Override
    public Refusals refusals() {
        return refusals;
    }

    @Override
    public InputBudget inputBudget() {
        return inputBudget;
    }

    @Override
    public boolean onAccept(ClientConnection channel) {
        if (drain.hasBegun() || !limits.admit(channel.remoteAddress(), open.size())) {
            return false;
        }
        Connection connection = requests.newConnection(channel, limits.isFull(open.size()));
        channel.attach(connection);
        open.add(connection);
        return true;
    }

    @Override
    public void onConnect(ClientConnection channel, ConnectRequest request) {
        stats.received();
        stats.pipeline().receivedBytes += request.frameBytes();
        stats.pipeline().handshakes++;
        stats.pipeline().resumeAttempts += request.sessionId() == 0 ? 0 : 1;
        service.connect(connectionOf(channel), request);
    }

    @Override
    public void onRequest(ClientConnection channel, int xid, int opcode, byte[] frame, int offset, int length) {
        requests.onRequest(connectionOf(channel), xid, opcode, frame, offset, length);
    }

    @Override
    public boolean wantsPrefetch() {
        return state.wantsPrefetch();
    }

    @Override
    public void prefetch(int[] pathHashes, int count) {
        state.prefetch(pathHashes, count);
    }

    @Override
    public void onReadComplete(ClientConnection channel) {
        if (channel.attachment() != null) { // null if it was refused after its first bytes had been read
            Connection connection = connectionOf(channel);
            requests.endBurst(connection);
            if (connection.queue.size() > 0) {
                clock.requestTick();
            }
        }
    }

    @Override
    public @Nullable WordAnswer onFourLetterWord(ClientConnection channel, String word) {
        stats.received(); // first, because ZooKeeper's answer counts the word that asks for it
        stats.pipeline().receivedBytes += word.length();
        WordAnswer answer = adminWords.answer(word);
        if (answer != null) {
            stats.sent();
        }
        return answer;
    }

    @Override
    public void onWritabilityChanged(ClientConnection channel) {
        if (channel.isWritable()) {
            if (channel.attachment() instanceof Connection connection) {
                connection.resumeLater();
            }
            channel.resumeReading(Pause.SLOW_READER);
            channel.flush();
        } else {
            channel.pauseReading(Pause.SLOW_READER);
        }
    }

    @Override
    public void onMemoryReserved(ClientConnection channel) {
        connectionOf(channel).resumeReading(Pause.MEMORY);
    }

    @Override
    public void onClosed(ClientConnection channel) {
        Connection connection = connectionOf(channel);
        open.remove(connection);
        limits.closed(channel.remoteAddress().getAddress());
        service.closed(connection);
        requests.closed(connection);
        if (!state.removeWatcher(connection)) {
            stats.pipeline().watches.cleanupQueued(clock.exactNanos());
            tasks.add(dropEndedWatches);
        }
        if (connection.hasSession()) {
            connection.session().disconnected(connection);
        }
        drain.closed(connection);
    }

    private boolean dropEndedWatches(Turn turn) {
        boolean finished = state.dropEndedWatches(turn);
        if (finished) {
            stats.pipeline().watches.cleanupFinished(clock.exactNanos());
        }
        return finished;
    }

    static Connection connectionOf(ClientConnection channel) {
        return (Connection) channel.attachment();
    }

    /** Closes the connections that have had {@code timeoutMillis} for their handshake. */
    void closeSilent(int timeoutMillis) {
        long deadline = clock.nowMillis() - timeoutMillis;
        for (Connection connection : List.copyOf(open)) {
            if (!connection.hasSession()
                    && connection.acceptedMillis < deadline
                    && !connection.channel.hasAnsweredHandshake()
                    && !connection.channel.isAnsweringWord()) {
                connection.close(Refusal.SILENT, "no session within nio.sessionlessCnxnTimeout");
            }
        }
    }

    void closeAll() {
        if (drain.hasBegun()) {
            drain.abort();
        } else {
            closeIf(connection -> true);
        }
    }

    /** Returns how many it has closed. */
    int closeIf(Predicate<Connection> chosen) {
        List<Connection> closing = open.stream().filter(chosen).toList();
        closing.forEach(connection -> connection.channel.close());
        return closing.size();
    }

    /** As {@link Frontend#shedConnections}. */
    int shed(BooleanSupplier chosen) {
        List<Connection> shed =
                open.stream().filter(connection -> chosen.getAsBoolean()).toList();
        Iterator<Connection> left = shed.iterator();
        tasks.add(turn -> {
            while (left.hasNext()) {
                left.next().channel.close();
                if (turn.isOver(STEPS_PER_CLOSE)) {
                    break;
                }
            }
            return !left.hasNext();
        });
        return shed.size();
    }

    int count() {
        return open.size();
    }

    long sessionCount() {
        return open.stream().filter(Connection::hasSession).count();
    }

    void forEach(Consumer<Connection> consumer) {
        open.forEach(consumer);
    }

    double dropChance() {
        return limits.dropChance();
    }
}
