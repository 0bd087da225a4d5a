package org.lockstep.zkfiles;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.Founding;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.files.StorageOptions;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.migration.WholeState;
import org.lockstep.store.StateBuild;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.Paths;
import org.lockstep.wire.Perms;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a data directory in which the order goes on where ZooKeeper's ended.
 *
 * <p>ZooKeeper's zxids are {@code epoch << 32 | counter}, and those of this server {@code view << 32 | counter}. So the state is filed as
 * that of a view whose number is above every epoch, with one member, which has stopped: the next start begins the view behind it,
 * and every zxid that it gives out is above all that clients have seen.
 */
public final class Importer {
    private static final Logger LOG = LoggerFactory.getLogger(Importer.class);
    private static final String CONFIG = "/zookeeper/config";
    private static final byte[] NO_DATA = new byte[0];

    private final ZooKeeperData data;
    private final SharedSettings settings;
    private long epoch;

    /** @param settings those of the first view */
    public Importer(ZooKeeperData data, SharedSettings settings) {
        this.data = data;
        this.settings = settings;
        this.epoch = data.epoch();
    }

    /** Clients may have heard of this epoch, too, from another server. */
    public Importer above(long otherEpoch) {
        epoch = Math.max(epoch, otherEpoch);
        return this;
    }

    /** Whether there are views left above this epoch. */
    public static boolean canImport(long epoch) {
        return epoch + 1 < ViewRecord.VIEW_ID_MAX;
    }

    /** Into a directory for a server alone. */
    public void importAlone(Path dataDir, Path dataLogDir, int serverId, RandomGenerator random) {
        UUID disk = UUID.randomUUID();
        importInto(dataDir, dataLogDir, new MemberId(serverId, disk, random.nextLong()), List.of(new Voter(serverId, disk)),
                UUID.randomUUID());
    }

    /**
     * Into a directory for a member of an ensemble.
     *
     * @param self this server and its new disk
     * @param voters of the ensemble, {@code self} among them
     * @throws ZooKeeperDataException when what was written is not what was read
     */
    public void importInto(Path dataDir, Path dataLogDir, MemberId self, List<Voter> voters, UUID ensembleId) {
        if (!canImport(epoch)) {
            throw new ZooKeeperDataException("the data has epoch " + epoch + ", which is too high to import; copy the znodes"
                    + " with a client instead");
        }
        ViewRecord view = new ViewRecord(epoch + 1, ensembleId, List.of(self), voters, ViewRecord.Origin.BOOTSTRAP, null,
                Trim.nothing(0), null, settings);
        DataDirectory.found(dataDir, dataLogDir, StorageOptions.DEFAULT,
                Founding.of(self.diskId(), view, self, build -> write(build, view)));
    }

    private void write(StateBuild build, ViewRecord view) {
        ZooKeeperTree tree = data.tree();
        List<Long> unusable = tree.unusableSessions();
        if (!unusable.isEmpty()) {
            LOG.warn("{} sessions, such as {}, will expire: their ids cannot be told from the TTL of a znode", unusable.size(),
                    ZooKeeperData.hex(unusable.get(0)));
            unusable.forEach(tree::disown);
        }
        if (data.isBackup()) {
            // A client that went on would hold locks that the backup lacks, and keep alive those that it has since released.
            tree.sessions.clear();
        }
        tree.dropOwnerless(data.lastZxid());
        completeSystemNodes(tree);
        countQuotas(tree);
        WholeState rest = new WholeState(Math.max(data.lastZxid(), epoch << Integer.SIZE),
                Positions.toMark(Founding.place(view)));
        // A client that has seen more went on after this data was copied. A new leader shows its epoch without a transaction.
        long highestVisibleZxid = Math.max(data.lastZxid(), data.currentEpoch() << Integer.SIZE);
        tree.sessions.forEach((id, timeoutMillis) -> rest.addSession(id, timeoutMillis, highestVisibleZxid));
        tree.forEach("writing znodes", (path, stored) -> {
            Node node = tree.nodes.load(stored);
            build.add(path, node);
            rest.addNode(path, node);
        });
        build.finish(rest);
        long written = build.verify();
        if (written != tree.nodes.count()) {
            throw new ZooKeeperDataException(tree.nodes.count() + " znodes were imported, but " + written + " were read back; check the disk");
        }
    }

    /** Versions before 3.5 have no node for the membership. What others have in it are the old servers, which are not to be shown. */
    public static void completeSystemNodes(ZooKeeperTree tree) {
        complete(tree, "/zookeeper", AclList.OPEN, 0);
        complete(tree, "/zookeeper/quota", AclList.OPEN, 0);
        complete(tree, CONFIG, AclList.of(List.of(new Acl(Perms.READ, new Id("world", "anyone")))), -1);
        tree.change(CONFIG, node -> tree.nodes.setData(node, NO_DATA));
    }

    private static void complete(ZooKeeperTree tree, String path, AclList acl, int aversion) {
        if (tree.nodes.get(path) == null) {
            TreeNode made = TreeNode.created(0, 0, 0, tree.nodes.numberOf(acl));
            made.aversion = aversion;
            tree.node(path, made, NO_DATA);
            tree.change(Paths.parentOf(path), parent -> parent.childCount++);
        }
    }

    /** ZooKeeper counts anew what is below a quota whenever it starts: what its files say need not be true. */
    public static void countQuotas(ZooKeeperTree tree) {
        Map<String, long[]> sums = new HashMap<>();
        tree.nodes.walk("/zookeeper/quota", (path, node) -> {
            String quotaPath = WholeState.quotaPathOf(path);
            if (quotaPath != null && tree.nodes.get(WholeState.statisticsPathOf(quotaPath)) != null) {
                sums.put(quotaPath, new long[2]);
            }
            return true;
        });
        if (sums.isEmpty()) {
            return;
        }
        tree.forEach("counting quotas", (path, node) -> {
            for (int end = path.length(); end > 0; end = path.lastIndexOf('/', end - 1)) {
                long[] sum = sums.get(path.substring(0, end));
                if (sum != null) {
                    sum[0]++;
                    sum[1] += Math.max(0, node.dataLength);
                }
            }
        });
        sums.forEach((path, sum) -> tree.change(WholeState.statisticsPathOf(path),
                node -> tree.nodes.setData(node, WholeState.statistics(sum[0], sum[1]))));
    }
}
