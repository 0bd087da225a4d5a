package org.lockstep.replica.catchup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.ThreadLoop;
import org.lockstep.replica.disk.FlushWatch;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.loop.FatalHandler;

/**
 * A restart ends view 5 at index 7 and forgets the rest. The source's log is not cut yet, so it still has the place of a joiner
 * whose state holds what is forgotten.
 */
class BaseSenderTest {
    private static final MemberId SOURCE = new MemberId(1, new UUID(1, 1), 1);
    private static final ViewRecord NEXT = new ViewRecord(6, new UUID(2, 2), List.of(SOURCE), List.of(), ViewRecord.Origin.RESTART_CUT,
            SOURCE, Trim.of(7));

    private enum Gets { BASE, WHOLE_STATE }

    private final CompletableFuture<Gets> outcome = new CompletableFuture<>();

    @Test
    void aJoinerThatStandsAtTheCutGoesOnFromThere() throws Exception {
        assertEquals(Gets.BASE, joinerAt(7));
    }

    @Test
    void aJoinerThatHasAppliedWhatIsForgottenGetsAnotherState() throws Exception {
        assertEquals(Gets.WHOLE_STATE, joinerAt(8));
    }

    private Gets joinerAt(long index) throws Exception {
        FatalHandler fatal = (what, cause) -> outcome.completeExceptionally(cause);
        ThreadLoop loop = new ThreadLoop("base", fatal);
        LogSide log = new LogSide(loop, uncutLog(), null, true, new FlushWatch(1000, loop::nanoTime, new MetricRegistry()), fatal);
        log.start();
        try {
            BaseSender sender = new BaseSender(loop, log, null, 2, new Message.Transfer(Ballot.NONE, 1, NEXT, null),
                    new Position(5, index, 0), false, () -> outcome.complete(Gets.WHOLE_STATE));
            loop.execute(() -> sender.start(new Stream()));
            return outcome.get(180, TimeUnit.SECONDS);
        } finally {
            log.close();
            loop.end();
        }
    }

    private static MemberLog uncutLog() {
        return (MemberLog) Proxy.newProxyInstance(MemberLog.class.getClassLoader(), new Class<?>[] {MemberLog.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "reachesBackTo" -> true;
                    case "read" -> new LogRange((Position) arguments[0], List.of(), List.of());
                    case "onFailure", "close" -> null;
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    private final class Stream implements BulkSender {
        @Override
        public int room() {
            return 1;
        }

        @Override
        public void send(byte[] chunk) {}

        @Override
        public void finish() {
            outcome.complete(Gets.BASE);
        }

        @Override
        public void abort(String why) {}
    }
}
