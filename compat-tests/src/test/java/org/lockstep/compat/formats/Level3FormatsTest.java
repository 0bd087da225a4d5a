package org.lockstep.compat.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.codec.MessageCodec;
import org.lockstep.ensemble.codec.RecordCodec;
import org.lockstep.ensemble.codec.WireWriter;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;

/** Views and settings of feature level 3, and which peers receive them. */
class Level3FormatsTest {
    private static final SharedSettings SETTINGS = new SharedSettings(
            3, FsyncPolicy.WRITE_BARRIER, List.of("/a"), true, false, true, true, false, 1 << 20, true);
    private static final ViewRecord VIEW = new ViewRecord(
            8,
            Samples.ENSEMBLE,
            Samples.MEMBERS,
            Samples.VOTERS,
            ViewRecord.Origin.SURVIVORS,
            Samples.SECOND,
            Samples.TRIM,
            Samples.ROSTER,
            SETTINGS);
    private static final Message WANTED =
            new Message.Settings(new ServerSettings(SETTINGS, ServerSettings.Activation.READY, Map.of()));

    @Test
    void recordsAndMessages() throws Exception {
        GoldenFile golden = GoldenFile.of("feature-level", 3).add("view", RecordCodec.encode(VIEW));
        List<Message> messages = List.of(WANTED, new Message.Decided(VIEW));
        for (Message message : messages) {
            WireWriter out = new WireWriter();
            MessageCodec.encode(message, out);
            golden.add(message.getClass().getSimpleName(), out.toByteArray());
        }
        golden.verify();

        assertEquals(VIEW, RecordCodec.decodeView(ByteBuffer.wrap(golden.stored("view"))));
        for (Message message : messages) {
            byte[] stored = golden.stored(message.getClass().getSimpleName());
            assertEquals(message, MessageCodec.decode(ByteBuffer.wrap(stored)));
        }
    }
}
