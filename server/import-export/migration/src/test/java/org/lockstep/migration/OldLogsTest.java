package org.lockstep.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which logs prove that a cutover loses nothing. */
class OldLogsTest {
    private static final OldEnsemble OLD =
            OldEnsemble.of("server.1=a:1:2 server.2=b:1:2 server.3=c:1:2 server.4=d:1:2:observer");
    private static final String ONE_OF_TWO = "the transaction logs of 2 old voters are needed, but 1 can be read";

    @TempDir
    private Path directory;

    /** Its log is empty. */
    private Path dataDir(int id) throws IOException {
        Path dataDir = Files.createDirectories(directory.resolve("server" + id));
        Files.writeString(dataDir.resolve("myid"), id + "\n");
        Files.writeString(dataDir.resolve("log.1"), "");
        return dataDir;
    }

    @Test
    void eachVoterCountsOnceAndAnObserverNotAtAll() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), dataDir(1));
        assertEquals(ONE_OF_TWO, new OldLogs(List.of(dataDir(1), link, dataDir(4)), OLD).shortage());
        assertNull(new OldLogs(List.of(dataDir(1), dataDir(3)), OLD).shortage());
    }

    @Test
    void aLogThatCannotBeReadAfterTheStopDoesNotCount() throws IOException {
        OldLogs logs = new OldLogs(List.of(dataDir(1), dataDir(2)), OLD);
        Files.delete(dataDir(2).resolve("log.1"));
        assertEquals(ONE_OF_TWO, logs.after(5).doubt());
    }

    @Test
    void logsThatLackACommittedTransactionAreOutdated() throws IOException {
        OldLogs logs = new OldLogs(List.of(dataDir(1), dataDir(2)), OLD);
        assertEquals(
                "the transaction logs are outdated: none reaches zxid 0x5",
                logs.after(5).doubt());
    }
}
