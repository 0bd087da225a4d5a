package org.lockstep.backup;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.lockstep.backup.DeletedZnodes.Role;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.state.migration.Migration;
import org.lockstep.state.migration.MigrationRequest;
import org.lockstep.state.migration.RestoredStat;
import org.lockstep.state.migration.WholeState;
import org.lockstep.wire.Acl;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Paths;
import org.lockstep.zkfiles.ScratchNodes;
import org.lockstep.zkfiles.SnapshotCheck;
import org.lockstep.zkfiles.TreeNode;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.ZooKeeperTree;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.io.ScratchFile;

/**
 * Makes a subtree of a running server what it is in a backup. Ordinary writes restore data and ACLs. Then the sequence counters
 * follow, and for the whole tree the other stats, if the server accepts them. Ephemeral nodes are left alone on both sides. What others change
 * meanwhile is not written over. The subtree is kept in {@code java.io.tmpdir}.
 */
final class SubtreeRestore implements AutoCloseable {
    static final String SYSTEM = "/zookeeper";
    private static final int ANY_VERSION = -1;
    private static final String NEW_STATS = "; versions and times were not restored, which needs the super user and feature level 9";
    private static final String NO_QUOTAS = "; the backup's quotas were not restored: set them with setquota";
    /** The default of {@code jute.maxbuffer}, and what a request may need besides its path, data and ACL. */
    private static final int REQUEST_BYTES_MAX = 0xfffff;
    private static final int REQUEST_OVERHEAD_BYTES = 512;
    /** About what a stored znode takes besides its path, data and ACL. */
    private static final int STORED_OVERHEAD_BYTES = 64;
    private static final int PREVIEW_LINES = 20;
    private static final Pattern SEQUENTIAL = Pattern.compile(".*[0-9]{10}");

    private final String top;
    private final boolean deletes;
    private final RestoreSpace space;
    private final Progress progress;
    private final Consumer<String> out;
    private final ZooKeeperTree backup;
    private final Batch<Znodes.Change> changes = new Batch<>(this::send);
    /** The highest znode above {@link #top} that was missing, or else {@link #top}. */
    private String restoredFrom;
    private Znodes znodes;
    private boolean isDryRun;
    private boolean isUndelete;
    private Function<String, Role> roles = path -> Role.DELETED;
    private boolean overwrites = true;
    /** Null unless this pass is a dry run. */
    private Rehearsal rehearsal;
    /** The first write that the server would refuse. A dry run reports it after the differences. */
    private Znodes.FailedException refusal;
    private String counterProblem;
    private boolean mayHaveWritten;
    private boolean listsDifferences = true;
    private final Map<String, Long> countsBySign = new HashMap<>();
    /** The top of the missing subtree that is being compared, or null. Nothing below it needs to be looked up. */
    private String missing;
    private long differenceCount;
    private long extraCount;
    private boolean hasNewStats;
    private boolean hasQuotas;
    private long backupZxid;
    private long growthBytes;

    /** Connects to the server when the backup was found to be of use. */
    interface Connecting {
        Znodes connect() throws IOException;
    }

    /** @param out is told each difference, and in the end how many there were */
    SubtreeRestore(String top, boolean isDryRun, boolean deletes, RestoreSpace space, Progress progress, Consumer<String> out) {
        this.top = top;
        this.isDryRun = isDryRun;
        this.deletes = deletes;
        this.space = space;
        this.progress = progress;
        this.out = out;
        restoredFrom = top;
        backup = new ZooKeeperTree(ScratchFile.defaultDirectory(), space::beforeTemporaryWrite, progress);
    }

    /** @throws IOException when the snapshot is damaged */
    SnapshotCheck load(InputStream snapshot) throws IOException {
        SnapshotCheck contents = SnapshotCheck.load(snapshot, backup, (path, node) -> {
            hasQuotas |= WholeState.quotaPathOf(path) != null;
            return (isBelow(path, top) || isBelow(top, path)) && !isBelow(path, SYSTEM) && !Owner.isSession(node.owner);
        });
        backupZxid = contents.zxid();
        return contents;
    }

    /** @throws Znodes.FailedException when something cannot be written: what was stays, and the same again goes on from there */
    void run(Connecting connecting) throws IOException {
        pass(connecting);
        summarize();
    }

