package org.lockstep.backup;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.Command;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.watches.Watcher;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.EventType;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.ZooKeeperData;

/**
 * Passes the changes of a subtree's persistent znodes from one replay to a {@link DeletionFinder}. It uses a watch,
 * because the event journal may be turned off, or be smaller than one request.
 */
@NullMarked
final class SubtreeWatcher implements Watcher {
    private static final int PERSISTENT_RECURSIVE = 1;
    private static final Identities SUPER_USER = new Identities(List.of(DigestAuth.SUPER));

    private final String top;
    private final Path backup;
    private final long afterZxid;
    private final PastState replay;
    private final DeletionFinder finder;
    private final Set<String> ephemerals = new HashSet<>();

    /** @param afterZxid changes up to this one are known from an overlapping backup */
    SubtreeWatcher(String top, Path backup, long afterZxid, PastState replay, DeletionFinder finder) {
        this.top = top;
        this.backup = backup;
        this.afterZxid = afterZxid;
        this.replay = replay;
        this.finder = finder;
    }

    void register() {
        StateMachine machine = replay.machine();
        machine.forEachSession(session -> machine.ephemeralsOf(session).stream()
                .filter(path -> SubtreeRestore.isBelow(path, top))
                .forEach(ephemerals::add));
        JuteReader request = new JuteReader(
                new JuteWriter().writeString(top).writeInt(PERSISTENT_RECURSIVE).toByteArray());
        try {
            machine.read(OpCode.ADD_WATCH, sessionId(), SUPER_USER, request, this, new JuteWriter());
        } catch (MalformedRecordException e) {
            throw new IllegalArgumentException("cannot watch " + top, e);
        }
    }

    @Override
    public void onEvent(int type, String path, long zxid) {
        Command request = replay.currentRequest();
        if (type == EventType.NODE_CREATED
                && replay.machine().ephemeralsOf(request.sessionId).contains(path)) {
            ephemerals.add(path);
        }
        boolean isDelete = type == EventType.NODE_DELETED;
        boolean isEphemeral = isDelete ? ephemerals.remove(path) : ephemerals.contains(path);
        boolean isInternal =
                SubtreeRestore.isBelow(path, SubtreeRestore.SYSTEM) || path.endsWith("/" + SequenceCounters.CHILD);
        if (isEphemeral || isInternal || zxid <= afterZxid) {
            return;
        }
        long millis = replay.currentTimeMillis();
        if (!isDelete) {
            finder.written(request.sessionId, path, zxid, type == EventType.NODE_CREATED);
        } else if (request.opcode != OpCode.REAP_NODE || path.equals(top)) {
            finder.deleted(
                    request.sessionId,
                    path,
                    millis,
                    path.equals(top),
                    () -> new Deletion.Start(
                            backup,
                            zxid,
                            millis,
                            "by " + senderOf(request) + ", starting with " + ClientText.shown(path)));
        }
    }

    private static String senderOf(Command request) {
        if (request.opcode == OpCode.REAP_NODE) {
            return "the cleanup of containers and TTL znodes";
        }
        StringJoiner names = new StringJoiner(", ", " (", ")").setEmptyValue("");
        try {
            JuteReader in = request.ids(new JuteReader());
            for (int left = in.readInt(); left > 0; left--) {
                String scheme = String.valueOf(in.readString());
                String id = String.valueOf(in.readString());
                // A digest ends in a password hash, and the id of a custom scheme may be a secret.
                switch (scheme) {
                    case "digest" -> names.add("digest:" + id.split(":", 2)[0]);
                    case "ip", "sasl", "x509" -> names.add(scheme + ":" + id);
                    default -> {}
                }
            }
        } catch (MalformedRecordException e) {
            names.add("identity unknown");
        }
        return "session " + ZooKeeperData.hex(request.sessionId) + ClientText.shown(names.toString());
    }

    @Override
    public long sessionId() {
        return 0;
    }

    @Override
    public Identities identities() {
        return SUPER_USER;
    }
}
