package org.lockstep.replica.catchup;

import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.loop.MainLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a joiner the base of a view: the order behind the place where the joiner stands, cut where the view before ends. The log
 * thread reads a part at a time, the main event loop sends it as the joiner takes it.
 */
final class BaseSender extends PartPump {
    private static final Logger LOG = LoggerFactory.getLogger(BaseSender.class);
    private static final int PART_BYTES = 1 << 20;

    private final MainLoop loop;
    private final LogSide log;
    private final LeftOutRequests leftOut;
    private final int joinerId;
    private final Message.Transfer transfer;
    private final boolean fromCopy;
    private final Runnable tooShort;
    private Position sentUpTo;

    /**
     * @param leftOut knows what is left out
     * @param fromCopy whether the base is in this server's copy, until it installs the view
     * @param tooShort runs when the log does not reach back so far
     */
    BaseSender(MainLoop loop, LogSide log, LeftOutRequests leftOut, int joinerId, Message.Transfer transfer, Position from,
            boolean fromCopy, Runnable tooShort) {
        this.fromCopy = fromCopy;
        this.loop = loop;
        this.log = log;
        this.leftOut = leftOut;
        this.joinerId = joinerId;
        this.transfer = transfer;
        this.sentUpTo = from;
        this.tooShort = tooShort;
    }

    void start(BulkSender opened) {
        open(opened);
        requestPart();
    }

    @Override
    void readPart() {
        Position after = sentUpTo;
        log.execute(held -> {
            LogRange part = read(held, after);
            loop.execute(() -> onRead(part));
        });
    }

    /** What follows; null when it cannot be had, or when the joiner has applied what this view forgets. */
    private LogRange read(MemberLog held, Position after) {
        if (!transfer.value().mayFollow(AppliedSlots.at(after))) {
            return null;
        }
        long viewId = transfer.value().baseViewId();
        Trim cut = transfer.value().trim();
        if (fromCopy && !transfer.value().equals(held.installed())) {
            return held.readCopy(after, viewId, cut, PART_BYTES);
        }
        return held.reachesBackTo(after) ? held.read(after, viewId, cut, PART_BYTES) : null;
    }

    private void onRead(LogRange part) {
        if (part != null) {
            boolean isLast = part.slots().isEmpty();
            if (!part.isEmpty()) {
                sentUpTo = part.end();
                parts.add(new LogRange(part.after(), part.views(), leftOut.mark(part.slots())));
            }
            partRead(isLast);
        } else if (abort("the log does not reach back to " + sentUpTo)) {
            tooShort.run();
        }
    }

    /** A {@link DeferredStream} may still have room afterwards. */
    @Override
    void finish() {
        stop();
        super.finish();
    }

    @Override
    public void onFinished() {
        LOG.info("Sent the catch-up data to server {} for view {}, up to {}", joinerId, transfer.value().viewId(), sentUpTo);
    }

    @Override
    public void onFailed(String why) {
        stop();
        LOG.info("Could not send the catch-up data for view {} to server {}: {}", transfer.value().viewId(), joinerId, why);
    }
}
