package org.lockstep.migration;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.Adler32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** Which logs prove that a cutover loses nothing. */
class OldLogsTest {
    private static final OldEnsemble OLD =
            OldEnsemble.of("server.1=a:1:2 server.2=b:1:2 server.3=c:1:2 server.4=d:1:2:observer");
    private static final long COPIED = 5;

    @TempDir
    private Path directory;

    private Path logDir(String name, long lastZxid) throws IOException {
        JuteWriter log = new JuteWriter().writeInt(0x5a4b4c47).writeInt(2).writeLong(0);
        for (long zxid = 1; zxid <= lastZxid; zxid++) {
            JuteWriter header = new JuteWriter().writeLong(1).writeInt(0).writeLong(zxid);
            byte[] record =
                    header.writeLong(0).writeInt(OpCode.ERROR).writeInt(-101).toByteArray();
            Adler32 adler = new Adler32();
            adler.update(record);
            log.writeLong(adler.getValue()).writeBuffer(record).writeByte('B');
        }
        Path version2 = Files.createDirectories(directory.resolve(name).resolve("version-2"));
        Files.write(version2.resolve("log.1"), log.toByteArray());
        return directory.resolve(name);
    }

    private Path dataDir(String name, int id, long lastZxid) throws IOException {
        Path dataDir = logDir(name, lastZxid);
        Files.writeString(dataDir.resolve("myid"), id + "\n");
        return dataDir;
    }

    /** Both before the old servers stop, and if they have stopped already. */
    private static void assertOnlyOneCounts(Path... given) throws IOException {
        assertOneOfTwo(new OldLogs(List.of(given), OLD).skipTo(COPIED));
        assertOneOfTwo(new OldLogs(List.of(given), OLD).after(COPIED).doubt());
    }

    private static void assertOneOfTwo(String doubt) {
        assertTrue(String.valueOf(doubt).contains("2 old voters are needed, but 1 can be read"), doubt);
    }

    @Test
    void eachVoterCountsOnce() throws IOException {
        Path first = dataDir("first", 1, COPIED);
        Path link = Files.createSymbolicLink(directory.resolve("link"), first);
        assertOnlyOneCounts(first, link, first.resolve("version-2"), dataDir("copy", 1, COPIED));
    }

    @Test
    void anOutdatedLogDoesNotCount() throws IOException {
        assertOnlyOneCounts(dataDir("first", 1, COPIED + 1), dataDir("old", 2, COPIED - 1));
    }

    @Test
    void aLogThatMayBeAnObserversDoesNotCount() throws IOException {
        assertOnlyOneCounts(dataDir("first", 1, COPIED), dataDir("observer", 4, COPIED));
        assertOnlyOneCounts(logDir("a", COPIED), logDir("b", COPIED));
        List<Path> three = List.of(logDir("a", COPIED), logDir("b", COPIED), logDir("c", COPIED));
        assertNull(new OldLogs(three, OLD).skipTo(COPIED));
    }

    @Test
    void aLogMustStillBeReadableAfterTheStop() throws IOException {
        Path second = dataDir("second", 2, COPIED);
        OldLogs logs = new OldLogs(List.of(dataDir("first", 1, COPIED + 1), second), OLD);
        assertNull(logs.skipTo(COPIED));
        assertNull(logs.after(COPIED + 1).doubt(), "a voter may lack the last writes");
        Files.delete(second.resolve("version-2/log.1"));
        assertOneOfTwo(logs.after(COPIED).doubt());
    }
}
