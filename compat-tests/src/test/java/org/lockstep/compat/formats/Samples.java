package org.lockstep.compat.formats;

import com.codahale.metrics.MetricRegistry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.Founding;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Node;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateBase;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.store.StateStore;
import org.lockstep.store.common.StateChunks;

/** Fixed values for the golden files. Neighbouring fields differ, so that swapping two of them changes the bytes. */
public final class Samples {
    public static final StorageOptions STORAGE = new StorageOptions(64 << 20, 64 << 10, 1 << 20);
    public static final UUID ENSEMBLE = new UUID(0xe1, 0xe2);
    public static final MemberId FIRST = new MemberId(1, new UUID(0xd1, 0xd2), 0x1111);
    public static final MemberId SECOND = new MemberId(2, new UUID(0xd3, 0xd4), 0x2222);
    public static final Ballot BALLOT = new Ballot(300, 2, 0x2222);
    public static final Position POSITION = new Position(7, 200, 1);
    public static final Trim TRIM = Trim.of(200, -1);
    public static final List<MemberId> MEMBERS = List.of(FIRST, SECOND);
    public static final List<Voter> VOTERS = List.of(new Voter(1, FIRST.diskId()), new Voter(2, SECOND.diskId()));
    public static final Roster ROSTER =
            new Roster(0x7_0000_0005L, List.of(1, 2), List.of(9), List.of(new PeerAddress(9, "nine.example", 2888)));
    public static final ViewRecord FIRST_VIEW =
            new ViewRecord(1, ENSEMBLE, MEMBERS, VOTERS, ViewRecord.Origin.BOOTSTRAP, null, Trim.nothing(0));
    public static final ViewRecord VIEW =
            new ViewRecord(8, ENSEMBLE, MEMBERS, VOTERS, ViewRecord.Origin.SURVIVORS, SECOND, TRIM, ROSTER);
    public static final SharedSettings SETTINGS = new SharedSettings(
            2, FsyncPolicy.WRITE_BARRIER, List.of("/config", "/locks"), false, true, true, false, true);
    public static final ViewRecord VIEW_OF_LEVEL_2 =
            new ViewRecord(8, ENSEMBLE, MEMBERS, VOTERS, ViewRecord.Origin.SURVIVORS, SECOND, TRIM, ROSTER, SETTINGS);
    public static final Slot SLOT = new Slot(new Position(8, 3, 1), utf8("payload"));

    private Samples() {}

    public static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Creates and opens a data directory with a fixed disk id and boot id. */
    public static DataDirectory newDirectory(Path dataDir) {
        DataDirectory.found(dataDir, dataDir, STORAGE, Founding.joining(FIRST.diskId()));
        return DataDirectory.open(dataDir, STORAGE, "fixed-boot-id");
    }

    /** Opens the state of a new directory, and stores ZooKeeper's system znodes in it. */
    public static StateStore smallState(DataDirectory directory) {
        StateStore state = StateStore.open(directory, new MetricRegistry());
        state.write(new CountersOnly(new StateMachine(state, FixedLog.OPTIONS).freeze(Positions.toMark(POSITION))));
        return state;
    }

    /** An export of {@link #smallState}, whose header has the commit number of the golden files. */
    public static OutgoingState export(StateStore state) {
        OutgoingState export = state.export(1 << 16, 1 << 20);
        StateChunks.Header header = StateChunks.Header.decode(export.header());
        return new OutgoingState() {
            @Override
            public byte[] header() {
                return new StateChunks.Header(header.diskId(), 9, header.entries(), header.mark()).encode();
            }

            @Override
            public byte[] mark() {
                return export.mark();
            }

            @Override
            public byte[] next() {
                return export.next();
            }

            @Override
            public void close() {
                export.close();
            }
        };
    }

    /** Leaves out the optional META entries, so that adding one does not change every sample that holds a state. */
    private record CountersOnly(Checkpoint whole) implements Checkpoint {
        @Override
        public byte[] mark() {
            return whole.mark();
        }

        @Override
        public int nodeCount() {
            return whole.nodeCount();
        }

        @Override
        public void writeTo(Sink sink) {
            whole.writeTo(new Sink() {
                @Override
                public void node(String path, Node node) {
                    sink.node(path, node);
                }

                @Override
                public void entry(StateBase.Table table, byte[] key, byte[] value) {
                    if (List.of("counters", "mark").contains(new String(key, StandardCharsets.UTF_8))) {
                        sink.entry(table, key, value);
                    }
                }
            });
        }
    }
}
