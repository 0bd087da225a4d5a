package org.lockstep.state.requests;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.AccessControl;
import org.lockstep.state.acl.Caller;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.tables.OptionsInForce;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.tree.Tree;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.Paths;
import org.lockstep.wire.Perms;
import org.lockstep.wire.WriteOperation;
import org.lockstep.wire.WriteOperation.Effect;

/**
 * The writes of single nodes: checks in ZooKeeper's order (its {@code PrepRequestProcessor}), then the change and the result
 * record. Each method returns an error code and has changed nothing when that is not OK. Not thread-safe.
 */
final class Writes {
    private final Tree tree;
    private final NodeStore store;
    private final AccessControl access;
    private final OptionsInForce options;
    private final Caller caller;
    private final KeeperExtensions keeper;
    final RemovalBudget removalBudget = new RemovalBudget();

    /** The one that the last turn has left unfinished, or null. */
    private RecursiveRemoval removal;
    private long zxid;
    private long timeMillis;
    private long sessionId;

    Writes(Tree tree, AccessControl access, OptionsInForce options, Caller caller, KeeperExtensions keeper) {
        this.tree = tree;
        this.store = tree.store;
        this.access = access;
        this.options = options;
        this.caller = caller;
        this.keeper = keeper;
    }

    /** What the following requests share: one command's zxid, time and session. */
    void begin(long commandZxid, long commandTimeMillis, long commandSessionId) {
        zxid = commandZxid;
        timeMillis = commandTimeMillis;
        sessionId = commandSessionId;
        removalBudget.reset();
    }

