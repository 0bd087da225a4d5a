package org.lockstep.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.lockstep.backup.SnapshotSource.RefusedException;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;

class LogSourcesTest {
    /** The server stands in for one of 0.5.0, which sends its log without checking the backup's history. */
    @Test
    void aViewOfAnotherHistoryIsRefused() throws Exception {
        Position after = Position.beginOf(2);
        MemberId member = new MemberId(1, UUID.randomUUID(), 7);
        ViewRecord next = new ViewRecord(
                3,
                UUID.randomUUID(),
                List.of(member),
                List.of(new Voter(1, member.diskId())),
                ViewRecord.Origin.RESTART,
                member,
                Trim.nothing(1));
        byte[] segment = new KeptOrder(0, 0, 0, true, new LogRange(after, List.of(next), List.of())).encode();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/octet-stream");
            exchange.sendResponseHeaders(200, segment.length);
            exchange.getResponseBody().write(segment);
            exchange.close();
        });
        server.start();
        SnapshotSource source =
                new SnapshotSource("127.0.0.1:" + server.getAddress().getPort());
        try (LogSources sources = new LogSources(List.of(source), line -> {})) {
            sources.begin(0, after, null, new ViewIdentity(2, "6", List.of("0")));
            assertEquals(List.of(next), sources.next(after).range().views());

            sources.begin(0, after, null, new ViewIdentity(2, "6", List.of("0", "abc")));
            assertTrue(assertThrows(RefusedException.class, () -> sources.next(after))
                    .isGone());
        } finally {
            server.stop(0);
        }
    }
}
