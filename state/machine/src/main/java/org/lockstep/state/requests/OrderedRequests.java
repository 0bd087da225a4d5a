package org.lockstep.state.requests;

import java.util.List;
import org.lockstep.state.Command;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.AccessControl;
import org.lockstep.state.acl.Caller;
import org.lockstep.state.acl.PluggedSchemes;
import org.lockstep.state.membership.MembershipChange;
import org.lockstep.state.migration.Migration;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.state.sessions.PasswordHash;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.state.tables.OptionsInForce;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.tree.QuotaExcess;
import org.lockstep.state.tree.Tree;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RequestType;

/** Applies ordered requests, one after the other, and gives them their zxids. A long one takes several turns. Not thread-safe. */
public final class OrderedRequests {
    public final SessionWrites sessionWrites;
    public final Migration migration;
    public final MembershipWrites membership;
    public final KeeperExtensions keeper;
    /** The last that was given out, be its request finished or not. */
    public long lastZxid;

    private final OptionsInForce options;
    private final Tree tree;
    private final NodeStore store;
    private final PathDecoder paths;
    private final PluggedSchemes plugged;
    private final Caller caller = new Caller();
    private final JuteReader body = new JuteReader();
    private final WriteRequest request;
    private final Writes writes;
    private final MultiWrites multi;
    private boolean halfApplied;
    /** Of the request that is half applied only events are left. */
    private boolean firing;

    public OrderedRequests(Tree tree, AccessControl access, PathDecoder paths, OptionsInForce options) {
        this.options = options;
        this.tree = tree;
        this.store = tree.store;
        this.paths = paths;
        plugged = access.plugged();
        request = new WriteRequest(paths, access);
        keeper = new KeeperExtensions(options, store.overlay);
        writes = new Writes(tree, access, options, caller, keeper);
        multi = new MultiWrites(tree, access, writes, request, caller, keeper);
        sessionWrites = new SessionWrites(tree);
        migration = new Migration(tree, options);
        membership = new MembershipWrites(tree, access);
    }

    public boolean isFiring() {
        return firing;
    }

    public boolean isHalfApplied() {
        return halfApplied;
    }

    /** As {@code StateMachine.apply(long, Command, Reply, Turn)}. */
    public boolean apply(long timeMillis, Command command, Reply reply, Turn turn) {
        store.overlay.settleDebt();
        reply.body.reset();
        reply.questions = null;
        caller.is(command);
        keeper.beforeRequest();
        plugged.begin(command);
        int err;
        try {
            err = plugged.isHeldUp(command) ? holdUp() : dispatch(timeMillis, command, reply.body, turn);
        } catch (MalformedRecordException e) {
            err = ErrorCode.MARSHALLING_ERROR;
        }
        // What comes from another ensemble has the zxids of that one: no read could tell what it has changed.
        return conclude(err, command, reply, command.opcode == OpCode.MIGRATE ? Turn.ENDLESS : turn);
    }

    /** As {@code StateMachine.goOn}. */
    public boolean goOn(Command command, Reply reply, Turn turn) {
        plugged.begin(false);
        int err = firing ? ErrorCode.OK : switch (command.opcode) {
            case OpCode.MULTI -> multi.goOn(body, reply.body, turn);
            case OpCode.CLOSE_SESSION, OpCode.EXPIRE_SESSION -> sessionWrites.goOnClosing(command.sessionId, turn);
            case OpCode.DELETE_EPHEMERALS -> sessionWrites.goOnDeleting(turn);
            default -> writes.execute(request, reply.body, turn);
        };
        return conclude(err, command, reply, turn);
    }

    private boolean conclude(int outcome, Command command, Reply reply, Turn turn) {
        int err = outcome;
        if (plugged.isOpen()) { // somebody was refused for it, so nothing was done
            err = PluggedSchemes.UNDECIDED;
            reply.questions = plugged.holdUp(command);
        } else if (err == PluggedSchemes.UNDECIDED) {
            reply.questions = List.of();
        }
        firing = err == ErrorCode.OK; // a watcher may ask while it is notified
        firing = firing && !tree.events.fire(lastZxid, turn);
        halfApplied = firing || err == Turn.UNFINISHED;
        if (!halfApplied) {
            finish(err, command, reply);
        }
        return !halfApplied;
    }

