package org.lockstep.server.takeover;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.Founding;
import org.lockstep.directory.MissingVolume;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.DirectoryLock;
import org.lockstep.files.StorageOptions;
import org.lockstep.server.ExitCode;
import org.lockstep.server.StartException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.zkfiles.Importer;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A first start where ZooKeeper ran before: its znodes, ACLs and sessions are taken over. What it has left is only read, so the way back
 * is to start it again. Of several servers the one that had come furthest takes over, and the others copy it.
 */
public final class ZooKeeperTakeover {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperTakeover.class);

    private final ServerConfig config;
    private final Path dataDir;
    private final Path dataLogDir;
    private final SecureRandom random = new SecureRandom();

    private ZooKeeperTakeover(ServerConfig config) {
        this.config = config;
        this.dataDir = config.dataDir();
        this.dataLogDir = config.dataLogDir();
    }

    /** Makes the data directory of what ZooKeeper has left, if there is none and there is something. */
    public static void run(ServerConfig config) throws StartException {
        try {
            if (ZooKeeperData.isIn(config.dataDir(), config.dataLogDir())) {
                // After a takeover, ZooKeeper's files in one directory alone would look damaged, or be imported again.
                MissingVolume.refuse(config.dataDir(), config.dataLogDir());
                new ZooKeeperTakeover(config).run();
            }
        } catch (ZooKeeperDataException e) {
            throw new StartException(ExitCode.DATA_DAMAGED, e.getMessage(), e);
        } catch (IOException e) {
            throw new StartException(ExitCode.UNABLE_TO_ACCESS_DATADIR, "cannot take over the ZooKeeper data in " + config.dataDir()
                    + ": " + e.getMessage(), e);
        }
    }

    private void run() throws IOException, StartException {
        TakeoverNote note = TakeoverNote.read(dataDir);
        if (DataDirectory.exists(dataDir)) {
            goOn(note);
        } else if (config.ensemble().size() == 1) {
            try (ZooKeeperData data = read()) {
                checkDigest(data);
                int level = config.featureLevel().highest();
                new TakeoverNote(newestFile(), null, level, false).write(dataDir);
                importer(data, level).importAlone(dataDir, dataLogDir, config.serverId(), random);
                tell(data);
            }
        } else if (note != null && note.done() || config.ensemble().isObserver()) {
            DataDirectory.found(dataDir, dataLogDir, StorageOptions.DEFAULT, Founding.joining(UUID.randomUUID()));
            LOG.info("This server starts with an empty data directory and copies the data from the other servers");
            if (note != null && newestFile() != note.newestFile()) {
                LOG.warn("version-2 has changed since the takeover, and is ignored. To start the ensemble from it, stop all servers and move "
                        + "lockstep-3 and {} away on each", TakeoverNote.FILE);
            }
        } else {
            try (ZooKeeperData data = read()) {
                checkDigest(data);
                together(note, data);
            }
        }
    }

    /** A later start: neither history may be lost in silence, if there are two by now. */
    private void goOn(TakeoverNote note) throws IOException, StartException {
        Optional<String> refusal = new LeftoverZooKeeperFiles(config).refusal();
        if (refusal.isPresent()) {
            throw new StartException(ExitCode.UNABLE_TO_ACCESS_DATADIR, refusal.get(), null);
        }
        if (note != null && !note.done()) {
            note.asDone().write(dataDir);
        }
    }

    private long newestFile() {
        return ZooKeeperData.newestFile(dataDir, dataLogDir);
    }

    private ZooKeeperData read() {
        ZooKeeperData.requireStopped(dataDir, dataLogDir);
        return ZooKeeperData.read(dataDir, dataLogDir, config.trustsEmptySnapshot(), dataDir, Progress.lines(LOG::info));
    }

    private void checkDigest(ZooKeeperData data) {
        if (config.checksZooKeepersDigest() && data.hasDigest() && !data.isDigestEqual()) {
            throw new ZooKeeperDataException("the tree in " + dataDir + " does not match the digest that ZooKeeper recorded, so its servers "
                    + "may have diverged; nothing was changed. Replace version-2 with the newest one of the other servers, or set "
                    + "digest.enabled=false to take over this tree as it is");
        }
    }

    /** An older release may have noted or announced a level that this one does not serve. */
    private Importer importer(ZooKeeperData data, int featureLevel) {
        int level = Math.max(featureLevel, SharedSettings.LEVEL_OLDEST_SERVED);
        return new Importer(data, config.sharedSettings().withFeatureLevel(level));
    }

    private static void tell(ZooKeeperData data) {
        LOG.info("Took over {} znodes and {} sessions from ZooKeeper in {}. Its files are left unchanged", data.nodeCount(),
                data.sessionCount(), data.source());
    }

    /** With the other voters of the ensemble, all of which begin here. */
    private void together(TakeoverNote note, ZooKeeperData data) throws IOException, StartException {
        EnsembleConfig ensemble = config.ensemble();
        int self = ensemble.myId();
        Legacy own = new Legacy(self, data.currentEpoch(), data.lastZxid(), data.epoch(), random.nextLong());
        Legacy noted = note == null || note.servers() == null ? null : note.servers().byServer().get(self);
        long newestFile = newestFile();
        int level = config.featureLevel().highest();
        boolean agreed = false;
        if (noted != null && noted.isAsFarAs(own)) {
            own = noted;
            agreed = note.servers().byServer().size() > 1;
            level = agreed ? Math.min(level, note.featureLevel()) : level;
        } else { // before anybody hears of it
            new TakeoverNote(newestFile, Legacies.of(List.of(own)), level, false).write(dataDir);
        }
        try (LegacyTalk talk = new LegacyTalk(ensemble, own, agreed ? note.servers() : null, level,
                (all, allowed) -> new TakeoverNote(newestFile, all, allowed, false).write(dataDir))) {
            Legacies all = awaitOthers(talk);
            make(data, all, talk.featureLevel());
        }
    }

    /** The wait has no limit, and doctor and the scripts recognize a running server by its lock. */
    private Legacies awaitOthers(LegacyTalk talk) throws IOException, StartException {
        DirectoryLock lock = new DirectoryLock(dataDir, dataDir);
        try (lock) {
            return talk.agree();
        }
    }

    private void make(ZooKeeperData data, Legacies all, int featureLevel) {
        int self = config.ensemble().myId();
        UUID disk = all.diskId(self);
        Legacy newest = all.newest();
        if (newest.serverId() == self) {
            importer(data, featureLevel).above(all.highestEpoch()).importInto(dataDir, dataLogDir,
                    new MemberId(self, disk, random.nextLong()), all.voters(), all.ensembleId());
            tell(data);
        } else {
            DataDirectory.found(dataDir, dataLogDir, StorageOptions.DEFAULT, Founding.joining(disk));
            LOG.info("Taking over the data of server {}, which has the newest ZooKeeper data: up to zxid 0x{}; "
                    + "this server had 0x{}",
                    newest.serverId(), Long.toHexString(newest.lastZxid()), Long.toHexString(data.lastZxid()));
        }
    }
}
