package org.lockstep.replica.catchup;

import java.util.List;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.core.BulkReceiver;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.loop.MainLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the base of a view that is to be decided, and has the log thread stage it. */
final class BaseReceiver implements BulkReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(BaseReceiver.class);

    /** What comes of it; on the main event loop, once. */
    interface Outcome {
        /** @param staged whether all of it is on the medium */
        void onOver(boolean staged);
    }

    private final MainLoop loop;
    private final LogSide log;
    private final ViewRecord value;
    private final Stream stream;
    private final RangeReader parts;
    private final Outcome outcome;
    private final StallDetector stalls;
    private Position upTo;
    private boolean over;

    /**
     * @param from the place behind which it begins
     * @param slotBytesMax the largest payload of a slot
     */
    BaseReceiver(MainLoop loop, LogSide log, ViewRecord value, Position from, int slotBytesMax, Stream stream, Outcome outcome) {
        this.loop = loop;
        this.log = log;
        this.value = value;
        this.upTo = from;
        this.stream = stream;
        this.parts = new RangeReader(slotBytesMax + (8 << 20));
        this.outcome = outcome;
        this.stalls = new StallDetector(loop);
    }

    /** Whether its sender does not go on, for so long. */
    boolean isStalled(long nanos) {
        return stalls.isStalled(nanos);
    }

    /** It is not wanted any more. */
    void giveUp(String why) {
        if (!over) {
            stream.abort(why);
            onFailed(why);
        }
    }

    @Override
    public void onChunk(byte[] chunk) {
        if (over) {
            return;
        }
        try {
            stage(parts.take(chunk));
        } catch (MalformedMessageException e) {
            LOG.warn("Invalid catch-up data for view {}: {}", value.viewId(), e.getMessage());
            stream.abort(e.getMessage());
            end(false);
        }
    }

    /** The chunk is done with when the log thread has what was in it. */
    private void stage(List<LogRange> ranges) {
        if (!ranges.isEmpty()) {
            upTo = ranges.get(ranges.size() - 1).end();
        }
        stalls.workBegins();
        log.execute(held -> {
            boolean fits = stage(held, ranges, false);
            loop.execute(() -> {
                stalls.workEnds();
                if (!over && fits) {
                    stream.taken();
                } else if (!over) {
                    stream.abort("the data does not continue from this server's log position");
                    end(false);
                }
            });
        });
    }

    private boolean stage(MemberLog held, List<LogRange> ranges, boolean whole) {
        try {
            for (LogRange range : ranges) {
                held.stage(value, range, whole);
            }
            return true;
        } catch (IllegalArgumentException | IllegalStateException e) {
            // Also when a view was installed meanwhile: what comes then is late, and of no use.
            LOG.warn("The catch-up data for view {} does not continue from this server's log position: {}", value.viewId(),
                    e.getMessage());
            return false;
        }
    }

    @Override
    public void onEnd() {
        if (over) {
            return;
        }
        if (!parts.isAtEnd()) {
            LOG.warn("The catch-up data for view {} ended in the middle of a part", value.viewId());
            end(false);
            return;
        }
        stalls.workBegins();
        LogRange nothing = new LogRange(upTo, List.of(), List.of());
        log.execute(held -> {
            boolean staged = stage(held, List.of(nothing), true);
            loop.execute(() -> end(staged));
        });
    }

    @Override
    public void onFailed(String why) {
        LOG.info("The catch-up data for view {} is incomplete: {}", value.viewId(), why);
        end(false);
    }

    private void end(boolean staged) {
        if (!over) {
            over = true;
            outcome.onOver(staged);
        }
    }
}
