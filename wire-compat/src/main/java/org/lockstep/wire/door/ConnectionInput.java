package org.lockstep.wire.door;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.door.ClientConnection.Pause;

/**
 * The input of a {@link ClientConnection}. It queues the frames that arrive, and passes them on while no {@link Pause}
 * is in force and the connection's time slice lasts. Runs on the main event loop.
 */
@NullMarked
final class ConnectionInput {
    /** The clock is read after this many quick requests, because reading it takes a good part of one. */
    private static final int QUICK_REQUESTS_MAX = 16;

    private final ClientConnection connection;
    private final Reception reception;
    private final Channel socket;
    private final FrameScratch scratch;
    private final TimeSlices slices;
    private final FrameQueue frames = new FrameQueue();
    private final ReadSizes readSizes;
    private final InputAccount account;
    /** Belongs to the socket's thread. */
    private final FrameSplitter splitter;
    /** Null for a socket on the main event loop. */
    private final @Nullable IoThreadReader ioReader;

    private int pauses;
    private boolean parsing;
    private long arrivalCount;
    /** How many of the next frames {@link #prefetch} has seen. */
    private int previewedFrames;
    /** How long the requests of this burst have taken. A burst is all that is read from the socket in one go. */
    private long burstNanos;
    /** Whether the last burst was long, so that the next one waits for a time slice. */
    private boolean mustWait;

    ConnectionInput(
            ClientConnection connection,
            Reception reception,
            FrameScratch scratch,
            TimeSlices slices,
            InputBudget budget,
            FrameSplitter splitter,
            @Nullable IoThreadReader ioReader) {
        this.connection = connection;
        this.reception = reception;
        this.socket = connection.channel();
        this.scratch = scratch;
        this.slices = slices;
        this.splitter = splitter;
        this.ioReader = ioReader;
        readSizes = ReadSizes.of(socket, budget);
        account = new InputAccount(connection, budget, frames, readSizes);
    }

    long arrivalCount() {
        return arrivalCount;
    }

    void countKeptRequest(int bytes) {
        account.countRequest(bytes);
    }

    void countStreamed(int bytes) {
        account.countStreamed(bytes);
    }

    // ---- pauses

    boolean isPaused(Pause reason) {
        return (pauses & bit(reason)) != 0;
    }

    boolean isPausedExceptFor(Pause reason) {
        return (pauses & ~bit(reason)) != 0;
    }

    private static int bit(Pause reason) {
        return 1 << reason.ordinal();
    }

    void pause(Pause reason) {
        pauses |= bit(reason);
        // Most clients at the limit send nothing before their reply. Waiting for more input saves two system calls.
        boolean canWait = reason == Pause.OUTSTANDING_LIMIT && frames.isEmpty();
        if (!connection.isClosing() && !canWait) {
            setReading(false);
        }
    }

    void resume(Pause reason) {
        pauses &= ~bit(reason);
        if (pauses != 0 || connection.isClosing()) {
            return;
        }
        long before = connection.stats().receivedCount;
        parse();
        connection.flush(); // no read from the socket will end this burst
        if (connection.stats().receivedCount != before) {
            reception.onReadComplete(connection);
        }
        if (pauses == 0 && !connection.isClosing()) {
            setReading(true);
            reportIfHandled();
        }
    }

    void reportIfHandled() {
        if (pauses == 0 && !connection.isClosing() && !parsing && !frames.hasFrame()) {
            connection.onInputHandled();
        }
    }

    void setReading(boolean value) {
        if (value && connection.hasInputEnded()) {
            return; // Netty would fail, and close the socket
        }
        if (ioReader == null) {
            socket.config().setAutoRead(value);
        } else {
            ioReader.readSwitch().setWanted(value);
        }
    }

    // ---- arrival

    /** Takes bytes from a socket on the main event loop, or frames from an I/O thread. */
    void onRead(Object message) {
        if (ioReader == null) {
            if (readSizes.isOverrun()) {
                splitter.close();
            }
            splitter.split((ByteBuf) message, frames);
            onArrival();
            return;
        }
        IoThreadReader.Read read = (IoThreadReader.Read) message;
        frames.addAll(read.frames);
        try {
            onArrival();
        } finally {
            ioReader.readSwitch()
                    .arrived(read.socketBytes); // only now, or the socket could be read just before a pause
        }
        endBurst();
    }

