package org.lockstep.ensemble.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.compat.formats.GoldenFile;
import org.lockstep.compat.formats.Samples;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.PeerAddress;

/** The hello and the framing of peer connections. In this package because they are not public. */
class HandshakeFormatsTest {
    @Test
    void refusalsAndFramesOfEveryVersion() throws Exception {
        GoldenFile golden = GoldenFile.of("peer-handshake", 2);
        for (String reason : List.of(
                "OTHER_ENSEMBLE",
                "UNKNOWN_SERVER",
                "WRONG_SERVER",
                "DUPLICATE_ID",
                "OTHER_VERSION",
                "NOT_NEEDED",
                "NO_STREAM",
                "MALFORMED",
                "UNPROVEN",
                "NO_PROOFS")) {
            golden.add(
                    "refusal " + reason + " has code " + Refusal.valueOf(reason).code());
        }
        golden.add(
                "refusal",
                new Hello(Hello.Kind.REFUSED, null, 0, null, Refusal.values()[0], "why", 2, 2, null).encode());

        Frames frames = new Frames(UnpooledByteBufAllocator.DEFAULT, 1024, false);
        golden.add("frame of a message", release(frames.of(new Message.Data(Samples.SLOT, 1))));
        frames.forget();
        golden.add("frame START", release(frames.of(Frames.START)));
        golden.add("frame types " + List.of(Frames.PING, Frames.PONG, Frames.ENSEMBLE, Frames.SIDE));
        golden.add("bulk frame types "
                + List.of(
                        Frames.BULK_HEAD,
                        Frames.BULK_CHUNK,
                        Frames.BULK_ACK,
                        Frames.BULK_END,
                        Frames.BULK_DONE,
                        Frames.BULK_ABORT));
        golden.verify();

        assertEquals("why", Hello.decode(golden.stored("refusal")).text());
    }

    @Test
    void protocolVersion3() throws Exception {
        PeerAddress address = new PeerAddress(1, "one.example", 2888);
        Hello hello = new Hello(Hello.Kind.ORDER, Samples.FIRST, 2, Samples.ENSEMBLE, null, null, 2, 3, address);
        GoldenFile golden = GoldenFile.of("peer-handshake", 3).add("hello", hello.encode());
        golden.add(
                "hello CALLBACK",
                new Hello(Hello.Kind.CALLBACK, Samples.FIRST, 2, Samples.ENSEMBLE, null, null, 2, 3, address).encode());
        golden.add("callback frame types " + List.of(Frames.CALLBACK_REQUEST, Frames.CALLBACK_FAILED));
        Frames frames = new Frames(UnpooledByteBufAllocator.DEFAULT, 1024, false);
        new AddressHint(2, InetAddress.getByName("127.0.0.9")).encode(frames.begin(Frames.ADDRESS_HINT));
        golden.add("frame ADDRESS_HINT", release(frames.frame()));
        golden.verify();
        assertEquals(hello, Hello.decode(golden.stored("hello")));
    }

    @Test
    void protocolVersion4() throws Exception {
        Frames frames = new Frames(UnpooledByteBufAllocator.DEFAULT, 1024, false);
        byte[] head = {1, 2, 3};
        byte[] chunk = {4, 5};
        GoldenFile.of("peer-handshake", 4)
                .add("frame SHORT_STREAM", release(ShortStream.frame(frames, head, chunk)))
                .add("frame SHORT_STREAM without a chunk", release(ShortStream.frame(frames, head, new byte[0])))
                .add("frame SHORT_STREAM with a long head", release(ShortStream.frame(frames, new byte[130], chunk)))
                .verify();
    }

    private static byte[] release(ByteBuf frame) {
        byte[] bytes = ByteBufUtil.getBytes(frame);
        frame.release();
        return bytes;
    }
}
