package org.lockstep.compat.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DataDirectory;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.StateBase;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.sessions.PasswordHash;
import org.lockstep.store.StateStore;

/** The log entry and the stored record of a session with a random password. */
class Level9FormatsTest {
    @Test
    void aSessionsPasswordHash(@TempDir Path dataDir) throws Exception {
        GoldenFile golden = GoldenFile.of("feature-level", 9);
        PasswordHash hash = PasswordHash.of(Samples.utf8("0123456789abcdef"));
        try (DataDirectory directory = Samples.newDirectory(dataDir)) {
            directory.markFeatureLevel(9);
            Files.readAllLines(dataDir.resolve("lockstep-11")).forEach(golden::add);
            try (StateStore state = StateStore.open(directory, new MetricRegistry())) {
                StateMachine machine = new StateMachine(state, StateOptions.DEFAULTS);
                long sessionId = FixedLog.applyLevel9(machine, golden, hash);
                state.writeWithoutMerging(machine.freeze(Positions.toMark(Samples.POSITION)));
                state.forEach(StateBase.Table.SESSIONS, (key, value) -> golden.add("session", value));
                StateMachine reopened = new StateMachine(state, StateOptions.DEFAULTS);
                assertEquals(hash, reopened.passwordHash(sessionId));
                assertNull(reopened.passwordHash(sessionId + 1));
            }
        }
        golden.verify();
    }
}
