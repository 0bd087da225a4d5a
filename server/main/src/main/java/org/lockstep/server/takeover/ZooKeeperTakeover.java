package org.lockstep.server.takeover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.DirectoryOwner;
import org.lockstep.directory.Founding;
import org.lockstep.directory.MissingVolume;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.DirectoryLock;
import org.lockstep.files.SetAside;
import org.lockstep.files.StorageOptions;
import org.lockstep.server.ExitCode;
import org.lockstep.server.StartException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.MembersFile.Members;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.zkfiles.Importer;
import org.lockstep.zkfiles.OwnSnapshot;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.ZooKeeperFilesRecord.Change;
import org.lockstep.zkfiles.io.Progress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A first start where ZooKeeper ran before: its znodes, ACLs and sessions are taken over. Of several servers the one that had come
 * furthest takes over, and the others copy it. Servers that have nothing but their own snapshots do the same, unless another has more.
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
        EnsembleConfig ensemble = config.ensemble();
        boolean hasData = DataDirectory.exists(dataDir);
        LeftoverZooKeeperFiles files = new LeftoverZooKeeperFiles(config);
        OptionalLong continued = hasData ? files.continuedByZooKeeper() : OptionalLong.empty();
        if (hasData && continued.isEmpty()) {
            goOn(note);
            return;
        }
        boolean yields = !hasData && ZooKeeperData.endsWithOwnSnapshot(dataDir, dataLogDir);
        boolean hasLostData = note != null && note.done() && !hasData && !yields && newestFile() <= note.newestFile();
        if (ensemble.size() > 1 && (ensemble.isObserver() || hasLostData)
                || yields && (mayHaveUnlistedVoters() || PeerProbe.findsRunningVoter(ensemble))) {
            join(UUID.randomUUID());
            return;
        }
        try (ZooKeeperData data = read()) {
            checkDigest(data);
            if (hasData && (data.lastZxid() < continued.getAsLong() || data.isBackup() && data.ownSnapshot() == null)) {
                throw new StartException(ExitCode.UNABLE_TO_ACCESS_DATADIR, files.conflict(Change.REPLACED), null);
            }
            if (ensemble.size() == 1) {
                int level = config.featureLevel().highest();
                new TakeoverNote(newestFile(), null, level, false).write(dataDir);
                setDataAside();
                importer(data, level).importAlone(dataDir, dataLogDir, config.serverId(), random);
                tell(data);
            } else {
                together(note == null || note.done() ? null : note, data, yields);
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

    /**
     * A reconfig may have added voters that zoo.cfg does not list, and those would have more than a snapshot. A restore begins a new
     * ensemble, which has none.
     */
    private boolean mayHaveUnlistedVoters() {
        if (ZooKeeperData.wasRestored(dataDir)) {
            return false;
        }
        EnsembleConfig ensemble = config.ensemble();
        try {
            Members known = ensemble.membersFile() == null ? null : ensemble.membersFile().read();
            return known == null ? ensemble.size() == 1 && !ensemble.standalone() : !ensemble.voterIds().containsAll(known.voterIds());
        } catch (IOException unreadable) {
            return true;
        }
    }

    private void join(UUID disk) throws IOException {
        setDataAside();
        DataDirectory.found(dataDir, dataLogDir, StorageOptions.DEFAULT, Founding.joining(disk));
        if (config.ensemble().isAlone()) { // or it would found an empty ensemble after bootstrap.wait
            new DirectoryOwner(dataDir).setJoined(true);
        }
        LOG.info("This server starts with an empty data directory and copies the data from the other servers");
    }

    /** The log goes first: {@link #run} repeats the rest after a crash. */
    private void setDataAside() throws IOException {
        if (!DataDirectory.exists(dataDir)) {
            return;
        }
        try (DirectoryLock _ = new DirectoryLock(dataDir, dataLogDir)) {
            for (Path root : List.of(dataLogDir, dataDir)) {
                Path old = root.resolve(DirectoryFormat.NAME);
                if (Files.exists(old)) {
                    LOG.info("ZooKeeper has continued from this server's last snapshot, so {} was moved to {}. You can delete it",
                            old, SetAside.move(root, SetAside.SUPERSEDED, old));
                }
            }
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
        OwnSnapshot own = data.ownSnapshot();
        if (own != null) {
            LOG.warn("No server has more than a snapshot, so the ensemble starts from {}, which is {} minutes old. Later writes are "
                    + "lost, and all sessions end. Its {} znodes come from {}", own.file().getFileName(),
                    Duration.between(own.written(), Instant.now()).toMinutes(), data.nodeCount(), data.source());
            return;
        }
        LOG.info("Took over {} znodes and {} sessions from ZooKeeper in {}", data.nodeCount(),
                data.sessionCount(), data.source());
    }

    /** With the other voters of the ensemble, all of which begin here. */
    private void together(TakeoverNote note, ZooKeeperData data, boolean yields) throws IOException, StartException {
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
            Legacies all = awaitOthers(talk, yields);
            if (all == null) {
                join(UUID.randomUUID());
            } else {
                make(data, all, talk.featureLevel());
            }
        }
    }

    /** The wait has no limit, and doctor and the scripts recognize a running server by its lock. */
    private Legacies awaitOthers(LegacyTalk talk, boolean yields) throws IOException, StartException {
        DirectoryLock lock = new DirectoryLock(dataDir, dataDir);
        try (lock) {
            return talk.agree(yields);
        }
    }

    private void make(ZooKeeperData data, Legacies all, int featureLevel) throws IOException {
        int self = config.ensemble().myId();
        UUID disk = all.diskId(self);
        Legacy newest = all.newest();
        if (newest.serverId() == self) {
            setDataAside();
            importer(data, featureLevel).above(all.highestEpoch()).importInto(dataDir, dataLogDir,
                    new MemberId(self, disk, random.nextLong()), all.voters(), all.ensembleId());
            tell(data);
        } else {
            join(disk);
            LOG.info("Taking over the data of server {}, which has the newest ZooKeeper data: up to zxid 0x{}; "
                    + "this server had 0x{}",
                    newest.serverId(), Long.toHexString(newest.lastZxid()), Long.toHexString(data.lastZxid()));
        }
    }
}
