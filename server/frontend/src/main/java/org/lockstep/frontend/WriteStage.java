package org.lockstep.frontend;

import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.auth.ProviderWrites;
import org.lockstep.frontend.connection.ClientSession;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.RequestQueue;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.frontend.stats.NamespaceBytes;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.OpCode;

/**
 * The stage that submits ordered requests to the replica.
 *
 * <p>A read must not see a later write of its own connection. If earlier reads might still be waiting when the write is
 * applied, a marker is submitted just before it, and they are answered when the marker is applied. By then they have
 * nothing left to wait for, because the marker is ordered after every write that was acknowledged before they arrived.
 */
@NullMarked
final class WriteStage implements Stage {
    /** A write forces the reads before it to be answered at once, however slowly their client takes the replies. */
    private static final int FORCED_READS_MAX = 16;

    private static final byte[] NO_BODY = {};

    private final RequestOrder order;
    private final Audit audit;
    private final Consumer<Connection> answerReads;
    private @Nullable ProviderWrites providerWrites;
    private @Nullable Reconfigurations reconfigurations;

    WriteStage(RequestOrder order, Audit audit, Consumer<Connection> answerReads) {
        this.order = order;
        this.audit = audit;
        this.answerReads = answerReads;
    }

    void enableProviders(ProviderWrites value) {
        providerWrites = value;
    }

    void enableReconfig(Reconfigurations value) {
        reconfigurations = value;
    }

    /**
     * An earlier stage: holds a write back while the reads before it could not all be answered in one step. A write
     * behind a {@code closeSession} is held until the connection closes, because it could overtake that request.
     */
    static Outcome waitForReads(Request write) {
        RequestQueue queue = write.connection.queue;
        boolean mustWait = write.connection.closesSession()
                || queue.hasAsynchronousRead()
                || queue.waitingCostlyReads() >= Pipeline.COSTLY_READS_MAX
                || queue.writesInFlight() == 0 && queue.waitingReads() > FORCED_READS_MAX;
        return mustWait ? Outcome.NOT_YET : Outcome.NEXT;
    }

    @Override
    public Outcome process(Request write) {
        Connection connection = write.connection;
        if (readsMayLag(connection)) {
            order.submit(
                    reply -> answerReadsBefore(write),
                    OpCode.MARKER,
                    0,
                    0,
                    0,
                    Identities.NONE.encoded(),
                    NO_BODY,
                    0,
                    0);
        }
        connection.lastWait = null;
        audit.begin(write);
        if (write.opcode() != OpCode.SYNC) {
            NamespaceBytes written = connection.pipelineStats().writtenBytes;
            written.add(write.opcode(), write.buffer(), write.offset(), write.length(), write.length());
        }
        if (write.opcode() == OpCode.CLOSE_SESSION) {
            connection.beginClosingSession();
        }
        if (write.opcode() == OpCode.RECONFIG && reconfigurations != null) {
            reconfigurations.submit(write);
        } else if (providerWrites == null || !providerWrites.take(write)) {
            ClientSession session = connection.session();
            order.submit(
                    write,
                    write.opcode(),
                    session.id(),
                    session.attach(),
                    write.xid(),
                    write.identities.encoded(),
                    write.buffer(),
                    write.offset(),
                    write.length());
            write.discardBody();
            connection.writeArrival = connection.channel.arrivalCount();
        }
        return write.markSubmitted();
    }

    /** Reads that wait for nothing but an earlier write of their connection are answered together with that write. */
    private static boolean readsMayLag(Connection connection) {
        return connection.queue.waitingReads() > 0
                && (connection.queue.writesInFlight() == 0 || connection.lastWait != null);
    }

    private void answerReadsBefore(Request write) {
        for (Request read = write.previous(); read != null; read = read.previous()) {
            read.stopWaiting();
        }
        answerReads.accept(write.connection);
    }
}