    private void finish(int err, Command command, Reply reply) {
        if (err != ErrorCode.OK) {
            reply.body.reset();
            tree.events.clear();
        } else if (command.opcode == OpCode.CLOSE_SESSION || command.opcode == OpCode.EXPIRE_SESSION) {
            sessionWrites.announceClosed(command.sessionId, command.opcode == OpCode.EXPIRE_SESSION);
        } else if (command.opcode == OpCode.ATTACH_SESSION || command.opcode == OpCode.CREATE_SESSION) {
            sessionWrites.announceAttached(command.sessionId, caller.identities());
        }
        keeper.afterRequest();
        QuotaExcess excess = tree.quotas.takeExcess();
        reply.quotaExcess = err == ErrorCode.OK || err == ErrorCode.QUOTA_EXCEEDED ? excess : null;
        reply.removalTooLarge = writes.removalBudget.takeRefused();
        reply.quotaTooLarge = tree.quotas.takeTooLarge();
        reply.needsBarrier = tree.barrierPaths.endRequest();
        reply.err = err;
        reply.zxid = lastZxid;
        store.digest.add(lastZxid, (long) command.opcode << 32 ^ err);
    }

    private int holdUp() {
        lastZxid++;
        return PluggedSchemes.UNDECIDED;
    }

    /** As {@code StateMachine.leaveOut}. */
    public void leaveOut(Command command, Reply reply) {
        reply.body.reset();
        plugged.begin(command);
        reply.questions = null;
        reply.quotaExcess = null;
        reply.removalTooLarge = false;
        reply.quotaTooLarge = false;
        reply.needsBarrier = false;
        reply.err = ErrorCode.SYSTEM_ERROR;
        reply.zxid = ++lastZxid;
        store.digest.add(lastZxid, (long) command.opcode << 32 ^ reply.err);
    }

    private int dispatch(long timeMillis, Command command, JuteWriter out, Turn turn) throws MalformedRecordException {
        if (migration.refuses(command)) {
            return ErrorCode.NOT_READ_ONLY;
        }
        JuteReader in = command.body(body);
        int attach = command.attach;
        long sessionId = command.sessionId;
        RequestType type = RequestType.of(command.opcode);
        if (type.isKeeperExtension() && !keeper.isActive()) {
            return ErrorCode.UNIMPLEMENTED; // it was admitted before the extensions were turned off
        }
        return switch (type) {
            case MULTI -> multi(timeMillis, command, in, out, turn);
            case RECONFIG -> reconfig(in, sessionId, attach);
            case CHANGE_MEMBERSHIP -> changeMembership(timeMillis, command, in, out);
            case MIGRATE -> migrate(timeMillis, command, in, out);
            case SYNC -> sync(in, sessionId, attach, out);
            case CREATE_SESSION -> {
                int timeoutMillis = in.readInt();
                SessionOwner owner = SessionOwner.read(in);
                PasswordHash passwordHash = PasswordHash.readIfPresent(in);
                lastZxid++;
                yield sessionWrites.create(sessionId, timeoutMillis, owner, passwordHash, options.supportsJournal() ? lastZxid : 0);
            }
            case ATTACH_SESSION -> sessionWrites.attach(sessionId, attach, in.readInt(), SessionOwner.read(in), out);
            case CLOSE_SESSION, EXPIRE_SESSION -> sessionWrites.close(sessionId, attach, ++lastZxid, timeMillis, turn);
            case DELETE_EPHEMERALS -> sessionWrites.deleteEphemerals(sessionId, attach, in, ++lastZxid, turn);
            case REAP_NODE -> {
                String path = paths.read(in);
                long pzxidSeen = in.readLong();
                yield tree.reap(path, pzxidSeen, ++lastZxid, timeMillis);
            }
            case MARKER -> ErrorCode.OK;
            case SESSIONS_HEARD -> sessionWrites.heard(in);
            case SESSIONS_SILENT -> sessionWrites.silent(in);
            case EVENTS_READ -> sessionWrites.eventsRead(in, lastZxid);
            case DISK_ROOM -> {
                sessionWrites.listener().diskRoomTold(in.readInt(), DiskLevel.read(in));
                yield ErrorCode.OK;
            }
            default -> type.changesNodes() ? write(timeMillis, command, in, out, turn) : ErrorCode.UNIMPLEMENTED;
        };
    }