    /** For an undelete, which puts its znodes there instead of calling {@link #load}. */
    ScratchNodes nodes() {
        return backup.nodes;
    }

    boolean mayHaveWritten() {
        return mayHaveWritten;
    }

    private void pass(Connecting connecting) throws IOException {
        differenceCount = 0;
        extraCount = 0;
        missing = null;
        if (backup.nodes.get(top) == null) {
            throw new ZooKeeperDataException("the backup has no znode " + top + " that can be restored");
        }
        try (Znodes connected = connecting.connect();
                ScratchFile lists = new ScratchFile(ScratchFile.defaultDirectory(), space::beforeTemporaryWrite)) {
            znodes = connected;
            rehearsal = isDryRun && connected instanceof Rehearsal.Server server ? new Rehearsal(server) : null;
            space.beforeFirstChange(() -> estimateGrowth(path -> null), () -> estimateGrowth(znodes::find));
            restore(lists);
        }
    }

    private void summarize() {
        out.accept(differenceCount + (isDryRun ? " znodes differ below " : " znodes differed below ") + top
                + (isDryRun ? "; nothing was written" : extraCount > 0 && !deletes ? "; " + extraCount + " of them stay" : "")
                + (hasNewStats && isWholeTree() ? NEW_STATS : "") + (hasQuotas && isWholeTree() && !isDryRun ? NO_QUOTAS : ""));
        if (refusal != null) {
            throw refusal;
        }
        if (isDryRun && counterProblem != null) {
            throw new ZooKeeperDataException(counterProblem);
        }
    }

    /**
     * Like {@link #run}, but makes a dry run before it writes anything, and ignores surplus znodes.
     *
     * @param overwritesExisting whether existing znodes get the data and ACL of the deleted ones
     * @return how many existing znodes differ from the deleted ones
     */
    long undelete(Connecting connecting, Function<String, Role> rolesByPath, boolean overwritesExisting) throws IOException {
        boolean writes = !isDryRun;
        isUndelete = true;
        roles = rolesByPath;
        overwrites = overwritesExisting;
        isDryRun = true;
        pass(connecting);
        long changed = countsBySign.getOrDefault("~", 0L);
        out.accept("To restore: " + countsBySign.getOrDefault("+", 0L) + " missing znodes (+)"
                + (overwrites ? ", and the old values of " + changed + " existing ones (~)" : "; existing znodes stay as they are"));
        if (writes && refusal == null) {
            isDryRun = false;
            listsDifferences = false;
            pass(connecting);
        }
        summarize();
        return changed;
    }

    /** Surplus znodes earn no credit, because only later merges free their space. */
    private long estimateGrowth(Function<String, Znodes.Found> existing) {
        growthBytes = 0;
        forEach("estimating disk space", (path, node) -> growthBytes += growthOf(path, backup.nodes.load(node), existing.apply(path)));
        return growthBytes;
    }

    private static int growthOf(String path, Node node, Znodes.Found found) {
        if (found == null) {
            return bytesOf(path, node) + STORED_OVERHEAD_BYTES;
        }
        return Math.max(0, node.dataLength() - (found.data() == null ? 0 : found.data().length));
    }

    private boolean isWholeTree() {
        return top.equals(ZooKeeperTree.ROOT) && !isUndelete;
    }

    /**
     * Versions are restored only with the whole tree. The server lowers none in an ensemble that is in use, because conditional
     * writes and caches rely on never seeing one version with two values.
     */
    private RestoredStat.Scope chooseScope() {
        if (!isWholeTree()) {
            return RestoredStat.Scope.COUNTER;
        }
        boolean isEmpty = znodes.find(top).childCount() == 1;
        return isEmpty && Migration.canRestore(backupZxid) ? RestoredStat.Scope.ZXIDS : RestoredStat.Scope.VERSIONS;
    }

    /** Whether {@code path} is {@code top}, or below it. */
    static boolean isBelow(String path, String top) {
        return top.length() == 1 || path.startsWith(top) && (path.length() == top.length() || path.charAt(top.length()) == '/');
    }

    static boolean isSequential(String path) {
        return SEQUENTIAL.matcher(path).matches();
    }

