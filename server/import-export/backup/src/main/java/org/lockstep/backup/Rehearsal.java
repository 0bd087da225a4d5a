package org.lockstep.backup;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.Znodes.Change;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.wire.Acl;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Paths;
import org.lockstep.wire.Perms;

/**
 * Finds the writes of a restore that the server would refuse, without making them. Only the server knows its settings
 * and authentication providers, so this asks it about each kind of write that not everybody may make.
 *
 * <p>Every method throws {@link Znodes.FailedException} for such a write.
 */
@NullMarked
final class Rehearsal {
    private static final Set<String> BUILT_IN_SCHEMES = Set.of("world", "digest", "ip", "sasl", "x509");
    private static final int REMEMBERED_MAX = 10_000;

    private final Server server;
    private final boolean isSuper;
    /** The znodes from the root to the last one visited, the lowest first. */
    private final Deque<Visited> branch = new ArrayDeque<>();
    /** Hashes of the questions that the server has answered with yes. */
    private final Set<String> allowed = new HashSet<>();

    private @Nullable String counterProblem;

    /** A server that can be asked whether it would accept a write. */
    interface Server extends Znodes {
        /** No znode has it, so a write that names it fails after the server has checked the permissions. */
        int WRONG_VERSION = -2;

        boolean isSuper();

        /** Sends a multi that always fails. If one of the changes is the reason, the exception names {@code path}. */
        void tryChanges(List<Change> changes, String path);

        void trySetAcl(String path, List<Acl> acl);
    }

    private static final class Visited {
        final String path;
        /** The highest missing znode at or above it; null if it exists. */
        final @Nullable String missingFrom;

        final boolean isEphemeral;
        /** Read on demand if it exists. */
        @Nullable
        List<Acl> acl;
        /** How far its sequence counter would still be too low. */
        long counterSteps;
        /** Whether the restore has to read its counter, and has not read the znode yet. */
        boolean needsRead;

        Visited(String path, @Nullable String missingFrom, boolean isEphemeral) {
            this.path = path;
            this.missingFrom = missingFrom;
            this.isEphemeral = isEphemeral;
        }
    }

    Rehearsal(Server server) {
        this.server = server;
        isSuper = server.isSuper();
    }

    /**
     * Takes each znode to restore, depth first.
     *
     * @param found null if the restore has to create it
     * @param counter what its sequence counter has to reach
     */
    void visit(String path, Node node, Znodes.@Nullable Found found, int counter) {
        while (!branch.isEmpty() && !SubtreeRestore.isBelow(path, branch.element().path)) {
            leave(branch.pop());
        }
        Visited parent = branch.peek();
        Visited znode;
        if (found != null || parent == null) {
            znode = new Visited(path, null, found != null && found.isEphemeral());
        } else {
            create(parent, path, node);
            parent.counterSteps--;
            znode = new Visited(path, parent.missingFrom == null ? path : parent.missingFrom, false);
            znode.acl = node.acl.entries();
        }
        znode.counterSteps = Integer.toUnsignedLong(counter) - (found == null ? 0 : found.sequenceCounter());
        znode.needsRead = found == null && counter != 0;
        branch.push(znode);
    }

    private void create(Visited parent, String path, Node node) {
        List<Acl> acl = node.acl.entries();
        long ttlMillis = Node.ttlMillis(node.owner);
        boolean isPlain = ttlMillis == 0
                && !parent.isEphemeral
                && acl.stream()
                        .allMatch(entry -> BUILT_IN_SCHEMES.contains(entry.id().scheme()));
        if (isPlain && isOpen(parent, Perms.CREATE)) {
            return;
        }
        String question = "create " + identify(parent) + (isPlain ? "" : " " + acl + (ttlMillis > 0));
        int kind = ttlMillis > 0 ? OpCode.CREATE_TTL : OpCode.CREATE;
        String child = parent.missingFrom == null ? path : childOf(parent);
        ask(question, parent, path, new Change(kind, child, null, acl, ttlMillis, 0));
    }

