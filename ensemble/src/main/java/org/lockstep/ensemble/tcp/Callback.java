package org.lockstep.ensemble.tcp;

import io.netty.channel.Channel;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.PeerAddress;

/**
 * Dials the connection for an incoming bulk stream, because its sender asked for that on the main connection. The
 * sender may be unable to reach this server, for example while its DNS cache still has no address for it.
 *
 * <p>The connection is authenticated like any other. After the handshake it carries the same frames as one that the
 * sender dialed.
 */
@NullMarked
final class Callback implements BulkStream, Dial.Outcome {
    private final TcpTransport transport;
    private final Peer peer;
    private final PeerConnection main;
    private final PeerAddress address;
    private final Dial dial;

    Callback(TcpTransport transport, Peer peer, PeerConnection main) {
        this.transport = transport;
        this.peer = peer;
        this.main = main;
        this.address = peer.streamAddress();
        this.dial = new Dial(transport, address, Hello.Kind.CALLBACK, 0, this);
    }

    void start() {
        if (peer.streamCount() >= STREAMS_MAX) {
            reportFailure("it already has " + STREAMS_MAX + " streams");
            return;
        }
        peer.add(this);
        dial.start();
    }

    @Override
    public void onWelcome(Channel channel, HelloReader reader, Hello welcome) {
        peer.remove(this);
        if (welcome.member().equals(main.member())) {
            new BulkIn(transport, peer, channel, main.member()).begin(reader);
        } else {
            channel.close();
            reportFailure("a different process is running at " + address);
        }
    }

    @Override
    public void onRefused(Refusal refusal, String text) {
        if (refusal == Refusal.NO_STREAM) {
            // The sender no longer waits. A report would fail another of its streams.
            peer.remove(this);
        } else {
            onFailed(text);
        }
    }

    @Override
    public void onFailed(String why) {
        peer.remove(this);
        peer.streamFailed();
        reportFailure(address + ": " + why);
    }

    private void reportFailure(String why) {
        transport.frames().begin(Frames.CALLBACK_FAILED).putText(BulkIn.shortened(why));
        main.sendNow(transport.frames().frame());
    }

    @Override
    public void end(String why) {
        close();
    }

    @Override
    public void close() {
        peer.remove(this);
        dial.abandon();
    }
}
