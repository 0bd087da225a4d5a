package org.lockstep.ensemble.tcp;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.codec.WireReader;
import org.lockstep.ensemble.codec.WireWriter;

/**
 * The IP address at which the sender is connected to a third server. It lets two servers find each other while neither
 * name resolves, as when Kubernetes re-creates two pods in a row. A hint replaces only the DNS lookup: the port and all
 * authentication are those of the listed address.
 */
@NullMarked
record AddressHint(int serverId, InetAddress ip) {
    /** Tells the server behind {@code to} where the one behind {@code about} is. */
    static void send(Frames frames, PeerConnection to, PeerConnection about) {
        InetAddress ip = Sockets.remoteIp(about.channel());
        if (ip != null) {
            new AddressHint(about.member().serverId(), ip).encode(frames.begin(Frames.ADDRESS_HINT));
            to.sendNow(frames.frame());
        }
    }

    void encode(WireWriter out) {
        out.putUnsigned(serverId);
        out.putBytes(ip.getAddress());
    }

    static AddressHint decode(ByteBuffer frame) throws MalformedMessageException {
        WireReader in = new WireReader(frame);
        in.readByte("type");
        int serverId = (int) in.readUnsigned(Integer.MAX_VALUE, "server id");
        byte[] address = in.readBytes(in.remaining(), "IP address");
        try {
            return new AddressHint(serverId, InetAddress.getByAddress(address));
        } catch (UnknownHostException e) {
            throw new MalformedMessageException("an IP address of " + address.length + " bytes");
        }
    }
}
