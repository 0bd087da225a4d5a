package org.lockstep.server.handover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.handover.KeptClient;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.frontend.session.KeptSession;
import org.lockstep.frontend.session.KeptSession.Kind;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.Id;
import org.lockstep.wire.door.DetachedListener;
import org.lockstep.wire.door.DetachedSocket;

/** Other releases read and write these bytes, so they must never change. */
class HandoverFormatTest {
    private static final FileDescriptor DESCRIPTOR = new FileDescriptor(1000);
    private static final DetachedSocket SOCKET = new DetachedSocket(DESCRIPTOR, new byte[] {1, 2}, new byte[] {3});

    private static Map<Message, String> version1() {
        Map<Message, String> samples = new LinkedHashMap<>();
        samples.put(new Message.Hello(1, 2, 77), "01 00000001 00000002 000000000000004d");
        samples.put(new Message.Refused("no"), "02 00000002 6e6f");
        samples.put(
                new Message.Offer(1, 78, 3, "/d", List.of(2181, 2888), 9),
                "03 00000001 000000000000004e 00000003 00000002 2f64 00000002 00000885 00000b48 00000009");
        samples.put(new Message.Begin(), "04");
        samples.put(new Message.Accepted(), "05");
        samples.put(
                new Message.Listener(new DetachedListener(DESCRIPTOR, new InetSocketAddress("127.0.0.1", 2181))),
                "06 00000004 7f000001 00000885");
        samples.put(new Message.Client(new KeptConnection(SOCKET, null)), "07 00000002 0102 00000001 03 00");
        Map.of(Kind.SHARED, "00", Kind.SOLE, "01", Kind.READ_ONLY, "02", Kind.READ_ONLY_LOCAL, "03")
                .forEach((kind, hex) -> samples.put(
                        client(kind),
                        "07 00000002 0102 00000001 03 01 0000000000000011 00000fa0 00000005 " + hex
                                + " 0000000000000063 0000000100000002 00000001 00000002"
                                + " 00000002 6970 00000001 61 ffffffff 00000001 78 00000001 62 00000001 75"
                                + " 00000001 09"));
        samples.put(new Message.Released(4), "08 00000004");
        return samples;
    }

    private static Message client(Kind kind) {
        Id custom = new Id("x", "b");
        Identities identities = new Identities(List.of(new Id("ip", "a"), custom)).withUserNames(Map.of(custom, "u"));
        KeptSession session = new KeptSession(17, 4000, 5, kind, 99);
        return new Message.Client(
                new KeptConnection(SOCKET, new KeptClient(session, 0x1_0000_0002L, 1, identities, new byte[] {9})));
    }

    private static String encoded(Message message) {
        return HexFormat.of().formatHex(HandoverFormat.encode(message));
    }

    private static Message decoded(byte[] bytes) throws IOException {
        return HandoverFormat.decode(bytes, () -> DESCRIPTOR);
    }

    @Test
    void messagesHaveTheirGoldenBytes() throws IOException {
        for (Map.Entry<Message, String> sample : version1().entrySet()) {
            String golden = sample.getValue().replace(" ", "");
            assertEquals(golden, encoded(sample.getKey()));
            assertEquals(golden, encoded(decoded(HexFormat.of().parseHex(golden))));
        }
    }

    @Test
    void fieldsThatALaterReleaseAppendsAreIgnored() throws IOException {
        for (Message message : version1().keySet()) {
            byte[] bytes = HandoverFormat.encode(message);
            assertEquals(encoded(message), encoded(decoded(Arrays.copyOf(bytes, bytes.length + 5))));
        }
    }

    @Test
    void truncatedAndUnknownMessagesAreRejected() {
        for (Message message : version1().keySet()) {
            byte[] bytes = HandoverFormat.encode(message);
            for (int length = 0; length < bytes.length; length++) {
                byte[] truncated = Arrays.copyOf(bytes, length);
                assertThrows(IOException.class, () -> decoded(truncated));
            }
        }
        assertThrows(IOException.class, () -> decoded(new byte[] {99}));
    }
}
