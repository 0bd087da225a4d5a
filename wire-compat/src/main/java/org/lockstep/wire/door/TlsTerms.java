package org.lockstep.wire.door;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLSession;
import org.lockstep.wire.Id;

/** What a door has to know to speak TLS. Asked by several I/O loops at once; an answer holds for one connection. */
public interface TlsTerms {
    /** The server's side of one connection, with the keys that hold now. */
    SslHandler newHandler(ByteBufAllocator buffers, InetAddress client);

    /** Takes note of a failed handshake, and returns its real cause as one line for the log. */
    String onFailure(InetAddress client, Throwable failure);

    /**
     * Who a client has proven to be, once it has shaken hands.
     *
     * @return its identities, none when it has shown no certificate; maybe later, on any thread. Fails when it must not come in
     *     after all, and the message says why
     */
    CompletionStage<List<Id>> identify(SSLSession session, InetAddress client);

    /** So many handshakes are worked on at once, at least 1; asked once. */
    int handshakesMax();

    /** So many connections of one address may be on their way in; 0 for no limit. */
    int arrivalsOfAddressMax();
}
