package org.lockstep.server.restart;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.replica.Replica;
import org.lockstep.server.admin.MissingFiles;
import org.lockstep.server.admin.ServerFacts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the script's requests to {@link RestartTurns}. It has its own thread, because a disk can block. */
@NullMarked
public final class RestartService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RestartService.class);
    /** How soon an idle server sees another server's grant. A request wakes it at once. */
    private static final long IDLE_MILLIS = 10_000;

    private final RequestFiles files;
    private final FileCreations creations;
    private final RestartTurns turns;
    private final Loop loop;
    private final CountDownLatch closed = new CountDownLatch(1);
    private boolean failing;

    /** The main event loop. */
    public interface Loop {
        /** Runs {@code step} there. Returns null if the server is closing or does not respond. */
        @Nullable
        RestartAnswer call(Function<ServerFacts, RestartAnswer> step);
    }

    public RestartService(Path dataDir, Replica replica, Loop loop) {
        files = new RequestFiles(dataDir, ProcessHandle.current().pid());
        creations = new FileCreations(dataDir);
        turns = new RestartTurns(replica, System::nanoTime);
        this.loop = loop;
        Thread thread = new Thread(this::run, "lockstep-restart");
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            long pauseMillis = RestartTurns.INTERVAL_MILLIS;
            while (!closed.await(pauseMillis, TimeUnit.MILLISECONDS)) {
                boolean slept = step() && creations.await(IDLE_MILLIS);
                pauseMillis = slept ? 0 : RestartTurns.INTERVAL_MILLIS;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether nothing is to be done until a request arrives. */
    private boolean step() {
        try {
            long requestId = files.poll(System.nanoTime());
            RestartAnswer answer = loop.call(server -> answer(server, requestId));
            if (answer != null && requestId != RestartTurns.NO_REQUEST) {
                files.answer(requestId, answer);
            }
            failing = false;
            return answer != null && turns.isIdle() && requestId == RestartTurns.NO_REQUEST;
        } catch (IOException e) {
            if (!failing) {
                LOG.warn("Cannot answer zkServer.sh restart --when-safe: {}", e.toString());
            }
            failing = true;
            return false;
        }
    }

    private RestartAnswer answer(ServerFacts server, long requestId) {
        if (MissingFiles.count(server) > 0) {
            turns.check(RestartTurns.NO_REQUEST, server.config().ensemble()); // returns a turn that it holds
            return RestartAnswer.waiting(MissingFiles.warning("This server"));
        }
        return turns.check(requestId, server.config().ensemble()).withNote(server.pendingList());
    }

    @Override
    public void close() {
        closed.countDown();
        creations.close();
    }
}
