package org.lockstep.server.doctor;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DataDirectory;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.takeover.LeftoverZooKeeperFiles;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;

/** Reports ZooKeeper's files in the data directory, which backup jobs may take for current data. */
@NullMarked
final class TakeoverCheck {
    private static final String SUBJECT = "version-2";

    private TakeoverCheck() {}

    static void run(ServerConfig config, Report report) {
        LeftoverZooKeeperFiles files = new LeftoverZooKeeperFiles(config);
        try {
            if (DataDirectory.exists(config.dataDir())) {
                files.refusal().ifPresent(why -> report.fail(SUBJECT, why));
                files.warning().ifPresent(warning -> report.warn(SUBJECT, warning));
            } else if (ZooKeeperData.isIn(config.dataDir(), config.dataLogDir())) {
                reportPendingTakeover(config, report);
            }
        } catch (IOException | ZooKeeperDataException e) {
            report.fail(SUBJECT, Report.reason(e));
        }
    }

    private static void reportPendingTakeover(ServerConfig config, Report report) {
        report.warn(
                SUBJECT,
                "this server has only ZooKeeper's data so far, so keep those files. Lockstep will never update them:"
                        + " after the takeover, backup jobs must run lockstep backup");
        if (RunningServer.isUsing(config.dataDir())) {
            report.fail(
                    "role",
                    "This server is not serving, because it has not taken over ZooKeeper's data yet."
                            + " That needs every voter to be running; the log names any that are missing");
        }
    }
}
