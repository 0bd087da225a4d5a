package org.lockstep.backup;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.Command;
import org.lockstep.state.WriteRecord;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.EventType;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Paths;
import org.lockstep.zkfiles.ZooKeeperData;

/** Tells a {@link DeletionSearch} what each request of one backup has done to the subtree and the znodes above it. */
@NullMarked
final class SubtreeWatcher {
    private final DeletionSearch search;
    private final String top;
    private final int backup;
    private final long afterZxid;
    private final Set<String> ephemerals = new HashSet<>();
    private final WriteRecord write = new WriteRecord();

    // What the current request has done.
    private final List<String> deleted = new ArrayList<>();
    private final List<String> otherwiseGone = new ArrayList<>();
    private final List<String> parentsOfCreated = new ArrayList<>();
    private long zxid;
    private boolean hasChanges;
    private boolean hasWrittenPersistent;

    /** @param afterZxid changes up to this one are known from an overlapping backup */
    SubtreeWatcher(DeletionSearch search, int backup, long afterZxid, SteppedReplay replay) {
        this.search = search;
        this.top = search.top;
        this.backup = backup;
        this.afterZxid = afterZxid;
        StateMachine machine = replay.machine();
        machine.forEachSession(session ->
                machine.ephemeralsOf(session).stream().filter(search::concerns).forEach(ephemerals::add));
        replay.watchAll();
    }

    void changed(SteppedReplay replay, Command request, int type, String path, long changeZxid) {
        hasChanges = true;
        zxid = changeZxid;
        boolean isCreate = type == EventType.NODE_CREATED;
        if (isCreate && search.concerns(Paths.parentOf(path))) {
            parentsOfCreated.add(Paths.parentOf(path));
        }
        if (!search.concerns(path) || path.endsWith("/" + SequenceCounters.CHILD)) {
            return;
        }
        if (isCreate && replay.machine().ephemeralsOf(request.sessionId).contains(path)) {
            ephemerals.add(path);
        }
        boolean isInSubtree = SubtreeRestore.isBelow(path, top);
        if (type != EventType.NODE_DELETED) {
            hasWrittenPersistent |= isInSubtree && !ephemerals.contains(path);
        } else if (!ephemerals.remove(path)) {
            boolean hasExpired = request.opcode == OpCode.REAP_NODE && !path.equals(top);
            (isInSubtree && !hasExpired ? deleted : otherwiseGone).add(path);
        }
    }

    void afterRequest(SteppedReplay replay, long number, Command request, long timeMillis) {
        if (hasChanges && zxid > afterZxid) {
            report(replay, number, request, timeMillis);
        } else if (!hasChanges && replay.machine().lastZxid() > afterZxid && namesZnodeToDelete(replay, request)) {
            search.deletions.failedToDelete(request.sessionId, timeMillis);
        }
        deleted.clear();
        otherwiseGone.clear();
        parentsOfCreated.clear();
        hasChanges = false;
        hasWrittenPersistent = false;
    }

    private void report(SteppedReplay replay, long number, Command request, long timeMillis) {
        for (String parent : parentsOfCreated) {
            SteppedReplay.Stat stat = replay.stat(parent);
            // Without a stat, the same multi has deleted the parent.
            search.sawCounter(parent, stat == null ? search.highestCounter(parent) + 1 : stat.counter());
        }
        if (!deleted.isEmpty()) {
            long deletion = search.deletions.deleted(
                    request.sessionId,
                    new Moment(zxid, timeMillis),
                    deleted,
                    () -> "by " + senderOf(request) + ", starting with " + ClientText.shown(deleted.get(0)));
            deleted.forEach(path -> search.log.add(new DeleteLog.Entry(backup, number, deletion, path)));
        }
        otherwiseGone.forEach(path -> search.log.add(new DeleteLog.Entry(backup, number, DeleteLog.NO_DELETION, path)));
        if (hasWrittenPersistent) {
            search.deletions.written(request.sessionId);
        }
    }

    /** Consumers that race for a queue item fail too, but then the item is gone. */
    private boolean namesZnodeToDelete(SteppedReplay replay, Command request) {
        JuteReader in = request.body(new JuteReader());
        try {
            if (request.opcode == OpCode.DELETE) {
                write.read(request.opcode, in);
                return isDeleteOfExisting(replay);
            }
            while (request.opcode == OpCode.MULTI && write.readPart(in)) {
                if (isDeleteOfExisting(replay)) {
                    return true;
                }
            }
            return false;
        } catch (MalformedRecordException refusedByTheServer) {
            return false;
        }
    }

    private boolean isDeleteOfExisting(SteppedReplay replay) {
        String path = write.decodePath();
        return write.operation().opcode() == OpCode.DELETE
                && path != null
                && SubtreeRestore.isBelow(path, top)
                && replay.stat(path) != null;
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
}
