package org.lockstep.state.tables;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Digest;
import org.lockstep.state.StateBase;
import org.lockstep.state.journal.JournalChanges;
import org.lockstep.state.sessions.PasswordHash;
import org.lockstep.state.sessions.Session;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * What one generation changed in the small tables. Filled on the state machine's thread; once its generation is frozen it does
 * not change any more, and the checkpoint's thread encodes it.
 */
public final class TableChanges {
    private static final int PATH_KEY_BYTES = 16;

    /** A session's record. */
    private record SessionRecord(int timeoutMillis, int attach, SessionOwner owner, long eventPosition, long highestVisibleZxid,
            PasswordHash passwordHash) {
        static final SessionRecord REMOVED = new SessionRecord(-1, 0, null, 0, 0, null);
    }

    private final Map<Long, SessionRecord> sessions = new HashMap<>();
    private final Map<String, Long> ephemerals = new HashMap<>();
    private final Map<String, Boolean> reapables = new HashMap<>();
    private final Map<String, Boolean> quotas = new HashMap<>();
    private JournalChanges journal;

    public void session(Session session) {
        sessions.put(session.id, new SessionRecord(session.timeoutMillis, session.attach, session.owner, session.eventPosition,
                session.highestVisibleZxid, session.passwordHash));
    }

    public void sessionRemoved(long sessionId) {
        sessions.put(sessionId, SessionRecord.REMOVED);
    }

    /** Records the owner of an ephemeral; 0 when it is gone. */
    public void ephemeral(String path, long sessionId) {
        ephemerals.put(path, sessionId);
    }

    public void reapable(String path, boolean exists) {
        reapables.put(path, exists);
    }

    public void quota(String path, boolean exists) {
        quotas.put(path, exists);
    }

    public void journal(JournalChanges changes) {
        journal = changes;
    }

    public boolean isEmpty() {
        return sessions.isEmpty() && ephemerals.isEmpty() && reapables.isEmpty() && quotas.isEmpty();
    }

    public void writeTo(Checkpoint.Sink sink) {
        JuteWriter out = new JuteWriter();
        sessions.forEach((id, session) -> sink.entry(StateBase.Table.SESSIONS, sessionKey(out, id), sessionValue(out, session)));
        MessageDigest sha = Digest.sha256();
        ephemerals.forEach((path, owner) -> sink.entry(StateBase.Table.EPHEMERALS, pathKey(sha, path),
                owner == 0 ? null : out.reset().writeLong(owner).writeString(path).toByteArray()));
        reapables.forEach((path, exists) ->
                sink.entry(StateBase.Table.REAPABLES, pathKey(sha, path), pathValue(out, path, exists)));
        quotas.forEach((path, exists) ->
                sink.entry(StateBase.Table.QUOTAS, pathKey(sha, path), pathValue(out, path, exists)));
        if (journal != null) {
            journal.writeTo(sink);
        }
    }

    private static byte[] sessionKey(JuteWriter out, long id) {
        return out.reset().writeLong(id).toByteArray();
    }

    private static byte[] sessionValue(JuteWriter out, SessionRecord session) {
        if (session == SessionRecord.REMOVED) {
            return null;
        }
        session.owner.writeTo(out.reset().writeInt(session.timeoutMillis).writeInt(session.attach));
        // Older releases ignore what follows the owner.
        if (session.passwordHash != null) {
            return session.passwordHash.writeTo(out.writeLong(session.eventPosition).writeLong(session.highestVisibleZxid)).toByteArray();
        }
        if (session.highestVisibleZxid != Long.MAX_VALUE) {
            return out.writeLong(session.eventPosition).writeLong(session.highestVisibleZxid).toByteArray();
        }
        return (session.eventPosition == 0 ? out : out.writeLong(session.eventPosition)).toByteArray();
    }

    private static byte[] pathValue(JuteWriter out, String path, boolean exists) {
        return exists ? out.reset().writeString(path).toByteArray() : null;
    }

    private static byte[] pathKey(MessageDigest sha, String path) {
        return Arrays.copyOf(sha.digest(path.getBytes(StandardCharsets.UTF_8)), PATH_KEY_BYTES);
    }

    public static Session readSession(byte[] key, byte[] value) throws MalformedRecordException {
        JuteReader in = new JuteReader(value);
        Session session = new Session(new JuteReader(key).readLong(), in.readInt(), in.readInt(), SessionOwner.read(in));
        session.eventPosition = in.remaining() == 0 ? 0 : in.readLong();
        session.highestVisibleZxid = in.remaining() == 0 ? Long.MAX_VALUE : in.readLong();
        session.passwordHash = PasswordHash.readIfPresent(in);
        return session;
    }

    public static String readPath(byte[] value) throws MalformedRecordException {
        return new JuteReader(value).readString();
    }
}
