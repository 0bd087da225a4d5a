package org.lockstep.replica.catchup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.compat.formats.GoldenFile;
import org.lockstep.compat.formats.Samples;
import org.lockstep.ensemble.core.Message;

/** What opens a stream between two servers. In this package because the encoder is not public. */
class BulkHeadFormatTest {
    @Test
    void protocolVersion2() throws Exception {
        GoldenFile golden = GoldenFile.of("peer-streams", 2);
        Message transfer = new Message.Transfer(Samples.BALLOT, 3, Samples.FIRST_VIEW, null);
        for (String name : List.of(
                "OFFER",
                "WANTED",
                "BASE",
                "STATE_WANTED",
                "STATE",
                "STATE_NEEDED",
                "REQUEST_HELD",
                "REQUEST_PASSED",
                "REQUEST_LEFT_OUT",
                "REQUEST_IN_DOUBT")) {
            BulkHead.Kind kind = BulkHead.Kind.valueOf(name);
            BulkHead head = new BulkHead(kind, Samples.POSITION, kind.isOfBase() ? transfer : new Message.Behind(5));
            golden.add(name, head.encode());
            assertEquals(head, BulkHead.decode(head.encode()));
        }
        golden.verify();
    }
}
