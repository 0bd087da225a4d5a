package org.lockstep.wire.door;

/** Runs the listener's tests with the clients' sockets on an I/O thread. */
class ClientDoorOnIoThreadTest extends ClientDoorTest {
    @Override
    boolean usesIoThread() {
        return true;
    }
}
