package org.lockstep.compat.formats;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DataDirectory;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.AclList;
import org.lockstep.state.StateBase.Table;
import org.lockstep.state.StateOptions;
import org.lockstep.state.Turn;
import org.lockstep.state.journal.BackwardScan;
import org.lockstep.state.journal.JournalChanges;
import org.lockstep.state.journal.JournalRecord;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.store.StateStore;
import org.lockstep.wire.Acl;
import org.lockstep.wire.EventType;
import org.lockstep.wire.Id;
import org.lockstep.wire.Perms;

/** The stored chunks of the event journal, and what a restarted server reads from them. */
class JournalFormatTest {
    @Test
    void chunksOfFormat1(@TempDir Path dataDir) throws Exception {
        GoldenFile golden = GoldenFile.of("event-journal", 1);
        try (DataDirectory directory = Samples.newDirectory(dataDir);
                StateStore store = StateStore.open(directory, new MetricRegistry())) {
            StateMachine machine = new StateMachine(store, FixedLog.OPTIONS);
            machine.useOptions(3, new StateOptions(false, true, true, true, true, 2048, false, 0));
            FixedLog.apply(machine, GoldenFile.of("unchecked-results", 1));
            machine.journal()
                    .append(machine.lastZxid(), EventType.NODE_DELETED, "/a/b", onlyFor("ann"), onlyFor("bob"));
            store.write(machine.freeze(Positions.toMark(Samples.POSITION)));

            store.forEach(Table.META, (key, value) -> {
                if (JournalChanges.isKey(key)) {
                    golden.add(new String(key, US_ASCII), value);
                }
            });
            StateMachine restarted = new StateMachine(store, FixedLog.OPTIONS);
            golden.add(
                    "complete after 0x" + Long.toHexString(restarted.journal().completeAfterZxid()));
            new BackwardScan(restarted.journal(), "/", Long.MAX_VALUE).advance(Turn.ENDLESS, record -> {
                golden.add(describe(record));
                return true;
            });
        }
        golden.verify();
    }

    private static AclList onlyFor(String user) {
        return AclList.of(List.of(new Acl(Perms.ALL, new Id("sasl", user))));
    }

    private static String describe(JournalRecord record) {
        return String.format(
                "0x%x at %d by 0x%x: %s, event %d, %s, ACL hashes %x and %x",
                record.zxid(),
                record.timeMillis(),
                record.sessionId(),
                record.cause(),
                record.type(),
                record.path(),
                record.acl().hash(),
                record.parentAcl().hash());
    }
}
