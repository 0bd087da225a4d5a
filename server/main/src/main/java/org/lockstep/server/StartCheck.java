package org.lockstep.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.MissingVolume;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.DirectoryLock;
import org.lockstep.node.DiskOwnership;
import org.lockstep.node.StartRefusedException;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.handover.HandoverException;
import org.lockstep.server.natives.NativeLibraries;
import org.lockstep.server.process.RunningServer;
import org.lockstep.server.storage.OwnerFiles;

/**
 * Runs those checks of a start that are possible while the old process has the data directory. A restart and a package
 * upgrade run it with the server's JVM and flags, and stop the server only if it exits with 0.
 */
@NullMarked
public final class StartCheck {
    private StartCheck() {}

    public static void main(String[] arguments) {
        int code = 0;
        try {
            check(Main.readConfiguration(arguments));
        } catch (ConfigException
                | HandoverException
                | StartException
                | StartRefusedException
                | DataDirectoryException e) {
            System.err.println(e.getMessage());
            code = 1;
        }
        Runtime.getRuntime().halt(code);
    }

    private static void check(ServerConfig config) throws ConfigException, HandoverException {
        NativeLibraries.loadFromDataDirectory(config);
        HandoverChecks.checkConfiguration(config);
        MissingVolume.refuse(config.dataDir(), config.dataLogDir());
        long pid = RunningServer.pidIn(config.dataDir().resolve(DirectoryLock.FILE_NAME));
        if (pid == 0 && !DataDirectory.exists(config.dataDir())) {
            throw HandoverException.failed("dataDir " + config.dataDir() + " holds no data; correct dataDir");
        }
        Path state = config.dataDir().resolve(DirectoryFormat.NAME);
        boolean isShared = HandoverChecks.isSameDirectory(config.dataDir(), config.dataLogDir());
        Path log = isShared ? state : config.dataLogDir().resolve(DirectoryFormat.NAME);
        DataDirectory.requireLogInItsPlace(state, log);
        OwnerFiles files = new OwnerFiles(config.dataDir());
        OptionalInt owner = files.serverId();
        if (owner.isPresent() && !fits(config.ensemble(), owner.getAsInt(), files.hasJoined())) {
            throw DiskOwnership.refusal(config.ensemble(), owner.getAsInt(), state, log);
        }
        try {
            HandoverChecks.checkPorts(config, List.copyOf(RunningServer.listeningPorts(pid)));
        } catch (IOException _) {
            // Without the old process's ports, a port in use proves nothing.
        }
    }

    /** The start asks the log, which is locked now. The small files beside it have the same facts. */
    private static boolean fits(EnsembleConfig ensemble, int owner, boolean hasJoined) {
        if (!ensemble.standalone() || hasJoined) {
            return owner == ensemble.myId();
        }
        try {
            return ensemble.membersFile() == null || ensemble.membersFile().voterCount() == 1;
        } catch (IOException _) {
            return true;
        }
    }
}