    private void onArrival() {
        if (connection.isClosing()) {
            discard();
            return;
        }
        if (pauses != 0) {
            setReading(false);
        }
        arrivalCount++;
        if (account.cancelWaitIfComplete()) {
            connection.onMemoryReserved();
        } else {
            parse();
        }
    }

    /** Drops the input that has arrived, and all that follows. */
    void discard() {
        if (ioReader == null) {
            splitter.close();
        } else {
            ioReader.discardInput();
        }
        if (!parsing) {
            frames.clear();
        }
        account.release();
        account.countInput();
    }

    boolean hasQueuedFrames() {
        return !frames.isEmpty();
    }

    /** Removes the incomplete frame. Returns null if input has been discarded. Runs on the socket's thread. */
    byte @Nullable [] takeIncomplete() {
        return splitter.takeIncomplete();
    }

    /** Copies the complete frames that have not been passed on. */
    void copyFrames(JuteWriter out) {
        frames.copyTo(out);
    }

    // ---- time slices

    /** Called when every connection that was queued before this one has had a slice. */
    void takeSlice() {
        if (!connection.isClosing()) {
            burstNanos = 0;
            mustWait = false;
            resume(Pause.SLICE);
            endBurst();
        }
    }

    void endBurst() {
        mustWait |= burstNanos >= TimeSlices.LONG_NANOS;
        burstNanos = 0;
        reception.onReadComplete(connection);
    }

    private void awaitSlice() {
        if (!isPaused(Pause.SLICE)) {
            pause(Pause.SLICE);
            slices.await(this);
        }
    }

    // ---- passing frames on

    private void parse() {
        if (parsing || frames.isEmpty()) {
            return; // a reception that resumes reading from within a call is served by the loop that is running
        }
        if (mustWait) {
            awaitSlice();
            countRemaining();
            return;
        }
        parseWhileTimeLasts();
        frames.releaseHandled();
        if (connection.isClosing()) {
            discard();
        }
        if (mustWait && !frames.isEmpty() && pauses == 0) {
            awaitSlice();
        }
        countRemaining();
    }

    private void parseWhileTimeLasts() {
        parsing = true;
        long last = slices.nanoTime();
        int untimed = 0;
        try {
            while (!mustWait && pauses == 0 && !connection.isClosing() && hasValidFrame()) {
                if (parseOne() && ++untimed < QUICK_REQUESTS_MAX) {
                    continue;
                }
                untimed = 0;
                long now = slices.nanoTime();
                burstNanos += now - last;
                last = now;
                mustWait = burstNanos >= TimeSlices.SLICE_NANOS;
            }
        } catch (RuntimeException e) {
            connection.closeAfterError(e); // the caller may be a task of the loop, where it would end the process
        } finally {
            parsing = false;
        }
        if (untimed > 0) {
            burstNanos += slices.nanoTime() - last;
        }
    }

    /** Reports an invalid length once the frames before it have been passed on. */
    private boolean hasValidFrame() {
        if (frames.hasFrame()) {
            return true;
        }
        if (frames.invalidLength().isPresent()) {
            connection.onInvalidLength(frames.invalidLength().getAsInt(), frames.invalidOpcode());
        }
        return false;
    }

    /** Returns whether the request was quick. */
    private boolean parseOne() {
        prefetch();
        boolean quick = connection.onFrame(frames.take(scratch));
        account.release();
        return quick;
    }

    /** A single request is not prefetched: it has no other whose cache misses it could overlap. */
    private void prefetch() {
        if (previewedFrames > 0) {
            previewedFrames--;
        } else if (connection.takesRequests() && reception.wantsPrefetch()) {
            PathPreview preview = scratch.preview;
            previewedFrames = preview.scan(frames.peek()) - 1;
            if (preview.count() > 1) {
                reception.prefetch(preview.hashes(), preview.count());
            }
        }
    }

    private void countRemaining() {
        if (frames.hasFrame()) {
            frames.compact();
        }
        account.countInput();
        if (connection.isReading() && !connection.isClosing()) {
            account.reserveIfNeeded();
        }
    }
}
