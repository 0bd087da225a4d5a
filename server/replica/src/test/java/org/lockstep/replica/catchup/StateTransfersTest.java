package org.lockstep.replica.catchup;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.files.StorageOptions;
import org.lockstep.replica.ThreadLoop;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.IncomingState;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.store.StateStore;

/** A copy of the state that is under way when its sender begins another incarnation. */
class StateTransfersTest {
    private final ThreadLoop loop = new ThreadLoop("transfers", (what, cause) -> {});

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        loop.end();
    }

    /** Connections that are closed on this side tell nobody: the reader would keep the pages of the state for ever. */
    @Test
    void itsReaderIsClosedWithTheIncarnationThatItBelongsTo() throws Exception {
        try (DataDirectory data = DataDirectory.open(directory, StorageOptions.DEFAULT);
                StateStore store = StateStore.open(data, new MetricRegistry())) {
            StateMachine state = new StateMachine(store, new StateOptions(false, true, true, false, true, 1 << 20));
            state.beginView(1, 0);
            store.write(state.freeze(Positions.toMark(Position.beginOf(1))));
            OutgoingState reader = store.export(1024, 1 << 20);
            CountDownLatch closed = new CountDownLatch(1);
            OutgoingState export = (OutgoingState) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {OutgoingState.class},
                    (proxy, method, arguments) -> {
                        Object result = method.invoke(reader, arguments);
                        if (method.getName().equals("close")) {
                            closed.countDown();
                        }
                        return result;
                    });
            StateTransfers transfers = new StateTransfers(loop, new OneExport(export), 
                    new TransferHolds(loop, null, from -> () -> {}, () -> 0, 0, () -> Long.MAX_VALUE), bytes -> {}, LostWrites.decode(null),
                    (at, lost) -> {}, (evidence, offered) -> Optional.of("always"), stream -> {});
            transfers.start(new DeafTransport());
            loop.runAndWait(() -> transfers.send(new MemberId(2, new UUID(2, 0), 1),
                    new BulkHead(BulkHead.Kind.STATE_WANTED, Position.START, new Message.Behind(1)), Position.START));
            assertNotNull(export.next());

            loop.runAndWait(transfers::end);
            assertTrue(closed.await(180, TimeUnit.SECONDS), "the reader stays open");
        }
    }

    /** Streams to servers that take nothing. */
    private static final class DeafTransport implements Transport {
        @Override
        public void send(int serverId, Message message) {}

        @Override
        public void flush() {}

        @Override
        public void setPeers(List<PeerAddress> peers) {
            // everybody is reached here
        }

        @Override
        public void setEnsembleId(UUID ensembleId) {}

        @Override
        public BulkSender openBulk(int serverId, byte[] head, BulkSender.Listener listener) {
            return new BulkSender() {
                @Override
                public int room() {
                    return 0;
                }

                @Override
                public void send(byte[] chunk) {
                    throw new IllegalStateException("there is no room");
                }

                @Override
                public void finish() {}

                @Override
                public void abort(String why) {}
            };
        }

        @Override
        public void close() {}
    }

    /** A server that has one state to give. */
    private record OneExport(OutgoingState export) implements StateCopies {
        @Override
        public OutgoingState exportState(int chunkBytes, long growthBytesMax) {
            return export;
        }

        @Override
        public IncomingState importState(byte[] header, int featureLevel) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void discardImport() {
            throw new UnsupportedOperationException();
        }
    }
}
