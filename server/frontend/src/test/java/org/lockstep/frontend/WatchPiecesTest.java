package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

class WatchPiecesTest {
    private static final long SEEN_ZXID = 0x300000007L;

    private static List<String> paths(String stem, int count) {
        return IntStream.range(0, count).mapToObj(i -> stem + i).toList();
    }

    private static JuteWriter record(List<List<String>> lists) {
        JuteWriter out = new JuteWriter().writeLong(SEEN_ZXID);
        lists.forEach(out::writeStrings);
        return out;
    }

    @Test
    void togetherThePiecesSayWhatTheRequestSaid() throws MalformedRecordException {
        List<List<String>> lists = List.of(paths("/data", 1201), List.of(), paths("/child", 500), List.of(), paths("/all", 3));
        WatchPieces pieces = new WatchPieces(OpCode.SET_WATCHES2, record(lists).toByteArray());
        List<List<String>> said = new ArrayList<>(lists.stream().map(list -> (List<String>) new ArrayList<String>()).toList());
        int count = 0;
        for (; pieces.hasNext(); count++) {
            JuteReader in = new JuteReader(pieces.next());
            assertEquals(SEEN_ZXID, in.readLong());
            int inPiece = 0;
            for (List<String> list : said) {
                List<String> more = in.readStrings();
                inPiece += more.size();
                list.addAll(more);
            }
            assertEquals(0, in.remaining());
            assertTrue(inPiece > 0 && inPiece <= 500, "" + inPiece);
        }
        assertEquals(5, count);
        assertEquals(lists, said);
    }

    @Test
    void aDamagedRequestIsRefusedBeforeItsFirstPiece() {
        byte[] whole = record(List.of(paths("/a", 2000), List.of(), List.of())).toByteArray();
        byte[] cutOff = Arrays.copyOf(whole, whole.length - 5);
        assertThrows(MalformedRecordException.class, () -> new WatchPieces(OpCode.SET_WATCHES, cutOff));
        assertThrows(MalformedRecordException.class, () -> new WatchPieces(OpCode.SET_WATCHES2, whole));
    }

    @Test
    void onlyLongOnesAreCut() {
        assertFalse(WatchPieces.isNeeded(OpCode.SET_WATCHES, 1000));
        assertTrue(WatchPieces.isNeeded(OpCode.SET_WATCHES2, 1_000_000));
        assertFalse(WatchPieces.isNeeded(OpCode.MULTI_READ, 1_000_000));
    }
}