    /**
     * Checks and does {@code request}; appends its result record to {@code out}. One that makes a quota or removes a subtree may come to
     * {@link Turn#UNFINISHED}, and is to be executed again then.
     */
    int execute(WriteRequest request, JuteWriter out, Turn turn) {
        if (removal != null) {
            return continueRemoval(turn);
        }
        if (request.operation.effect() != Effect.NONE) {
            tree.barrierPaths.onWrite(request.path); // a failure, such as NODE_EXISTS, also tells the client of a write
        }
        if (isReserved(request)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        return switch (request.operation) {
            case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL, CREATE_IF_NOT_EXISTS -> create(request, out, turn);
            case DELETE -> delete(request);
            case DELETE_CONTAINER -> deleteContainer(request);
            case REMOVE_RECURSIVE -> removeRecursive(request, turn);
            case SET_DATA -> setData(request, out);
            case SET_ACL -> setAcl(request, out);
            case CHECK -> check(request);
            case CHECK_NOT_EXISTS -> checkNotExists(request);
        };
    }

    /** A sequential create of {@code /keeper} makes a sibling of that path. */
    private boolean isReserved(WriteRequest request) {
        return request.path != null && keeper.reserves(request.path)
                && !(CreateFlags.isSequential(request.flags) && request.path.equals(KeeperNodes.ROOT));
    }

    private boolean may(Entry entry, int perms, WriteRequest request) {
        AclList acl = entry.node().acl;
        return access.isOpen(acl, perms) || access.allows(acl, perms, caller.identities(), request.path, request.acl);
    }

    private int create(WriteRequest request, JuteWriter out, Turn turn) {
        int err = checkFlags(request);
        if (err != ErrorCode.OK) {
            return err;
        }
        if (request.path == null) {
            return ErrorCode.MARSHALLING_ERROR;
        }
        if (request.parentPath == null || request.path.indexOf('\0') >= 0) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        if (request.acl == null) {
            return ErrorCode.INVALID_ACL;
        }
        Entry parent = store.find(request.parentPath);
        if (parent == null) {
            return ErrorCode.NO_NODE;
        }
        if (!may(parent, Perms.CREATE, request)) {
            return ErrorCode.NO_AUTH;
        }
        boolean sequential = CreateFlags.isSequential(request.flags);
        boolean ifAbsent = request.operation == WriteOperation.CREATE_IF_NOT_EXISTS;
        if (ifAbsent && sequential) {
            return Owner.isSession(parent.node().owner) ? ErrorCode.NO_CHILDREN_FOR_EPHEMERALS : ErrorCode.BAD_ARGUMENTS;
        }
        String path = sequential ? request.path + suffix(parent.node().cversion) : request.path;
        if (sequential) {
            tree.barrierPaths.onWrite(path);
        }
        err = checkNewPath(parent, path, request.data, turn);
        if (err == ErrorCode.NODE_EXISTS && ifAbsent) {
            out.writeString(path);
            return ErrorCode.OK;
        }
        if (err == ErrorCode.OK) {
            Node node = tree.create(parent, path, request.data, request.acl, ownerOf(request), zxid, timeMillis);
            out.writeString(path);
            if (request.operation != WriteOperation.CREATE && !ifAbsent) {
                Stats.write(out, node);
            }
        }
        return err;
    }

    private int checkFlags(WriteRequest request) {
        if (!CreateFlags.isKnown(request.flags)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        boolean ttl = CreateFlags.isTtl(request.flags);
        if (ttl && !options.get().extendedTypes()) {
            return ErrorCode.UNIMPLEMENTED;
        }
        // A createTTL whose flags ask for no TTL would stop ZooKeeper when it is applied; here it is refused.
        boolean fits = ttl
                ? request.ttlMillis > 0 && request.ttlMillis <= Owner.TTL_MILLIS_MAX
                : request.ttlMillis < 0 && request.operation != WriteOperation.CREATE_TTL;
        return fits ? ErrorCode.OK : ErrorCode.BAD_ARGUMENTS;
    }

    private int checkNewPath(Entry parent, String path, byte[] data, Turn turn) {
        if (!Paths.isValid(path)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        if (exists(parent, path)) {
            return ErrorCode.NODE_EXISTS;
        }
        if (Owner.isSession(parent.node().owner)) {
            return ErrorCode.NO_CHILDREN_FOR_EPHEMERALS;
        }
        int err = tree.quotas.check(path, 1, data == null ? 0 : data.length);
        return err != ErrorCode.OK ? err : tree.quotas.measure(path, turn);
    }

    private boolean exists(Entry parent, String path) {
        if (path.length() == 1) {
            return true;
        }
        Boolean known = store.overlay.knowsChild(parent, path);
        return known != null ? known : store.find(path) != null;
    }

    private long ownerOf(WriteRequest request) {
        if (request.operation == WriteOperation.CREATE_IF_NOT_EXISTS && request.flags == CreateFlags.CONTAINER) {
            return Node.CONTAINER_OWNER;
        }
        return switch (request.operation) {
            case CREATE_CONTAINER -> Node.CONTAINER_OWNER;
            case CREATE_TTL -> Owner.ofTtl(request.ttlMillis);
            default -> CreateFlags.isEphemeral(request.flags) ? sessionId : Owner.PERSISTENT;
        };
    }

    /** Ten digits at least; a counter that has wrapped is negative, as ZooKeeper's. */
    static String suffix(int counter) {
        if (counter < 0) {
            return String.format(Locale.ROOT, "%010d", counter);
        }
        byte[] digits = new byte[10];
        int rest = counter;
        for (int i = 9; i >= 0; i--) {
            digits[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        return new String(digits, StandardCharsets.ISO_8859_1);
    }

    /** OK when {@code request} names something that deletes may name at all. */
    private static int checkDeletable(WriteRequest request) {
        if (request.path == null) {
            return ErrorCode.MARSHALLING_ERROR;
        }
        if (request.parentPath == null || request.path.indexOf('\0') >= 0) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        return switch (request.path) {
            case "/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config" -> ErrorCode.BAD_ARGUMENTS;
            default -> ErrorCode.OK;
        };
    }

    private int delete(WriteRequest request) {
        int err = checkDeletable(request);
        if (err != ErrorCode.OK) {
            return err;
        }
        Entry parent = store.find(request.parentPath);
        if (parent == null) {
            return ErrorCode.NO_NODE;
        }
        if (!may(parent, Perms.DELETE, request)) {
            return ErrorCode.NO_AUTH;
        }
        Entry entry = store.find(request.path);
        if (entry == null) {
            return ErrorCode.NO_NODE;
        }
        if (isStale(request.version, entry.node().version)) {
            return ErrorCode.BAD_VERSION;
        }
        if (entry.node().childCount > 0) {
            return ErrorCode.NOT_EMPTY;
        }
        tree.delete(parent, entry, zxid);
        return ErrorCode.OK;
    }

    /**
     * ZooKeeper lets any client delete any leaf this way; here it needs DELETE on the parent, as with a plain delete. The
     * server's own reaper has a command of its own.
     */
    private int deleteContainer(WriteRequest request) {
        int err = checkDeletable(request);
        if (err != ErrorCode.OK) {
            return err;
        }
        Entry entry = store.find(request.path);
        Entry parent = entry == null ? null : store.require(request.parentPath);
        if (parent == null) {
            return ErrorCode.NO_NODE;
        }
        if (!may(parent, Perms.DELETE, request)) {
            return ErrorCode.NO_AUTH;
        }
        if (entry.node().childCount > 0) {
            return ErrorCode.NOT_EMPTY;
        }
        if (Owner.isSession(entry.node().owner)) {
            return ErrorCode.BAD_VERSION;
        }
        tree.delete(parent, entry, zxid);
        return ErrorCode.OK;
    }

    /** Succeeds if there is nothing to remove. */
    private int removeRecursive(WriteRequest request, Turn turn) {
        int err = checkDeletable(request);
        if (err != ErrorCode.OK) {
            return err;
        }
        if (!Paths.isValid(request.path)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        tree.barrierPaths.onSubtreeWrite(request.path);
        Entry parent = store.find(request.parentPath);
        if (parent != null && !may(parent, Perms.DELETE, request)) {
            return ErrorCode.NO_AUTH;
        }
        if (parent == null || store.find(request.path) == null) {
            return ErrorCode.OK;
        }
        removal = new RecursiveRemoval(tree, access, caller, removalBudget, request, zxid);
        return continueRemoval(turn);
    }

    private int continueRemoval(Turn turn) {
        int err = removal.run(turn);
        if (err != Turn.UNFINISHED) {
            removal = null;
        }
        return err;
    }

    private static boolean isStale(int expected, int version) {
        return expected != -1 && expected != version;
    }

    /** The version after {@code version}; never -1, which means "any" in requests. */
    private static int next(int version) {
        return version + 1 == -1 ? 0 : version + 1;
    }

    private int setData(WriteRequest request, JuteWriter out) {
        if (!Paths.isValid(request.path)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        Entry entry = store.find(request.path);
        if (entry == null) {
            return ErrorCode.NO_NODE;
        }
        if (!may(entry, Perms.WRITE, request)) {
            return ErrorCode.NO_AUTH;
        }
        Node node = entry.node();
        int length = request.data == null ? 0 : request.data.length;
        int err = tree.quotas.check(request.path, 0, length - node.dataLength());
        if (err != ErrorCode.OK) {
            return err;
        }
        if (isStale(request.version, node.version)) {
            return ErrorCode.BAD_VERSION;
        }
        Stats.write(out, tree.setData(entry, request.data, next(node.version), zxid, timeMillis));
        return ErrorCode.OK;
    }

    private int setAcl(WriteRequest request, JuteWriter out) {
        if (!Paths.isValid(request.path)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        if (request.acl == null) {
            return ErrorCode.INVALID_ACL;
        }
        Entry entry = store.find(request.path);
        if (entry == null) {
            return ErrorCode.NO_NODE;
        }
        if (!may(entry, Perms.ADMIN, request)) {
            return ErrorCode.NO_AUTH;
        }
        if (isStale(request.version, entry.node().aversion)) {
            return ErrorCode.BAD_VERSION;
        }
        tree.setAcl(entry, request.acl, next(entry.node().aversion));
        Stats.write(out, entry.node());
        return ErrorCode.OK;
    }

    /** Fails where {@link #check} succeeds. */
    private int checkNotExists(WriteRequest request) {
        int err = check(request);
        return switch (err) {
            case ErrorCode.OK -> ErrorCode.NODE_EXISTS;
            case ErrorCode.NO_NODE, ErrorCode.BAD_VERSION -> ErrorCode.OK;
            default -> err;
        };
    }

    private int check(WriteRequest request) {
        if (!Paths.isValid(request.path)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        Entry entry = store.find(request.path);
        if (entry == null) {
            return ErrorCode.NO_NODE;
        }
        if (!may(entry, Perms.READ, request)) {
            return ErrorCode.NO_AUTH;
        }
        return isStale(request.version, entry.node().version) ? ErrorCode.BAD_VERSION : ErrorCode.OK;
    }
}
