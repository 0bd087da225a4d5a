package org.lockstep.state.membership;

import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * A client's reconfig as it is ordered: what the servers are to be, worked out by the server that the client has asked. That all
 * servers come to the same result hangs on nothing else.
 *
 * @param err why it is refused, by what is wrong with the request; else OK
 * @param basis the version of the membership that it changes
 * @param before the lines of that membership
 * @param text the server lines that are to be
 * @param kind only {@link Kind#PUBLISHED_AT_ONCE} may be ordered below feature level 2
 */
public record MembershipChange(int err, long basis, byte[] before, byte[] text, Kind kind) {
    private static final byte[] NONE = new byte[0];

    /** Stored by ordinal. */
    public enum Kind {
        /** A reconfig or a rollback that changes {@code /zookeeper/config} before it is in force. */
        PUBLISHED_AT_ONCE,
        /** A reconfig or a rollback that clients see only after {@link #PUBLISH}. */
        RECONFIG,
        /** Likewise, but a server asks for it, because a majority of the voters is configured with the new list. */
        ADOPTION,
        /** Writes the change that has come into force to {@code /zookeeper/config}. */
        PUBLISH,
        /** Replaces {@link Membership#configuredLists}. Takes no zxid. */
        RECORD_LISTS,
        /** Replaces {@link Membership#restartGrant}, from feature level 3 on. Takes no zxid. */
        RECORD_RESTART_GRANT
    }

    public MembershipChange(int err, long basis, byte[] before, byte[] text) {
        this(err, basis, before, text, Kind.PUBLISHED_AT_ONCE);
    }

    public static MembershipChange publish(long version) {
        return new MembershipChange(ErrorCode.OK, version, NONE, NONE, Kind.PUBLISH);
    }

    /** Has no effect unless {@code expected} is what is stored. */
    public static MembershipChange recordLists(byte[] expected, byte[] lists) {
        return new MembershipChange(ErrorCode.OK, 0, expected, lists, Kind.RECORD_LISTS);
    }

    /** Has no effect unless {@code expected} is what is stored. */
    public static MembershipChange recordRestartGrant(byte[] expected, byte[] grant) {
        return new MembershipChange(ErrorCode.OK, 0, expected, grant, Kind.RECORD_RESTART_GRANT);
    }

    public boolean takesZxid() {
        return kind != Kind.RECORD_LISTS && kind != Kind.RECORD_RESTART_GRANT;
    }

    public byte[] encode() {
        JuteWriter out = new JuteWriter().writeInt(err).writeLong(basis).writeBuffer(before).writeBuffer(text);
        return (kind == Kind.PUBLISHED_AT_ONCE ? out : out.writeInt(kind.ordinal())).toByteArray();
    }

    static <T> T constant(T[] constants, int ordinal) throws MalformedRecordException {
        if (ordinal < 0 || ordinal >= constants.length) {
            throw new MalformedRecordException("a membership record has the unknown kind " + ordinal);
        }
        return constants[ordinal];
    }

    public static MembershipChange read(JuteReader in) throws MalformedRecordException {
        MembershipChange change = new MembershipChange(in.readInt(), in.readLong(), in.readBuffer(), in.readBuffer(),
                in.remaining() > 0 ? constant(Kind.values(), in.readInt()) : Kind.PUBLISHED_AT_ONCE);
        if (change.before == null || change.text == null) {
            throw new MalformedRecordException("a membership change has no server lines");
        }
        return change;
    }
}
