package org.lockstep.state.membership;

import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * The part of the membership that exists from feature level 2 on: what clients have been told, and what the servers'
 * files list.
 *
 * @param publishedVersion the version in {@code /zookeeper/config}; 0 before the first change
 * @param publishedText its server lines; empty if no change was ever ordered
 * @param publishedZxid when the znode got them, which is later than their version
 * @param reconfigVersion the last published version that a client asked for; 0 for none
 * @param unpublished the change that is to be published once it is in force
 * @param orderedMillis when that change was ordered
 * @param configuredLists the servers' own record of their configuration files; opaque here
 * @param restartGrant which server may restart; opaque here. Empty if none, and always below feature level 3
 */
@NullMarked
public record MembershipLedger(
        long publishedVersion,
        byte[] publishedText,
        long publishedZxid,
        long reconfigVersion,
        Unpublished unpublished,
        long orderedMillis,
        byte[] configuredLists,
        byte[] restartGrant) {
    private static final int FORMAT = 1;
    private static final int FORMAT_WITH_GRANT = 2;

    /** Stored by ordinal. */
    public enum Unpublished {
        NOTHING,
        RECONFIG,
        ADOPTION
    }

    /** The ledger of a membership whose changes were all published as they were ordered. */
    static MembershipLedger of(long version, byte[] text) {
        return new MembershipLedger(version, text, version, version, Unpublished.NOTHING, 0, new byte[0], new byte[0]);
    }

    /** @param shownText the server lines that clients see until the change is published */
    public MembershipLedger ordered(Unpublished change, byte[] shownText, long timeMillis) {
        return new MembershipLedger(
                publishedVersion,
                shownText,
                publishedZxid,
                reconfigVersion,
                change,
                timeMillis,
                configuredLists,
                restartGrant);
    }

    public MembershipLedger published(long version, byte[] text, long zxid) {
        long reconfig = unpublished == Unpublished.ADOPTION ? reconfigVersion : version;
        return new MembershipLedger(
                version, text, zxid, reconfig, Unpublished.NOTHING, 0, configuredLists, restartGrant);
    }

    public MembershipLedger withConfiguredLists(byte[] lists) {
        return new MembershipLedger(
                publishedVersion,
                publishedText,
                publishedZxid,
                reconfigVersion,
                unpublished,
                orderedMillis,
                lists,
                restartGrant);
    }

    public MembershipLedger withRestartGrant(byte[] grant) {
        return new MembershipLedger(
                publishedVersion,
                publishedText,
                publishedZxid,
                reconfigVersion,
                unpublished,
                orderedMillis,
                configuredLists,
                grant);
    }

    void writeTo(JuteWriter out) {
        out.writeInt(restartGrant.length == 0 ? FORMAT : FORMAT_WITH_GRANT)
                .writeLong(publishedVersion)
                .writeBuffer(publishedText)
                .writeLong(publishedZxid)
                .writeLong(reconfigVersion)
                .writeInt(unpublished.ordinal())
                .writeLong(orderedMillis)
                .writeBuffer(configuredLists);
        if (restartGrant.length > 0) {
            out.writeBuffer(restartGrant);
        }
    }

    static MembershipLedger read(JuteReader in) throws MalformedRecordException {
        int format = in.readInt();
        if (format != FORMAT && format != FORMAT_WITH_GRANT) {
            throw new MalformedRecordException("the membership has format " + format
                    + ", but this server supports formats up to " + FORMAT_WITH_GRANT);
        }
        return new MembershipLedger(
                in.readLong(),
                in.readBuffer(),
                in.readLong(),
                in.readLong(),
                MembershipChange.constant(Unpublished.values(), in.readInt()),
                in.readLong(),
                in.readBuffer(),
                format == FORMAT_WITH_GRANT ? in.readBuffer() : new byte[0]);
    }
}
