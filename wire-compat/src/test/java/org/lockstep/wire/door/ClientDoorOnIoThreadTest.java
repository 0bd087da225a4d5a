package org.lockstep.wire.door;

import org.junit.jupiter.api.Tag;

/** Runs the listener's tests with the clients' sockets on an I/O thread. */
@Tag("slow")
class ClientDoorOnIoThreadTest extends ClientDoorTest {
    @Override
    boolean usesIoThread() {
        return true;
    }
}
