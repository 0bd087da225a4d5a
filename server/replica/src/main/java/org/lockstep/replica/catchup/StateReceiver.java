package org.lockstep.replica.catchup;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.core.BulkReceiver;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.state.IncomingState;
import org.lockstep.state.StateDoesNotFitException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes a state that another server sends, and has another thread write it beside the own. */
final class StateReceiver implements BulkReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(StateReceiver.class);
    private static final int PART_BYTES_MAX = 64 << 20;

    /** What comes of it; on the main event loop, once. */
    interface Outcome {
        /**
         * @param mark of the state, which is whole and on the medium; null when it did not come
         * @param lostWrites which zxids its sender knows to be forgotten; null likewise
         * @param lackOfSpace null unless that is why it did not come
         */
        void onOver(byte[] mark, LostWrites lostWrites, StateDoesNotFitException lackOfSpace);
    }

    private final MainLoop loop;
    private final Executor writer;
    private final Function<byte[], IncomingState> opener;
    private final Stream stream;
    private final IntConsumer received;
    private final Outcome outcome;
    private final StallDetector stalls;
    private final PartReader parts = new PartReader(PART_BYTES_MAX);
    private LostWrites lostWrites;
    private IncomingState state;
    /** On the writing thread: a part has failed, so those that are queued behind it mean nothing. */
    private boolean isBroken;
    private StateDoesNotFitException lackOfSpace;
    private boolean over;

    /** @param opener begins an import of the state that a header names */
    StateReceiver(MainLoop loop, Executor writer, Function<byte[], IncomingState> opener, Stream stream, IntConsumer received,
            Outcome outcome) {
        this.loop = loop;
        this.writer = writer;
        this.opener = opener;
        this.stream = stream;
        this.received = received;
        this.outcome = outcome;
        this.stalls = new StallDetector(loop);
    }

    /** Whether its sender does not go on, for so long. */
    boolean isStalled(long nanos) {
        return stalls.isStalled(nanos);
    }

    @Override
    public void onChunk(byte[] chunk) {
        if (over) {
            return;
        }
        try {
            List<byte[]> whole = parts.take(chunk);
            received.accept(chunk.length);
            stalls.workBegins();
            writer.execute(() -> write(whole));
        } catch (MalformedMessageException e) {
            giveUp(e.getMessage());
        }
    }

    private void write(List<byte[]> whole) {
        if (isBroken) {
            return;
        }
        try {
            for (byte[] part : whole) {
                if (lostWrites == null) {
                    lostWrites = LostWrites.ofMessage(part);
                } else if (state == null) {
                    state = opener.apply(part);
                } else {
                    state.write(part);
                }
            }
            loop.execute(() -> {
                stalls.workEnds();
                if (!over) {
                    stream.taken();
                }
            });
        } catch (StateDoesNotFitException e) {
            isBroken = true;
            loop.execute(() -> {
                if (!over) {
                    lackOfSpace = e;
                    stream.abort("the receiver has too little disk space");
                    end(null);
                }
            });
        } catch (RuntimeException e) {
            isBroken = true;
            loop.execute(() -> giveUp(String.valueOf(e.getMessage())));
        }
    }

    @Override
    public void onEnd() {
        if (over) {
            return;
        }
        stalls.workBegins();
        writer.execute(() -> {
            byte[] mark = state != null && state.isWhole() ? state.mark() : null;
            loop.execute(() -> {
                if (mark == null) {
                    onFailed("it ended too early");
                } else {
                    end(mark);
                }
            });
        });
    }

    @Override
    public void onFailed(String why) {
        if (!over) {
            LOG.warn("The state transfer from another server is incomplete: {}", why);
            end(null);
        }
    }

    /** It is not wanted any more. */
    void giveUp(String why) {
        if (!over) {
            stream.abort(why);
            onFailed(why);
        }
    }

    private void end(byte[] mark) {
        if (!over) {
            over = true;
            writer.execute(() -> {
                if (state != null) {
                    state.close();
                }
                loop.execute(() -> outcome.onOver(mark, lostWrites, lackOfSpace));
            });
        }
    }
}