    private int write(long timeMillis, Command command, JuteReader in, JuteWriter out, Turn turn)
            throws MalformedRecordException {
        request.decode(command.opcode, in, caller);
        lastZxid++;
        writes.begin(lastZxid, timeMillis, command.sessionId);
        int err = sessionWrites.check(command.sessionId, command.attach);
        return err != ErrorCode.OK ? err : writes.execute(request, out, turn);
    }

    private int multi(long timeMillis, Command command, JuteReader in, JuteWriter out, Turn turn)
            throws MalformedRecordException {
        int count = 0;
        MalformedRecordException broken = null;
        try {
            count = multi.scan(in);
        } catch (MalformedRecordException e) {
            broken = e;
        }
        if (count == MultiWrites.NULL_ACL) {
            return ErrorCode.MARSHALLING_ERROR;
        }
        lastZxid++;
        if (broken != null) {
            throw broken;
        }
        writes.begin(lastZxid, timeMillis, command.sessionId);
        int err = sessionWrites.check(command.sessionId, command.attach);
        return err != ErrorCode.OK ? err : multi.execute(count, in, out, turn);
    }

    private int migrate(long timeMillis, Command command, JuteReader in, JuteWriter out) throws MalformedRecordException {
        lastZxid++;
        int err = sessionWrites.check(command.sessionId, command.attach);
        if (migration.isFollower()) {
            store.overlay.answers.dropCounts();
        }
        err = err != ErrorCode.OK ? err : migration.execute(caller.identities(), lastZxid, timeMillis, in, out);
        lastZxid = err == ErrorCode.OK ? migration.passRestoredZxids(lastZxid) : lastZxid;
        if (err == ErrorCode.OK && migration.isToTakeOver()) {
            lastZxid = migration.takeOver(lastZxid, timeMillis, sessionWrites.listener());
            migration.status().writeTo(out.reset());
        }
        return err;
    }

    /** As a server takes it that cannot change its ensemble. */
    private int reconfig(JuteReader in, long sessionId, int attach) throws MalformedRecordException {
        in.skipBuffer();
        in.skipBuffer();
        in.skipBuffer();
        in.readLong();
        lastZxid++;
        if (!options.get().reconfigEnabled()) {
            return ErrorCode.RECONFIG_DISABLED;
        }
        int err = sessionWrites.check(sessionId, attach);
        return err != ErrorCode.OK ? err : ErrorCode.UNIMPLEMENTED;
    }

    private int changeMembership(long timeMillis, Command command, JuteReader in, JuteWriter out) throws MalformedRecordException {
        MembershipChange change = MembershipChange.read(in);
        if (change.takesZxid()) {
            lastZxid++;
        }
        boolean byServer = command.sessionId == 0;
        int err = byServer ? ErrorCode.OK : sessionWrites.check(command.sessionId, command.attach);
        return err != ErrorCode.OK ? err
                : membership.change(change, byServer ? null : caller.identities(), lastZxid, timeMillis, out);
    }

    private int sync(JuteReader in, long sessionId, int attach, JuteWriter out) throws MalformedRecordException {
        String path = paths.read(in);
        int err = sessionWrites.check(sessionId, attach);
        if (err == ErrorCode.OK) {
            out.writeString(path);
        }
        return err;
    }
}
