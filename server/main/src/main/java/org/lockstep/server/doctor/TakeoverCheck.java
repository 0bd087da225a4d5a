package org.lockstep.server.doctor;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DataDirectory;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.process.RunningServer;
import org.lockstep.server.takeover.LeftoverZooKeeperFiles;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;

/** Reports files in {@code version-2} that keep the server from starting, or that it will take over. */
@NullMarked
final class TakeoverCheck {
    private static final String SUBJECT = "version-2";

    private TakeoverCheck() {}

    static void run(ServerConfig config, Report report) {
        LeftoverZooKeeperFiles files = new LeftoverZooKeeperFiles(config);
        try {
            if (DataDirectory.exists(config.dataDir())) {
                files.refusal().ifPresent(why -> report.fail(SUBJECT, why));
            } else if (ZooKeeperData.isIn(config.dataDir(), config.dataLogDir())) {
                reportPendingTakeover(config, report);
            }
        } catch (IOException | ZooKeeperDataException e) {
            report.fail(SUBJECT, Report.reason(e));
        }
    }

    private static void reportPendingTakeover(ServerConfig config, Report report) {
        report.ok(SUBJECT, "this server has only ZooKeeper's data so far, and will take it over");
        if (RunningServer.isUsing(config.dataDir())) {
            report.fail(
                    "role",
                    "This server is not serving, because it has not taken over ZooKeeper's data yet."
                            + " That needs every voter to be running; the log names any that are missing");
        }
    }
}