    private void leave(Visited znode) {
        boolean isLow = znode.counterSteps > 0;
        if (!isLow && !znode.needsRead || znode.isEphemeral || isSuper || counterProblem != null) {
            return;
        }
        if (znode.counterSteps > SequenceCounters.MAX_STEPS) {
            counterProblem = SequenceCounters.problem(znode.path, "it is " + znode.counterSteps + " too low");
        } else if (!isOpen(znode, Perms.READ | Perms.CREATE | Perms.DELETE)) {
            Change read = new Change(OpCode.CHECK, standInFor(znode), null, null, 0, -1);
            Change create = new Change(OpCode.CREATE, childOf(znode), null, AclList.OPEN.entries(), 0, 0);
            Change delete = new Change(OpCode.DELETE, childOf(znode), null, null, 0, 0);
            try {
                ask("read " + identify(znode), znode, znode.path, read);
                if (isLow) {
                    ask("count " + identify(znode), znode, znode.path, create, delete);
                }
            } catch (Znodes.FailedException e) {
                counterProblem = SequenceCounters.problem(znode.path, String.valueOf(e.getMessage()));
            }
        }
    }

    /** For the znode that was visited last. */
    void setData() {
        Visited znode = branch.element();
        if (!isOpen(znode, Perms.WRITE)) {
            server.tryChanges(
                    List.of(new Change(OpCode.SET_DATA, znode.path, null, null, 0, Server.WRONG_VERSION)), znode.path);
        }
    }

    /** For the znode that was visited last. */
    void setAcl(List<Acl> acl) {
        Visited znode = branch.element();
        if (!isOpen(znode, Perms.ADMIN)) {
            server.trySetAcl(znode.path, acl);
        }
    }

    void delete(String path) {
        Visited parent = new Visited(Paths.parentOf(path), null, false);
        String question = "delete " + parent.path;
        if (!allowed.contains(hash(question)) && !isOpen(parent, Perms.DELETE)) {
            server.tryChanges(List.of(new Change(OpCode.DELETE, path, null, null, 0, Server.WRONG_VERSION)), path);
        }
        remember(question);
    }

    /** Why a sequence counter could not be raised, or null. A restore writes everything else in that case. */
    @Nullable
    String finish() {
        while (!branch.isEmpty()) {
            leave(branch.pop());
        }
        return counterProblem;
    }

    private boolean isOpen(Visited znode, int perms) {
        if (isSuper) {
            return true;
        }
        if (znode.acl == null) {
            znode.acl = server.acl(znode.path);
        }
        return znode.acl.stream()
                .anyMatch(entry -> entry.id().scheme().equals("world") && (entry.perms() & perms) == perms);
    }

    /** The server may mask the ACL of an existing znode, so equal ones need not grant the same. */
    private static String identify(Visited znode) {
        return znode.missingFrom == null ? znode.path : String.valueOf(znode.acl);
    }

    /** A missing znode is tried at the top of its missing branch, which keeps the request small at any depth. */
    private static String standInFor(Visited znode) {
        return znode.missingFrom == null ? znode.path : znode.missingFrom;
    }

    private static String childOf(Visited znode) {
        return SurplusZnodes.childOf(standInFor(znode), SequenceCounters.CHILD);
    }

    private void ask(String question, Visited znode, String path, Change... changes) {
        if (allowed.contains(hash(question))) {
            return;
        }
        List<Change> all = new ArrayList<>(List.of(changes));
        if (znode.missingFrom != null) {
            all.add(0, new Change(OpCode.CREATE, znode.missingFrom, null, znode.acl, 0, 0));
        }
        server.tryChanges(all, path);
        remember(question);
    }

    private void remember(String question) {
        if (allowed.size() >= REMEMBERED_MAX) {
            allowed.clear();
        }
        allowed.add(hash(question));
    }

    /** Paths and ACLs can be long. */
    private static String hash(String question) {
        return UUID.nameUUIDFromBytes(question.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