    private void restore(ScratchFile lists) {
        RestoredStat.Scope scope = chooseScope();
        if (!isUndelete) {
            progress.begin("looking for surplus znodes", backup.nodes.count());
            backup.nodes.walk(top, new SurplusZnodes(backup.nodes, znodes, lists, progress, this::removeSurplus));
            progress.end();
        }
        PathList otherAcls = new PathList(lists); // they come last: who may not change one may still write the rest
        forEach(isDryRun ? "comparing znodes" : "restoring znodes", (path, node) -> compare(path, backup.nodes.load(node), otherAcls));
        changes.send();
        if (isDryRun) {
            rehearse(check -> counterProblem = check.finish());
            return;
        }
        mayHaveWritten = true;
        if (znodes.accepts(new MigrationRequest().restoreStats(List.of()))) {
            hasNewStats = scope == RestoredStat.Scope.VERSIONS && !znodes.accepts(new MigrationRequest().lowersNoVersion());
            setAcls(otherAcls);
            restoreStats(hasNewStats ? RestoredStat.Scope.COUNTER : scope);
        } else {
            hasNewStats = true;
            SequenceCounters counters = new SequenceCounters(znodes);
            forEach("raising sequence counters", (path, node) -> {
                if (needsCounter(path)) {
                    counters.raise(path, node.sequenceCounter());
                }
            });
            setAcls(otherAcls);
            counters.finish();
        }
    }

    private void forEach(String activity, BiConsumer<String, TreeNode> visitor) {
        progress.begin(activity, backup.nodes.count());
        backup.nodes.walk(ZooKeeperTree.ROOT, (path, node) -> {
            visitor.accept(path, node);
            znodes.keepAlive();
            progress.add(1);
            return true;
        });
    }

    private void rehearse(Consumer<Rehearsal> step) {
        if (rehearsal == null || refusal != null) {
            return;
        }
        try {
            step.accept(rehearsal);
        } catch (Znodes.FailedException e) {
            if (e.isTransient()) {
                throw e;
            }
            refusal = e;
        }
    }

    private void removeSurplus(String path) {
        differ("-", path, deletes ? "" : " (stays without --delete)");
        extraCount++;
        if (deletes) {
            rehearse(check -> check.delete(path));
            changes.add(List.of(new Znodes.Change(OpCode.DELETE, path, null, null, 0, ANY_VERSION)), path.length());
        }
    }

    private void compare(String path, Node node, PathList otherAcls) {
        List<Acl> acl = node.acl.entries();
        boolean lacksParent = missing != null && isBelow(path, missing);
        Znodes.Found found = lacksParent ? null : znodes.find(path);
        space.beforeGrowth(growthOf(path, node, found));
        if (found == null) {
            if (roles.apply(path) == Role.SURVIVING_PARENT) {
                throw new ZooKeeperDataException(path + " is missing, but the backups lack its deletion, so its last data is unknown;"
                        + " give the directory with the newest backup of these servers, or create that znode first");
            }
            missing = lacksParent ? missing : path;
            differ("+", path, "");
            restoredFrom = isBelow(restoredFrom, path) ? path : restoredFrom;
        }
        rehearse(check -> check.visit(path, node, found, needsCounter(path) ? node.cversion : 0));
        if (found == null) {
            long ttlMillis = Node.ttlMillis(node.owner);
            int kind = ttlMillis > 0 ? OpCode.CREATE_TTL : node.owner == 0 ? OpCode.CREATE : OpCode.CREATE_CONTAINER;
            int bytes = bytesOf(path, node);
            // Data that setData has grown to the limit of a request does not fit in a create.
            if (node.dataLength() <= REQUEST_BYTES_MAX && bytes + REQUEST_OVERHEAD_BYTES > REQUEST_BYTES_MAX) {
                changes.add(List.of(new Znodes.Change(kind, path, null, acl, ttlMillis, 0)), bytes - node.dataLength());
                changes.add(List.of(new Znodes.Change(OpCode.SET_DATA, path, node.data, null, 0, 0)), bytes);
            } else {
                changes.add(List.of(new Znodes.Change(kind, path, node.data, acl, ttlMillis, 0)), bytes);
            }
            return;
        }
        if (isBelow(path, top) && roles.apply(path) == Role.DELETED) {
            compareExisting(path, node, found, otherAcls);
        }
    }

