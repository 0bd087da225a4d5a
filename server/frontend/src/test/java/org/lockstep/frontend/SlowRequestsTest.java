package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.stats.SlowRequests;
import org.lockstep.replica.view.Outages;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.slf4j.LoggerFactory;

class SlowRequestsTest {
    private final Logger log = (Logger) LoggerFactory.getLogger(SlowRequests.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private FrontendRig rig;
    private RawClient client;

    @BeforeEach
    void start() throws Exception {
        lines.start();
        log.addAppender(lines);
        rig = new FrontendRig(1);
        rig.beginView();
        client = rig.server(1).connect();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        rig.close();
        log.detachAppender(lines);
    }

    /** A write that is not applied for so long, and a read that has to wait for it. */
    private void waitFor(int millis) throws Exception {
        rig.stall(true);
        int before = rig.orderedCount();
        long taken = rig.on(() -> rig.server(1).frontend.stats().receivedCount());
        client.ask(OpCode.CREATE, RawClient.createBody("/secret", 0));
        client.ask(OpCode.EXISTS, new JuteWriter().writeString("/a\nb").writeBoolean(false));
        rig.awaitOrdered(before + 1);
        FrontendRig.await(() -> rig.on(() -> rig.server(1).frontend.stats().receivedCount()) >= taken + 2);
        rig.advance(millis);
        rig.stall(false);
        client.answer();
        client.answer();
    }

    private long count() {
        return rig.on(() -> rig.server(1).metrics.counter("slow.requests.count").getCount());
    }

    @Test
    void aColdServerBlamesItsStateAndNotItsLog() throws Exception {
        rig.run(() -> rig.server(1).frontend.setOutages(new Outages() {
            @Override
            public boolean wasCold(long sinceNanos) {
                return true;
            }
        }));
        waitFor(1200);
        String said = lines.list.get(0).getFormattedMessage();
        assertTrue(said.endsWith("took 1200 ms, while writes waited for this server to read znodes from dataDir"), said);
    }

    @Test
    void whereTheTimeWent() throws Exception {
        waitFor(900);
        assertEquals(0, count());
        waitFor(1200);
        assertEquals(2, count());
        List<String> said = lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        assertTrue(said.get(0).matches("Slow request: opcode 1, client /127.0.0.1:\\d+, took 1200 ms: 1200 waiting for a log position.*"),
                said.toString());
        assertTrue(said.get(1).matches("Slow request: exists /a\\?b of session 0x[0-9a-f]+, client /127.0.0.1:\\d+, took 1200 ms: "
                + "1200 waiting for writes or the disk, 0 to respond"), said.toString());
    }
}
