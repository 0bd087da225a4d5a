package org.lockstep.replica.catchup;

import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.Transport;

/**
 * A bulk stream that connects only when it turns out to be too long for {@link Transport#sendShortStream}. It has room
 * from the start. A short stream counts as finished once it is sent.
 */
@NullMarked
final class DeferredStream implements BulkSender, BulkSender.Listener {
    private final Transport transport;
    private final int serverId;
    private final byte[] head;
    private final BulkSender.Listener listener;
    private final ArrayDeque<byte[]> held = new ArrayDeque<>();
    private @Nullable BulkSender connected;
    private boolean finishIsDue;

    DeferredStream(Transport transport, int serverId, byte[] head, BulkSender.Listener listener) {
        this.transport = transport;
        this.serverId = serverId;
        this.head = head;
        this.listener = listener;
    }

    @Override
    public int room() {
        if (connected == null) {
            return 1;
        }
        return held.isEmpty() ? connected.room() : 0;
    }

    @Override
    public void send(byte[] chunk) {
        if (connected != null) {
            connected.send(chunk);
            return;
        }
        held.add(chunk);
        if (held.size() > 1) {
            connected = transport.openBulk(serverId, head, this);
        }
    }

    @Override
    public void finish() {
        if (connected != null) {
            connected.finish();
        } else if (transport.sendShortStream(serverId, head, held.isEmpty() ? new byte[0] : held.getFirst())) {
            listener.onFinished();
        } else {
            finishIsDue = true;
            connected = transport.openBulk(serverId, head, this);
        }
    }

    @Override
    public void abort(String why) {
        if (connected != null) {
            connected.abort(why);
        }
    }

    @Override
    public void onRoom() {
        if (connected == null) {
            return;
        }
        while (!held.isEmpty() && connected.room() > 0) {
            connected.send(held.removeFirst());
        }
        if (held.isEmpty() && finishIsDue) {
            finishIsDue = false;
            connected.finish();
        } else if (held.isEmpty()) {
            listener.onRoom();
        }
    }

    @Override
    public void onFinished() {
        listener.onFinished();
    }

    @Override
    public void onFailed(String why) {
        listener.onFailed(why);
    }
}
