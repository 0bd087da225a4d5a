package org.lockstep.zkfiles;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.Adler32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.state.migration.Transactions;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** What a server's log has behind a place, found again quickly after it has grown. */
class LogTailTest {
    private static final int PADDING_BYTES = 100_000;

    @TempDir
    private Path directory;

    private static byte[] transaction(long zxid) {
        return new JuteWriter().writeLong(1).writeInt(0).writeLong(zxid).writeLong(0).writeInt(OpCode.ERROR).writeInt(-101)
                .toByteArray();
    }

    /** As ZooKeeper does: with zeros behind the last record. */
    private void writeLog(long first, long last) throws IOException {
        writeLog(directory, first, last);
    }

    static void writeLog(Path directory, long first, long last) throws IOException {
        JuteWriter out = new JuteWriter().writeInt(LogFile.MAGIC).writeInt(LogFile.VERSION).writeLong(0);
        for (long zxid = first; zxid <= last; zxid++) {
            byte[] record = transaction(zxid);
            Adler32 adler = new Adler32();
            adler.update(record);
            out.writeLong(adler.getValue()).writeBuffer(record).writeByte(LogFile.END_OF_RECORD);
        }
        Files.write(directory.resolve("log." + Long.toHexString(first)), ByteBuffer.allocate(out.length() + PADDING_BYTES)
                .put(out.toByteArray()).array());
    }

    private static List<Long> zxids(LogTail tail) {
        return tail.transactions().stream().map(Transactions::zxidOf).toList();
    }

    @Test
    void whatWasWrittenSinceIsFoundFromThatPlaceOn() throws IOException {
        writeLog(1, 5);
        writeLog(6, 8);
        LogTail.FilePlace place = LogTail.placeBehind(directory, 7);
        writeLog(6, 11);
        writeLog(12, 13);
        assertEquals(List.of(9L, 10L, 11L, 12L, 13L), zxids(LogTail.behind(directory, 8, place)));
        assertEquals(List.of(9L, 10L, 11L, 12L, 13L), zxids(LogTail.behind(directory, 8, LogTail.FilePlace.NONE)));
        assertEquals(13, LogTail.behind(directory, 8, place).lastZxid());
        assertEquals(13, LogTail.behind(directory, 13, LogTail.placeBehind(directory, 13)).lastZxid());
        assertEquals(List.of(), zxids(LogTail.behind(directory, 13, place)));
    }

    @Test
    void aLogWithoutEpochFilesWinsIfItIsLonger() throws IOException {
        long epoch = 3L << 32;
        Path dataDir = Files.createDirectories(directory.resolve("data"));
        writeLog(dataDir, epoch + 1, epoch + 8);
        Files.writeString(dataDir.resolve("currentEpoch"), "3");
        writeLog(epoch + 1, epoch + 9);
        LogTail.FilePlace none = LogTail.FilePlace.NONE;
        assertTrue(LogTail.behind(directory, epoch + 7, none).winsAgainst(LogTail.behind(dataDir, epoch + 7, none)));
    }

    /** A leader that dies may have written down what nobody else has; the others elect another one, and their clients read on. */
    @Test
    void whatOnlyADeadLeaderHasCountsForNothingOnceThereWasAnother() throws IOException {
        Path dead = Files.createDirectories(directory.resolve("dead"));
        Path alive = Files.createDirectories(directory.resolve("alive"));
        writeLog(dead, 1, 9);
        writeLog(alive, 1, 8);
        LogTail.FilePlace none = LogTail.FilePlace.NONE;
        assertTrue(LogTail.behind(dead, 7, none).winsAgainst(LogTail.behind(alive, 7, none)));
        Files.writeString(dead.resolve("currentEpoch"), "3");
        Files.writeString(alive.resolve("currentEpoch"), "4");
        assertFalse(LogTail.behind(dead, 7, none).winsAgainst(LogTail.behind(alive, 7, none)));
        assertTrue(LogTail.behind(alive, 7, none).winsAgainst(LogTail.behind(dead, 7, none)));
    }
}
