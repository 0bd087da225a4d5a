package org.lockstep.frontend;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.Role;
import org.lockstep.fuzz.NoState;
import org.lockstep.replica.apply.AppliedRequest;
import org.lockstep.replica.apply.Pending;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.view.FreshReads;
import org.lockstep.state.BatchReader;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.Command;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.Reply;
import org.lockstep.wire.MalformedRecordException;

/** The order of a single server that keeps no log: what is submitted is applied when the event loop comes to it. */
final class LoneOrder implements RequestOrder, AppliedRequest {
    private static final long TIME_MILLIS = 1_000_000;

    private final EventLoop loop;
    private final StateMachine state = new StateMachine(new NoState(), new StateOptions(false, true, true, 1 << 20));
    private final FreshReads freshReads = FreshReads.none();
    private final Deque<Entry> entries = new ArrayDeque<>();
    private final BatchWriter writer = new BatchWriter();
    private final Command command = new Command();
    private final Reply reply = new Reply();
    private Runnable before = () -> { };
    private Runnable after = () -> { };
    private boolean scheduled;

    /** A request, or without a batch a read that waits for its turn. */
    private record Entry(byte[] batch, Pending pending) {}

    LoneOrder(EventLoop loop) {
        this.loop = loop;
    }

    @Override
    public Role role() {
        return Role.MEMBER;
    }

    @Override
    public StateMachine state() {
        return state;
    }

    @Override
    public long expiryTimeMillis() {
        return 0;
    }

    @Override
    public void submit(Pending pending, int opcode, long sessionId, int attach, int cxid, byte[] ids, byte[] body, int offset,
            int length) {
        writer.begin(TIME_MILLIS);
        writer.add(opcode, sessionId, attach, cxid, ids, body, offset, length);
        add(new Entry(writer.toByteArray(), pending));
    }

    private void add(Entry entry) {
        entries.add(entry);
        if (!scheduled) {
            scheduled = true;
            loop.execute(this::deliver);
        }
    }

    private void deliver() {
        scheduled = false;
        before.run();
        for (int left = entries.size(); left > 0; left--) {
            Entry entry = entries.poll();
            entry.pending().onPlace(entry.batch() == null ? null : apply(entry.batch()));
        }
        after.run();
    }

    private Reply apply(byte[] batch) {
        try {
            new BatchReader().wrap(batch, 0, batch.length).next(command);
        } catch (MalformedRecordException e) {
            throw new IllegalStateException(e);
        }
        state.apply(TIME_MILLIS, command, reply);
        return reply;
    }

    @Override
    public void afterOwnWrites(Pending read) {
        if (entries.isEmpty()) {
            read.onPlace(null);
        } else {
            add(new Entry(null, read));
        }
    }

    @Override
    public void keepTogether(int count, int bytes) {
    }

    @Override
    public AppliedRequest appliedRequest() {
        return this;
    }

    @Override
    public String text() {
        return "opcode " + command.opcode;
    }

    @Override
    public long orderedNanos() {
        return 1;
    }

    @Override
    public long securedNanos() {
        return 0;
    }

    @Override
    public FreshReads freshReads() {
        return freshReads;
    }

    @Override
    public void fetch(Runnable fetch, Runnable done) {
        fetch.run();
        loop.execute(done);
    }

    @Override
    public boolean isFull() {
        return false;
    }

    @Override
    public boolean awaitFlush(Runnable released) {
        return false;
    }

    @Override
    public void sendSessionReport(int serverId, byte[] report) {
        throw new AssertionError("a server that is alone has nobody to report to");
    }

    @Override
    public void setSessionReportListener(Consumer<byte[]> listener) {
        // no other server sends any
    }

    @Override
    public void setQuiet(BooleanSupplier isQuiet) {
        // nothing here depends on it
    }

    @Override
    public void setRoomMade(Runnable task) {
        // there always is
    }

    @Override
    public void setAroundDelivery(Runnable newBefore, Runnable newAfter) {
        before = newBefore;
        after = newAfter;
    }
}
