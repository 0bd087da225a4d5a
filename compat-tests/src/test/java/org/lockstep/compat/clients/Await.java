package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.lockstep.compat.servers.ServerProcess;

/** Waits for conditions with a hard bound; a test never sleeps and hopes. */
public final class Await {
    /** Long enough for any healthy server on a busy machine: only a failing test waits so long. */
    static final Duration LIMIT = Duration.ofSeconds(120);

    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private Await() {}

    /** One go at something that needs a short timeout; false when that ran out where it should not. */
    interface Attempt {
        boolean succeedsWith(int timeoutMillis) throws Exception;
    }

    /** A stall of the machine may rightly trip a short timeout, so it is doubled then: a server that is wrong fails with any. */
    static void withSomeTimeout(String what, int firstMillis, Attempt attempt) throws Exception {
        for (int millis = firstMillis; millis <= ServerExtension.SESSION_TIMEOUT_MILLIS; millis *= 2) {
            if (attempt.succeedsWith(millis)) {
                return;
            }
        }
        fail("not with any timeout: " + what);
    }

    /** Returns once {@code condition} holds; fails naming {@code what} when it does not within {@link #LIMIT}. */
    public static void until(String what, Callable<Boolean> condition) throws Exception {
        until(what, LIMIT, condition);
    }

    /** Returns once {@code condition} holds; fails naming {@code what} when it does not within {@code limit}. */
    public static void until(String what, Duration limit, Callable<Boolean> condition) throws Exception {
        poll(limit, () -> "not within " + limit + ": " + what, condition);
    }

    /** Returns once {@code remaining} finds nothing; fails with what it found last when that takes over {@link #LIMIT}. */
    public static void untilEmpty(String what, Callable<? extends Collection<?>> remaining) throws Exception {
        AtomicReference<Collection<?>> last = new AtomicReference<>();
        poll(LIMIT, () -> what + " after " + LIMIT + ": " + last, () -> {
            last.set(remaining.call());
            return last.get().isEmpty();
        });
    }

    private static void poll(Duration limit, Supplier<String> failure, Callable<Boolean> condition) throws Exception {
        long beganNanos = System.nanoTime();
        long deadlineNanos = beganNanos + limit.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() > deadlineNanos) {
                fail(failure);
            }
            // Many conditions ask a server, so the pause grows with the wait.
            LockSupport.parkNanos(Math.min(PAUSE_NANOS_MAX, PAUSE_NANOS + (System.nanoTime() - beganNanos) / 10));
        }
    }

    /** Returns once {@code condition} holds; fails with the server's log when it ends first, or the wait is too long. */
    public static void until(ServerProcess server, Callable<Boolean> condition) throws Exception {
        poll(ServerProcess.PATIENCE, () -> "not in time; the server's log ends with:\n" + server.logTail(), () -> {
            boolean wasAlive = server.isAlive();
            boolean holds = condition.call();
            assertTrue(holds || wasAlive, server::logTail);
            return holds;
        });
    }

    /** Returns once the server has logged {@code text}, in this run or an earlier one. */
    public static void logged(ServerProcess server, String text) throws Exception {
        until(server, () -> server.log().contains(text));
    }

    /** Fails naming {@code what} when the latch does not open in time. */
    static void open(String what, CountDownLatch latch) throws InterruptedException {
        if (!latch.await(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
            fail("not within " + LIMIT + ": " + what);
        }
    }

    /** The future's value, or its failure; never waits for ever. */
    static <T> T value(Future<T> future) throws Exception {
        return future.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns once the server is a member of a view, whoever else is. */
    static void member(ServerProcess server) throws Exception {
        until(server, () -> server.status("View: ").contains("; rank "));
    }

    /** Returns once the server is in a view of exactly these members, such as {@code 1,2,3}. */
    public static void view(ServerProcess server, String members) throws Exception {
        until(server, () -> {
            String[] ids = server.status("View: ").replaceFirst(".*?members ([\\d,]+).*", "$1").split(",");
            return Stream.of(ids).sorted().toList().equals(List.of(members.split(",")));
        });
    }
}
