package org.lockstep.replica;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.catchup.BaseTransfers;
import org.lockstep.replica.view.FreshReads;

/** Executes the network effects of one incarnation, over its connections. On the main event loop. */
@NullMarked
final class NetworkEffects {
    private final EnsembleMember core;
    private final FreshReads freshReads;
    private final LongConsumer payRowsLater;
    /** Messages that wait for a record to be stored. */
    private final ArrayDeque<Effect.Send> gated = new ArrayDeque<>();
    /** Null for a standalone server. */
    private @Nullable Transport transport;

    private @Nullable BaseTransfers transfers;
    private long storedUpTo;
    private boolean unflushed;

    NetworkEffects(EnsembleMember core, FreshReads freshReads, LongConsumer payRowsLater) {
        this.core = core;
        this.freshReads = freshReads;
        this.payRowsLater = payRowsLater;
    }

    void start(@Nullable Transport connections, BaseTransfers bulk) {
        transport = connections;
        transfers = bulk;
        bulk.start(connections);
    }

    /** Stops the transfers, and forgets what has not been sent. */
    void end() {
        if (transfers != null) {
            transfers.end();
        }
        gated.clear();
        unflushed = false;
    }

    /** Null before {@link #start}, although the connections may already report. */
    @Nullable
    BaseTransfers transfers() {
        return transfers;
    }

    void execute(Effect.Network effect) {
        switch (effect) {
            case Effect.Send send -> send(send);
            case Effect.OweRows owed -> payRowsLater.accept(owed.delayNanos());
            case Effect.Peers peers -> setPeers(peers);
            case Effect.SendTransfer transfer -> requireNonNull(transfers).send(transfer);
            case Effect.Stage stage -> requireNonNull(transfers).stage(stage);
            case Effect.FetchState fetch -> requireNonNull(transfers).fetch(fetch);
            case Effect.StopFetching _ -> requireNonNull(transfers).stopFetching();
            case Effect.ReadLog read -> requireNonNull(transfers).read(read);
            case Effect.ReadMissing read -> requireNonNull(transfers).read(read);
        }
    }

    private void send(Effect.Send send) {
        if (send.afterRecord() <= storedUpTo) {
            sendNow(send);
        } else {
            gated.add(send);
        }
    }

    /** Sends what waited for the record {@code number}. */
    void recordStored(long number) {
        storedUpTo = Math.max(storedUpTo, number);
        while (!gated.isEmpty() && gated.element().afterRecord() <= storedUpTo) {
            sendNow(gated.remove());
        }
    }

    private void sendNow(Effect.Send send) {
        if (send.message() instanceof Message.RowUpdate update) {
            freshReads.told(update.row());
        }
        if (send.serverId() == core.self().serverId()) {
            core.message(core.self(), send.message());
        } else {
            requireNonNull(transport)
                    .send(send.serverId(), requireNonNull(transfers).outgoing(send.message()));
            unflushed = true;
        }
    }

    /** Queues a message that does not come from the core. It leaves with the next {@link #flush}. */
    void sendClockMessage(int serverId, Message message) {
        if (transport != null) {
            transport.send(serverId, message);
            unflushed = true;
        }
    }

    void flush() {
        if (unflushed) {
            unflushed = false;
            requireNonNull(transport).flush();
        }
    }

    private void setPeers(Effect.Peers peers) {
        if (transport != null) {
            flush(); // a server that is removed should hear why
            transport.setPeers(peers.addresses());
        }
    }

    // ---- what the transport must know of views

    void setFeatureLevel(int level) {
        if (transport != null) {
            transport.setFeatureLevel(level);
        }
    }

    void setEnsembleId(UUID ensembleId) {
        if (transport != null) {
            transport.setEnsembleId(ensembleId);
        }
    }

    void beginView(ViewRecord view) {
        if (transport != null) {
            transport.beginView(view);
        }
    }
}
