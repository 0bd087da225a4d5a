package org.lockstep.replica.catchup;

import java.util.ArrayList;
import java.util.List;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.core.BulkReceiver;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.loop.MainLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the base of a view that is to be decided, and has the log thread stage it in as few commits as memory allows. */
final class BaseReceiver implements BulkReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(BaseReceiver.class);
    private static final long COMMIT_BYTES = 8 << 20;
    /** Only a commit shows how much space the parts take, because they can reuse that of an earlier attempt. */
    private static final long TIGHT_COMMIT_BYTES = 1 << 20;

    /** What comes of it; on the main event loop, once. */
    interface Outcome {
        /** @param staged whether all of it is on the medium */
        void onOver(boolean staged);
    }

    private final MainLoop loop;
    private final LogSide log;
    private final ViewRecord value;
    private final Stream stream;
    private final PartReader parts;
    private final CatchUpSpace.Base space;
    private final Outcome outcome;
    private final StallDetector stalls;
    private final List<ViewRecord> views;
    private final List<Slot> slots;
    private Position gatheredAfter;
    private long gatheredBytes;
    private int untakenChunks;
    private int commits;
    private Position upTo;
    private boolean isRefused;
    private boolean over;

    /**
     * @param unwritten what this server has up to {@code from} and its log lacks
     * @param from the place behind which it begins
     * @param slotBytesMax the largest payload of a slot
     * @param space says whether the disk can take the base
     */
    BaseReceiver(MainLoop loop, LogSide log, ViewRecord value, LogRange unwritten, Position from, int slotBytesMax, Stream stream,
            CatchUpSpace.Base space, Outcome outcome) {
        this.loop = loop;
        this.log = log;
        this.value = value;
        this.views = new ArrayList<>(unwritten.views());
        this.slots = new ArrayList<>(unwritten.slots());
        this.gatheredAfter = unwritten.after();
        this.upTo = from;
        this.stream = stream;
        this.parts = new PartReader(slotBytesMax + (8 << 20));
        this.space = space;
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
            stalls.progressed();
            gather(parts.takeRanges(chunk));
        } catch (MalformedMessageException e) {
            LOG.warn("Invalid catch-up data for view {}: {}", value.viewId(), e.getMessage());
            stream.abort(e.getMessage());
            end(false);
        }
    }

    /** The chunk is done with at once, unless the log thread has a part to write. */
    private void gather(List<LogRange> ranges) throws MalformedMessageException {
        for (LogRange range : ranges) {
            if (!range.after().equals(upTo)) {
                throw new MalformedMessageException("a part starts after " + range.after() + " instead of " + upTo);
            }
            upTo = range.end();
            views.addAll(range.views());
            slots.addAll(range.slots());
            gatheredBytes += range.bytes();
        }
        if (!space.admits(ranges)) {
            // The rest is read too, because only the whole base shows how much space is missing.
            isRefused = true;
            views.clear();
            slots.clear();
            gatheredBytes = 0;
        }
        untakenChunks++;
        if (gatheredBytes >= (space.spareBytes() < COMMIT_BYTES ? TIGHT_COMMIT_BYTES : COMMIT_BYTES)) {
            stage(false, this::onPartStaged);
        }
        takeChunks();
    }

    private void takeChunks() {
        for (; commits == 0 && untakenChunks > 0; untakenChunks--) {
            stream.taken();
        }
    }

    private void onPartStaged(boolean fits) {
        if (!over && fits) {
            takeChunks();
        } else if (!over) {
            stream.abort("the data does not continue from this server's log position");
            end(false);
        }
    }

    /** Has the log thread stage what was gathered, in one commit. */
    private void stage(boolean whole, Outcome then) {
        LogRange range = new LogRange(gatheredAfter, views, slots);
        gatheredAfter = range.end();
        views.clear();
        slots.clear();
        long bytes = gatheredBytes;
        gatheredBytes = 0;
        commits++;
        stalls.workBegins();
        log.execute(held -> {
            long fileBytes = held.fileBytes();
            boolean fits = stage(held, range, whole);
            long grownBytes = held.fileBytes() - fileBytes;
            long reusableBytes = held.reusableBytes();
            loop.execute(() -> {
                space.stored(bytes, grownBytes, reusableBytes);
                commits--;
                stalls.workEnds();
                then.onOver(fits);
            });
        });
    }

    private boolean stage(MemberLog held, LogRange range, boolean whole) {
        try {
            held.stage(value, range, whole);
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
        if (isRefused) {
            giveUp("the receiver has too little disk space");
            return;
        }
        if (!parts.isAtEnd()) {
            LOG.warn("The catch-up data for view {} ended in the middle of a part", value.viewId());
            end(false);
            return;
        }
        stage(true, staged -> {
            takeChunks();
            end(staged);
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
            space.ended();
            outcome.onOver(staged);
        }
    }
}
