package org.lockstep.replica.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.lockstep.ensemble.codec.MessageCodec;
import org.lockstep.ensemble.codec.WireWriter;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.TransportListener;

/** The connections of one incarnation. What is sent leaves with the next flush, and no sooner. */
final class End implements Transport {
    private final Network network;
    private final MemberId self;
    private final SimProcess process;
    private final TransportListener listener;
    private final Map<Integer, List<Message>> queued = new TreeMap<>();
    private final List<Bulk> streams = new ArrayList<>();
    private boolean closed;
    private int featureLevel;

    End(Network network, MemberId self, SimProcess process, TransportListener listener) {
        this.network = network;
        this.self = self;
        this.process = process;
        this.listener = listener;
    }

    MemberId self() {
        return self;
    }

    SimProcess process() {
        return process;
    }

    TransportListener listener() {
        return listener;
    }

    private void hear(MemberId from, Message message) {
        network.trace(from.serverId(), self.serverId(), message);
        listener.onMessage(from, message);
    }

    /** A callback, on the main loop; none comes once this is closed. */
    void tell(Runnable callback) {
        process.execute(() -> {
            if (!closed) {
                callback.run();
            }
        });
    }

    @Override
    public void send(int serverId, Message message) {
        process.requireAlive();
        network.checker().said(process.machine(), message);
        Message sent = network.areConnected(self.serverId(), serverId) && network.passes(self.serverId(), serverId, message) ? message : null;
        if (sent != null) {
            queued.computeIfAbsent(serverId, key -> new ArrayList<>()).add(sent);
        }
    }

    @Override
    public void flush() {
        process.requireAlive();
        queued.forEach((serverId, messages) -> {
            if (!messages.isEmpty() && !closed) {
                List<Message> sent = List.copyOf(messages);
                messages.clear();
                network.carry(self.serverId(), serverId, () -> encodedBytes(sent), () -> {
                    End peer = network.end(serverId);
                    peer.tell(() -> sent.forEach(message -> peer.hear(self, message)));
                });
            }
        });
    }

    private static int encodedBytes(List<Message> messages) {
        WireWriter out = new WireWriter();
        messages.forEach(message -> MessageCodec.encode(message, out));
        return out.length() + messages.stream().map(MessageCodec::payload).mapToInt(bytes -> bytes == null ? 0 : bytes.length).sum();
    }

    @Override
    public void setPeers(List<PeerAddress> peers) {
        // everybody is reached here
    }

    @Override
    public void setEnsembleId(UUID ensembleId) {}

    @Override
    public void setFeatureLevel(int level) {
        if (level > featureLevel) {
            featureLevel = level;
            network.closeRefusedConnections(self.serverId());
        }
    }

    int featureLevel() {
        return featureLevel;
    }

    @Override
    public BulkSender openBulk(int serverId, byte[] head, BulkSender.Listener told) {
        process.requireAlive();
        Bulk stream = new Bulk(network, this, serverId, told);
        streams.add(stream);
        stream.open(head);
        return stream;
    }

    /** A third of the pairs lack short streams, so that both ways are used. */
    @Override
    public boolean sendShortStream(int serverId, byte[] head, byte[] chunk) {
        process.requireAlive();
        if (!network.areConnected(self.serverId(), serverId) || (self.serverId() + serverId) % 3 == 0) {
            return false;
        }
        network.carry(self.serverId(), serverId, () -> head.length + chunk.length, () -> {
            End peer = network.end(serverId);
            peer.tell(() -> Bulk.receiveShort(peer.listener, self, head, chunk));
        });
        return true;
    }

    /** The streams to that server and from it are over. */
    void breakStreams(int serverId) {
        List.copyOf(streams).stream().filter(stream -> stream.isWith(serverId)).forEach(Bulk::broken);
        queued.remove(serverId);
    }

    void add(Bulk stream) {
        streams.add(stream);
    }

    void remove(Bulk stream) {
        streams.remove(stream);
    }

    @Override
    public void close() {
        closed = true;
        streams.clear();
    }
}
