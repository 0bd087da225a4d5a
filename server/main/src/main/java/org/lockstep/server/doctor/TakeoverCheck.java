package org.lockstep.server.doctor;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.LeftoverZooKeeperFiles;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.zkfiles.ZooKeeperDataException;

/** Reports ZooKeeper's files in the data directory, which backup jobs may take for current data. */
@NullMarked
final class TakeoverCheck {
    private static final String SUBJECT = "version-2";

    private TakeoverCheck() {}

    static void run(ServerConfig config, Report report) {
        LeftoverZooKeeperFiles files = new LeftoverZooKeeperFiles(config);
        try {
            files.refusal().ifPresent(why -> report.fail(SUBJECT, why));
            files.warning().ifPresent(warning -> report.warn(SUBJECT, warning));
        } catch (IOException | ZooKeeperDataException e) {
            report.fail(SUBJECT, String.valueOf(e.getMessage()));
        }
    }
}
