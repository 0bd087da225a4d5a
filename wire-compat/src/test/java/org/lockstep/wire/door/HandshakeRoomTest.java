package org.lockstep.wire.door;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.door.HandshakeRoom.Arrival;

class HandshakeRoomTest {
    private final TlsHandshakeCounts counts = new TlsHandshakeCounts();
    private final HandshakeRoom room = new HandshakeRoom(1, counts);
    private final List<String> begun = new ArrayList<>();

    /** Its first letter is its address, of which four may be there. */
    private Arrival ask(String name) throws IOException {
        Arrival arrival = room.arrive(InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) name.charAt(0)}), 4,
                () -> begun.add(name));
        if (arrival != null) {
            room.askForPlace(arrival);
        }
        return arrival;
    }

    @Test
    void countsOutstandingAndRejectedHandshakes() throws IOException {
        List<Arrival> admitted = List.of(ask("a1"), ask("a2"), ask("a3"), ask("a4"));
        assertNull(ask("a5"));
        room.leave(admitted.get(0));
        room.leave(admitted.get(0));
        assertEquals(3, counts.outstanding());
        assertEquals(1, counts.rejected());
    }

    @Test
    void addressesTakeTurns() throws IOException {
        List<Arrival> many = List.of(ask("a1"), ask("a2"), ask("a3"), ask("a4"));
        ask("b1");
        room.leave(many.get(0));
        room.leave(many.get(1));
        assertEquals(List.of("a1", "a2", "b1"), begun);
    }

    @Test
    void aPlaceComesBackOnceAndNotToWhoHasLeft() throws IOException {
        List<Arrival> all = List.of(ask("a"), ask("b"), ask("c"), ask("d"));
        room.leave(all.get(1));
        room.givePlaceBack(all.get(0));
        room.leave(all.get(0));
        assertEquals(List.of("a", "c"), begun);
    }

    @Test
    void anAddressCountsUntilItHasLeft() throws IOException {
        Arrival first = List.of(ask("a1"), ask("a2"), ask("a3"), ask("a4")).get(0);
        room.givePlaceBack(first);
        assertNull(ask("a5"));
        room.leave(first);
        room.leave(first);
        assertNotNull(ask("a6"));
        assertNull(ask("a7"));
    }
}
