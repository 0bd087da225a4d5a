package org.lockstep.replica.catchup;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.BulkSender;

/**
 * Sends parts over a bulk stream as fast as the receiver takes them. Another thread reads the next part only when the
 * last one is on its way, so at most one waits on the heap. On the main event loop.
 */
@NullMarked
abstract class PartPump implements BulkSender.Listener {
    final PartWriter parts = new PartWriter();
    private @Nullable BulkSender stream;
    private boolean reading;
    private boolean complete;
    private boolean stopped;

    /** Reads a part on another thread. Back on the loop, adds it to {@link #parts} and calls {@link #partRead}. */
    abstract void readPart();

    final void open(BulkSender opened) {
        stream = opened;
    }

    final void requestPart() {
        reading = true;
        readPart();
    }

    final void partRead(boolean wasLast) {
        reading = false;
        complete = wasLast;
        onRoom();
    }

    /** Whether the last part has been read. */
    final boolean isComplete() {
        return complete;
    }

    @Override
    public final void onRoom() {
        if (stopped || !parts.sendTo(requireNonNull(stream)) || reading) {
            return;
        }
        if (complete) {
            finish();
        } else {
            requestPart();
        }
    }

    /** Every part is on its way. */
    void finish() {
        requireNonNull(stream).finish();
    }

    /** Nothing more is read or sent. */
    final void stop() {
        stopped = true;
    }

    /** Returns false if the stream had already ended. */
    final boolean abort(String why) {
        if (stopped) {
            return false;
        }
        stop();
        requireNonNull(stream).abort(why);
        return true;
    }
}
