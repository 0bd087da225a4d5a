package org.lockstep.replica.catchup;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.Transport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What servers tell each other outside the log: monitoring data, session reports and catch-up rates. A note may be lost. Each goes as the
 * head of a bulk stream, so it neither waits for slots nor keeps them waiting. On the main event loop.
 */
public final class Notes {
    /** Longest note, in bytes. */
    static final int BYTES_MAX = BulkSender.HEAD_BYTES_MAX - 1;
    /** No {@link BulkHead.Kind} has this number. */
    private static final byte MARK = -1;
    /** The first byte of a note that holds a session report. Monitoring uses 0, 1, 4 and 5, and ignores other notes. */
    private static final byte SESSION_REPORT = 2;
    /** The first byte of a note in which a returning voter says how fast it catches up. */
    private static final byte CATCH_UP_RATE = 3;
    private static final Logger LOG = LoggerFactory.getLogger(Notes.class);

    private Transport transport;
    private BiConsumer<Integer, byte[]> listener = (serverId, note) -> { };
    private Consumer<byte[]> sessionReportListener = report -> { };
    private BiConsumer<Integer, Long> catchUpListener = (serverId, bytesPerSecond) -> { };

    /** An incarnation begins, with these connections; null for a server that is alone. */
    void begin(Transport connections) {
        transport = connections;
    }

    public void setListener(BiConsumer<Integer, byte[]> newListener) {
        listener = newListener;
    }

    public void setSessionReportListener(Consumer<byte[]> newListener) {
        sessionReportListener = newListener;
    }

    public void sendSessionReport(int serverId, byte[] report) {
        send(serverId, ByteBuffer.allocate(1 + report.length).put(SESSION_REPORT).put(report).array());
    }

    /** Saves the round trips that open a connection, but may wait for slots. Returns false if it was not sent. */
    public boolean trySendSessionReportInline(int serverId, byte[] report) {
        byte[] head = ByteBuffer.allocate(2 + report.length).put(MARK).put(SESSION_REPORT).put(report).array();
        return transport != null && transport.sendShortStream(serverId, head, new byte[0]);
    }

    public void setCatchUpListener(BiConsumer<Integer, Long> newListener) {
        catchUpListener = newListener;
    }

    void sendCatchUpRate(int serverId, long bytesPerSecond) {
        send(serverId, ByteBuffer.allocate(1 + Long.BYTES).put(CATCH_UP_RATE).putLong(bytesPerSecond).array());
    }

    /** To a server that cannot be reached it is lost. */
    public void send(int serverId, byte[] note) {
        if (note.length > BYTES_MAX) {
            throw new IllegalArgumentException("a notification of " + note.length + " bytes exceeds the limit of " + BYTES_MAX);
        }
        if (transport != null) {
            byte[] head = new byte[note.length + 1];
            head[0] = MARK;
            System.arraycopy(note, 0, head, 1, note.length);
            Announcement.say(transport, serverId, head, () -> {},
                    why -> LOG.debug("A notification to server {} was lost: {}", serverId, why));
        }
    }

    static boolean isNote(byte[] head) {
        return head.length > 0 && head[0] == MARK;
    }

    void hear(int serverId, byte[] head) {
        if (head.length > 1 && head[1] == SESSION_REPORT) {
            sessionReportListener.accept(Arrays.copyOfRange(head, 2, head.length));
        } else if (head.length == 2 + Long.BYTES && head[1] == CATCH_UP_RATE) {
            catchUpListener.accept(serverId, ByteBuffer.wrap(head).getLong(2));
        } else {
            listener.accept(serverId, Arrays.copyOfRange(head, 1, head.length));
        }
    }
}
