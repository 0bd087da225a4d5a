package org.lockstep.log.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.lockstep.log.Fixtures.SMALL;
import static org.lockstep.log.Fixtures.installFirstView;
import static org.lockstep.log.Fixtures.openLog;
import static org.lockstep.log.Fixtures.slots;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.LogDirectory;
import org.lockstep.log.Views;

/** What the mark of an orderly stop proves at the next start. */
class ClosingMarkTest {
    private static final MemberId WRITER = Views.view(1, 1, null).members().get(0);

    @TempDir
    Path dataDir;

    @ParameterizedTest
    @EnumSource
    void aClosedLogIsWholeAfterEveryReboot(FsyncPolicy policy) {
        writeAndClose(policy, WRITER);

        for (String boot : new String[] {"second", "third"}) {
            Recovered found = recover(policy, boot);
            assertEquals(Kept.ALL, found.kept());
            assertEquals(Trim.of(4), found.last());
            assertEquals(Trim.of(4), found.closedAt());
        }
    }

    @Test
    void onlyTheWriterClosesTheLog() {
        writeAndClose(FsyncPolicy.DURABLE, new MemberId(WRITER.serverId(), WRITER.diskId(), 99));

        assertNull(recover(FsyncPolicy.DURABLE, "first").closedAt());
    }

    @Test
    void aLogThatEndsBeforeItsMarkIsKnownToBeShort() throws IOException {
        writeAndClose(FsyncPolicy.DURABLE, WRITER);
        Files.write(dataDir.resolve("lockstep-3/tail.0"), new byte[0]);

        Recovered found = recover(FsyncPolicy.DURABLE, "first");

        assertEquals(Kept.FLUSHED, found.kept());
        assertNull(found.closedAt());
    }

    private void writeAndClose(FsyncPolicy policy, MemberId closer) {
        try (LogDirectory directory = LogDirectory.open(dataDir, SMALL, "first");
                LmdbLog log = openLog(directory, policy)) {
            installFirstView(log);
            log.secure(slots(1, 0, 5, 100));
            log.markClosed(closer);
        }
    }

    private Recovered recover(FsyncPolicy policy, String bootId) {
        try (LogDirectory directory = LogDirectory.open(dataDir, SMALL, bootId);
                LmdbLog log = openLog(directory, policy)) {
            return log.recovered();
        }
    }
}
