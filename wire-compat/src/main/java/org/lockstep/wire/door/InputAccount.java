package org.lockstep.wire.door;

import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.door.ClientConnection.Pause;

/** What one connection takes of the {@link InputBudget}. Runs on the main event loop. */
@NullMarked
final class InputAccount {
    /** Smaller requests may have arrived without a reservation. The reception limits them. */
    private static final int COUNTED_REQUEST_BYTES_MIN = 2 * InputBudget.SMALL_BYTES;

    private final ClientConnection connection;
    private final InputBudget budget;
    private final FrameQueue input;
    private final ReadSizes readSizes;

    private int countedInputBytes;
    private long chargedInputBytes;
    private long progress;

    /** The size of the next frame while it waits for a reservation, or 0. */
    private int wantedBytes;

    /** The size of the next frame while it has a reservation, or 0. */
    private int reservedBytes;

    InputAccount(ClientConnection connection, InputBudget budget, FrameQueue input, ReadSizes readSizes) {
        this.connection = connection;
        this.budget = budget;
        this.input = input;
        this.readSizes = readSizes;
    }

    ClientConnection connection() {
        return connection;
    }

    /** Grows with the bytes that arrive, with those of the requests that are answered, and with streamed replies. */
    long progress() {
        return progress;
    }

    /** A reply is being streamed, which may be what keeps a request in memory. */
    void countStreamed(int bytes) {
        progress += bytes;
    }

    /** Whether only the client can make this connection give its memory back. */
    boolean waitsForClient() {
        return !connection.isWritable() || reservedBytes > 0 && !input.hasFrame() && connection.isReading();
    }

    /** Counts the input that has not been handed over. */
    void countInput() {
        progress += Math.max(input.bytes() - countedInputBytes, 0);
        countedInputBytes = input.bytes();
        long memoryBytes = input.memoryBytes();
        budget.add(memoryBytes - chargedInputBytes);
        chargedInputBytes = memoryBytes;
    }

    /** Counts a request that the reception keeps, or with a negative size, one that it has given up. */
    void countRequest(int change) {
        int bytes = Math.abs(change);
        if (bytes >= COUNTED_REQUEST_BYTES_MIN) {
            progress += Math.max(-change, 0);
            budget.add(change);
            laneFor(bytes).add(this, change);
        }
    }

    /** Pauses the connection if its incomplete frame needs a reservation and has to wait for it. */
    void reserveIfNeeded() {
        if (input.hasFrame()
                || input.bytes() < InputBudget.SMALL_BYTES
                || wantedBytes > 0
                || reservedBytes > 0
                || !budget.isTight()) {
            return;
        }
        wantedBytes = input.incompleteFrameBytes();
        if (laneFor(wantedBytes).tryEnter(this)) {
            reserve();
        } else {
            connection.pauseReading(Pause.MEMORY);
        }
    }

    private FrameLane laneFor(int frameBytes) {
        return budget.laneFor(frameBytes, (long) Integer.BYTES + connection.frameBytesMax());
    }

    /** The frame's turn has come. */
    void admit() {
        reserve();
        connection.onMemoryReserved();
    }

    private void reserve() {
        reservedBytes = wantedBytes;
        wantedBytes = 0;
        laneFor(reservedBytes).addReserved(this, reservedBytes);
        readSizes.setCredit(reservedBytes - input.bytes());
    }

    /** Whether input from an I/O thread has completed the frame that waits. It then needs no more memory. */
    boolean cancelWaitIfComplete() {
        boolean complete = wantedBytes > 0 && input.hasFrame();
        if (complete) {
            release();
        }
        return complete;
    }

    /** The next frame has been handed over, or never will be. */
    void release() {
        if (wantedBytes > 0) {
            laneFor(wantedBytes).stopWaiting(this);
            wantedBytes = 0;
        }
        if (reservedBytes > 0) {
            readSizes.setCredit(0);
            laneFor(reservedBytes).addReserved(this, -reservedBytes);
            reservedBytes = 0;
        }
    }
}
