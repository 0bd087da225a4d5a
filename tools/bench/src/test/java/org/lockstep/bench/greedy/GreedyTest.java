package org.lockstep.bench.greedy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.bench.CommandLines;
import org.lockstep.bench.EmbeddedServer;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.server.LockstepServer;

/** What a greedy client counts must be what the server did. */
@Tag("slow")
@Tag("bench")
class GreedyTest {
    @Test
    void answersAreCountedAndEventsAreNot(@TempDir Path directory) throws Exception {
        ComparisonOptions options = CommandLines.comparison(List.of("--only", "greedy"));
        assertEquals(Greed.words(), List.copyOf(options.only()));
        Tally tally = new Tally();
        try (LockstepServer server = EmbeddedServer.start(directory);
                GreedyConnection connection = new GreedyConnection(server.clientAddress(), 2, tally).reading()) {
            connection.complete(List.of(GreedyFrames.watchBelow("/a"), GreedyFrames.create("/a", 900_000),
                    GreedyFrames.sets("/a", 5000), GreedyFrames.delete("/a")));
            assertEquals("4 4 0", tally.take());
            connection.complete(List.of(GreedyFrames.sets("/a", 2), GreedyFrames.delete("/a")));
            assertEquals("2 0 2", tally.take());
        }
    }
}
