package org.lockstep.replica.catchup;

import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.state.OutgoingState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a follower the state of the last checkpoint. */
final class StateSender extends PartPump {
    private static final Logger LOG = LoggerFactory.getLogger(StateSender.class);

    private final MainLoop loop;
    private final Executor reader;
    private final OutgoingState export;
    private final int followerId;
    private final TransferHolds.Hold hold;
    private final Consumer<StateSender> over;
    private boolean ended;

    /** @param over runs when it has come to an end, good or bad, and the export is closed */
    StateSender(MainLoop loop, Executor reader, OutgoingState export, int followerId, TransferHolds.Hold hold,
            Consumer<StateSender> over) {
        this.loop = loop;
        this.reader = reader;
        this.export = export;
        this.followerId = followerId;
        this.hold = hold;
        this.over = over;
    }

    /** @param lostWrites which zxids were forgotten before the state's place in the order: the state does not tell */
    void start(BulkSender opened, LostWrites lostWrites) {
        open(opened);
        add(lostWrites.message());
        add(export.headerWithSize());
    }

    private void add(byte[] part) {
        parts.add(part, part.length);
        hold.sent(part.length);
    }

    @Override
    void readPart() {
        reader.execute(this::read);
    }

    private void read() {
        try {
            byte[] part = export.next();
            loop.execute(() -> onRead(part));
        } catch (RuntimeException e) {
            loop.execute(() -> fail(e.getMessage()));
        }
    }

    private void onRead(byte[] part) {
        if (part != null) {
            add(part);
        }
        partRead(part == null);
    }

    private void fail(String why) {
        if (abort(why)) {
            onFailed(why);
        }
    }

    @Override
    public void onFinished() {
        LOG.info("State transfer to server {} complete", followerId);
        end();
    }

    @Override
    public void onFailed(String why) {
        LOG.warn("State transfer to server {} failed: {}", followerId, why);
        end();
    }

    private void end() {
        if (!ended) {
            ended = true;
            stop();
            reader.execute(export::close);
            hold.transferEnded(isComplete());
            over.accept(this);
        }
    }
}