    private void compareExisting(String path, Node node, Znodes.Found found, PathList otherAcls) {
        if (found.isEphemeral()) {
            if (isUndelete) {
                differ("!", path, " (now an ephemeral znode, which stays)");
                extraCount++;
            }
            return;
        }
        List<Acl> acl = node.acl.entries();
        boolean sameData = Arrays.equals(found.data(), node.data);
        boolean sameAcl = isSame(znodes.acl(path), acl);
        if (sameData && sameAcl) {
            return;
        }
        differ("~", path, sameData ? " (ACL)" : sameAcl ? " (data)" : " (data, ACL)");
        if (!overwrites) {
            extraCount++;
            return;
        }
        if (!sameData) {
            rehearse(Rehearsal::setData);
            changes.add(List.of(new Znodes.Change(OpCode.SET_DATA, path, node.data, null, 0, found.version())), bytesOf(path, node));
        }
        if (!sameAcl) {
            rehearse(check -> check.setAcl(acl));
            otherAcls.add(found.aversion() + path);
        }
    }

    private static int bytesOf(String path, Node node) {
        return path.length() + node.dataLength() + node.acl.encoded().length;
    }

    /** @param otherAcls each path is preceded by the aversion to replace */
    private void setAcls(PathList otherAcls) {
        while (!otherAcls.isEmpty()) {
            String entry = otherAcls.remove();
            int start = entry.indexOf('/');
            String path = entry.substring(start);
            znodes.setAcl(path, backup.nodes.aclOf(backup.nodes.get(path)).entries(), Integer.parseInt(entry.substring(0, start)));
        }
    }

    /** A znode above the restored ones keeps its counter, unless its restored child may have a sequence number. */
    private boolean needsCounter(String path) {
        return isUndelete || isBelow(path, restoredFrom) || path.equals(Paths.parentOf(restoredFrom)) && isSequential(restoredFrom);
    }

    private void restoreStats(RestoredStat.Scope scope) {
        Batch<RestoredStat> stats = new Batch<>(znodes::restoreStats);
        forEach("restoring stats", (path, stored) -> {
            if (scope != RestoredStat.Scope.COUNTER || stored.sequenceCounter() != 0 && needsCounter(path)) {
                Node node = backup.nodes.load(stored);
                stats.add(List.of(RestoredStat.of(path, scope, node)), bytesOf(path, node));
            }
        });
        stats.send();
    }

    private static boolean isSame(List<Acl> seen, List<Acl> wanted) {
        return seen.size() == wanted.size()
                && IntStream.range(0, seen.size()).allMatch(i -> seen.get(i).equals(wanted.get(i)) || isHidden(seen.get(i), wanted.get(i)));
    }

    /** Who may not administer a node sees {@code user:x} in place of a user's digest, and could not change it either. */
    private static boolean isHidden(Acl seen, Acl wanted) {
        String user = seen.id().id();
        return seen.perms() == wanted.perms() && seen.id().scheme().equals("digest") && wanted.id().scheme().equals("digest")
                && user.endsWith(":x") && wanted.id().id().startsWith(user.substring(0, user.length() - 1));
    }

    private void differ(String sign, String path, String how) {
        differenceCount++;
        long count = countsBySign.merge(sign, 1L, Long::sum);
        long linesMax = isUndelete && sign.equals("+") ? PREVIEW_LINES : Long.MAX_VALUE;
        if (listsDifferences && count <= linesMax) {
            out.accept(sign + " " + path + how);
        } else if (listsDifferences && count - 1 == linesMax) {
            out.accept(sign + " ...");
        }
    }

    private void send(List<Znodes.Change> batch) {
        if (isDryRun) {
            return;
        }
        Znodes.Change first = batch.get(0);
        try {
            if (batch.size() == 1 && first.kind() == OpCode.SET_DATA) { // as a multi, it may exceed the limit of a request
                znodes.setData(first.path(), first.data(), first.version());
            } else {
                znodes.change(batch);
            }
            mayHaveWritten = true;
        } catch (Znodes.FailedException e) {
            mayHaveWritten |= e.isTransient(); // the reply may have been lost
            throw e;
        }
    }

    @Override
    public void close() {
        backup.close();
    }
}
