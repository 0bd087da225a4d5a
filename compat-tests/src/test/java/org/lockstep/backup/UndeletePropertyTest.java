package org.lockstep.backup;

import static org.lockstep.backup.BackedUpServer.assertContains;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;

/**
 * After a {@link RandomAccident}, an undelete either restores exactly what was lost, or asks and writes nothing.
 * {@code -Dundelete.seed=N} sets the first seed, and {@code -Dundelete.seeds=N} their number.
 */
@Tag("slow")
class UndeletePropertyTest {
    private static final long FIRST_SEED = Long.getLong("undelete.seed", 0);
    private static final int SEEDS = Integer.getInteger("undelete.seeds", 16);
    /** The backup seems to have been idle for a while, so that the tool does not wait for it. */
    private static final Clock LATER = Clock.offset(Clock.systemUTC(), Duration.ofSeconds(16));

    @Test
    void anUndeleteIsRightOrAsks(@TempDir Path directory) throws Exception {
        try (BackedUpServer site = new BackedUpServer(directory)) {
            site.useSuperUser();
            site.startBackup("2s", 1000);
            List<ZooKeeper> sessions = new ArrayList<>();
            while (sessions.size() < 6) {
                sessions.add(site.connect());
            }
            List<RandomAccident> accidents = new ArrayList<>();
            for (int i = 0; i < SEEDS; i++) {
                accidents.add(new RandomAccident(FIRST_SEED + i, sessions, site::connect));
                accidents.get(i).run();
            }
            site.awaitBackedUp();
            site.awaitNoGap();
            site.killBackup();
            site.startBackup("24h", 1000);
            for (int i = 0; i < SEEDS; i++) {
                undo(site, accidents.get(i), FIRST_SEED + i);
            }
        }
    }

    private static void undo(BackedUpServer site, RandomAccident accident, long seed) throws Exception {
        boolean overwrites = seed % 2 == 0;
        String user = seed % 3 == 0 ? null : "super:secret";
        Restore.Target target = new Restore.Target(site.server.connectString(), user, Map.of());
        List<String> listing = new ArrayList<>();
        Undelete undelete =
                new Undelete(site.backups, accident.top, LATER, Progress.silent(), listing::add, line -> {});
        try {
            undelete.run(target, null, false, overwrites);
        } catch (ZooKeeperDataException question) {
            assertContains(question.getMessage(), "--deletion");
            accident.assertUnchanged();
            undelete.run(target, accident.accidentIn(listing), false, overwrites);
        }
        accident.assertUndone(overwrites);
    }
}
