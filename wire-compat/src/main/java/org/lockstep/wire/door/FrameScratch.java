package org.lockstep.wire.door;

import org.lockstep.wire.EventType;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;

/** Memory that the connections of one event loop share, one frame at a time. */
final class FrameScratch {
    private static final int BYTES_INITIAL = 4096;
    private static final int RETAINED_BYTES_MAX = 4 << 20;
    private static final int NOTIFICATION_XID = -1;

    final PathPreview preview = new PathPreview();
    private final JuteReader reader = new JuteReader();
    private final JuteWriter event = new JuteWriter();
    private byte[] bytes = new byte[BYTES_INITIAL];
    private int eventType;
    private String eventPath;
    private long eventZxid;

    /** An array of at least {@code length} bytes, valid until the next call. */
    byte[] ofLength(int length) {
        if (length > RETAINED_BYTES_MAX) {
            return new byte[length];
        }
        if (bytes.length < length) {
            bytes = new byte[Math.max(length, Math.min(2 * bytes.length, 1 << 20))];
        }
        return bytes;
    }

    /** The whole frame of a watch event, valid until the next call. Made once for all who watch the same, one after the other. */
    JuteWriter event(int type, String path, long zxid) {
        if (path != eventPath || type != eventType || zxid != eventZxid) {
            event.reset().writeInt(0).writeInt(NOTIFICATION_XID).writeLong(zxid).writeInt(0);
            event.writeInt(type).writeInt(EventType.STATE_SYNC_CONNECTED).writeString(path);
            event.setInt(0, event.length() - Integer.BYTES);
            eventType = type;
            eventPath = path;
            eventZxid = zxid;
        }
        return event;
    }

    JuteReader reader(byte[] frame, int offset, int length) {
        return reader.wrap(frame, offset, length);
    }
}
