package org.lockstep.server.handover;

import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.handover.KeptClient;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.frontend.session.KeptSession;
import org.lockstep.frontend.session.KeptSession.Kind;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.door.DetachedListener;
import org.lockstep.wire.door.DetachedSocket;

/**
 * The bytes of a {@link Message}: a type, then jute fields. The two processes may be different releases. A release may
 * append fields that an older one can do without, because readers ignore what follows the fields that they know. Any
 * other change needs a new version. {@code Hello}, {@code Refused} and the first field of {@code Offer} never change.
 */
@NullMarked
public final class HandoverFormat {
    public static final int VERSION = 1;
    static final int OLDEST_VERSION = 1;

    private static final byte HELLO = 1;
    private static final byte REFUSED = 2;
    private static final byte OFFER = 3;
    private static final byte BEGIN = 4;
    private static final byte ACCEPTED = 5;
    private static final byte LISTENER = 6;
    private static final byte CLIENT = 7;
    private static final byte RELEASED = 8;
    /** A kind is written as its index here. */
    private static final List<Kind> KINDS = List.of(Kind.SHARED, Kind.SOLE, Kind.READ_ONLY, Kind.READ_ONLY_LOCAL);

    /** Receives the descriptor that follows a message's bytes. */
    interface DescriptorSource {
        FileDescriptor receive() throws IOException;
    }

    private HandoverFormat() {}

    /** The descriptor that follows the message's bytes, if any. */
    static @Nullable FileDescriptor descriptorOf(Message message) {
        if (message instanceof Message.Listener listener) {
            return listener.listener().descriptor();
        }
        return message instanceof Message.Client client
                ? client.connection().socket().descriptor()
                : null;
    }

    static byte[] encode(Message message) {
        JuteWriter out = new JuteWriter();
        switch (message) {
            case Message.Hello hello -> {
                out.writeByte(HELLO).writeInt(hello.oldestVersion()).writeInt(hello.newestVersion());
                out.writeLong(hello.pid());
            }
            case Message.Refused refused -> out.writeByte(REFUSED).writeString(refused.reason());
            case Message.Offer offer -> {
                out.writeByte(OFFER).writeInt(offer.version()).writeLong(offer.pid());
                out.writeInt(offer.serverId()).writeString(offer.dataLogDir());
                out.writeInt(offer.ports().size());
                offer.ports().forEach(out::writeInt);
                out.writeInt(offer.connectionCount());
            }
            case Message.Begin _ -> out.writeByte(BEGIN);
            case Message.Accepted _ -> out.writeByte(ACCEPTED);
            case Message.Listener listener -> {
                InetSocketAddress address = listener.listener().address();
                out.writeByte(LISTENER).writeBuffer(address.getAddress().getAddress());
                out.writeInt(address.getPort());
            }
            case Message.Client client -> writeConnection(client.connection(), out.writeByte(CLIENT));
            case Message.Released released -> out.writeByte(RELEASED).writeInt(released.closedSessions());
        }
        return out.toByteArray();
    }

    private static void writeConnection(KeptConnection connection, JuteWriter out) {
        KeptClient client = connection.client();
        out.writeBuffer(connection.socket().input());
        out.writeBuffer(connection.socket().output());
        out.writeBoolean(client != null);
        if (client == null) {
            return;
        }
        KeptSession session = client.session();
        out.writeLong(session.id()).writeInt(session.timeoutMillis()).writeInt(session.attach());
        out.writeByte(KINDS.indexOf(session.kind())).writeLong(session.confirmedNanos());
        out.writeLong(client.lastZxid()).writeInt(client.flags());
        out.writeInt(client.identities().ids().size());
        for (Id id : client.identities().ids()) {
            out.writeId(id).writeString(client.identities().userName(id));
        }
        out.writeBuffer(client.watches());
    }

    static Message decode(byte[] bytes, DescriptorSource descriptors) throws IOException {
        JuteReader in = new JuteReader(bytes);
        try {
            byte type = in.readByte();
            return switch (type) {
                case HELLO -> new Message.Hello(in.readInt(), in.readInt(), in.readLong());
                case REFUSED -> new Message.Refused(in.readString());
                case OFFER -> readOffer(in);
                case BEGIN -> new Message.Begin();
                case ACCEPTED -> new Message.Accepted();
                case LISTENER -> readListener(in, descriptors);
                case CLIENT -> readConnection(in, descriptors);
                case RELEASED -> new Message.Released(in.readInt());
                default -> throw new MalformedRecordException("unknown type " + type);
            };
        } catch (MalformedRecordException | IllegalArgumentException e) {
            throw new IOException("invalid handover message: " + e.getMessage(), e);
        }
    }

    private static Message readOffer(JuteReader in) throws MalformedRecordException {
        int version = in.readInt();
        long pid = in.readLong();
        int serverId = in.readInt();
        String dataLogDir = in.readString();
        List<Integer> ports = new ArrayList<>();
        for (int left = in.readCount(Integer.BYTES); left > 0; left--) {
            ports.add(in.readInt());
        }
        return new Message.Offer(version, pid, serverId, dataLogDir, ports, in.readInt());
    }

    private static Message readListener(JuteReader in, DescriptorSource descriptors)
            throws MalformedRecordException, IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getByAddress(readBytes(in)), in.readInt());
        return new Message.Listener(new DetachedListener(descriptors.receive(), address));
    }

    private static Message readConnection(JuteReader in, DescriptorSource descriptors)
            throws MalformedRecordException, IOException {
        byte[] input = readBytes(in);
        byte[] output = readBytes(in);
        KeptClient client = in.readBoolean()
                ? new KeptClient(readSession(in), in.readLong(), in.readInt(), readIdentities(in), readBytes(in))
                : null;
        return new Message.Client(new KeptConnection(new DetachedSocket(descriptors.receive(), input, output), client));
    }

    private static KeptSession readSession(JuteReader in) throws MalformedRecordException {
        long id = in.readLong();
        int timeoutMillis = in.readInt();
        int attach = in.readInt();
        int kind = in.readByte();
        if (kind < 0 || kind >= KINDS.size()) {
            throw new MalformedRecordException("unknown kind of session " + kind);
        }
        return new KeptSession(id, timeoutMillis, attach, KINDS.get(kind), in.readLong());
    }

    private static Identities readIdentities(JuteReader in) throws MalformedRecordException {
        List<Id> ids = new ArrayList<>();
        Map<Id, String> userNames = new HashMap<>();
        for (int left = in.readCount(3 * Integer.BYTES); left > 0; left--) {
            Id id = in.readId();
            String userName = in.readString();
            ids.add(id);
            if (userName != null) {
                userNames.put(id, userName);
            }
        }
        return new Identities(ids).withUserNames(userNames);
    }

    private static byte[] readBytes(JuteReader in) throws MalformedRecordException {
        byte[] bytes = in.readBuffer();
        if (bytes == null) {
            throw new MalformedRecordException("null buffer");
        }
        return bytes;
    }
}
