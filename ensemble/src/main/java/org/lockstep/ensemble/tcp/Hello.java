package org.lockstep.ensemble.tcp;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.codec.ProtocolVersions;
import org.lockstep.ensemble.codec.WireReader;
import org.lockstep.ensemble.codec.WireWriter;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.SharedSettings;

/**
 * The first word on a connection, and the answer to it. Magic, version, length, and the form of a refusal are the same in all
 * versions of the protocol, so that servers of two versions can at least tell each other so. The fields end with the range
 * of versions that the speaker accepts and its own address; a connection uses the highest version in both ranges.
 *
 * <pre>magic (8) version (2) length of the rest (2) kind (1) fields CRC32C of all before (4)</pre>
 *
 * @param kind what the connection is for, or what the answer is
 * @param member the process that speaks; null in a refusal
 * @param peerId the server that the speaker believes to be at the other end
 * @param ensembleId the ensemble it belongs to, or null when it does not know yet
 * @param refusal why, in a refusal; else null
 * @param text what to log, in a refusal; else null
 * @param oldest the oldest protocol version that the speaker accepts
 * @param newest the newest one
 * @param address where the speaker listens for other servers; null in a refusal
 */
record Hello(Kind kind, MemberId member, int peerId, UUID ensembleId, Refusal refusal, String text, int oldest, int newest,
        PeerAddress address) {
    /** The version in the prefix. It names only the layout of a hello. */
    static final int VERSION = 3;
    static final int PREFIX_BYTES = 12;
    static final int REST_BYTES_MAX = 512;
    static final long MAGIC = ByteBuffer.wrap("LOCKSTEP".getBytes(StandardCharsets.US_ASCII)).getLong();
    private static final int TEXT_BYTES_MAX = 400;
    private static final int CRC_BYTES = 4;
    private static final int HOST_BYTES_MAX = 400;
    private static final int SHORT_MAX = 0xffff;

    /** What the connection is for, or what the answer is. {@code BULK} is dialed by a stream's sender, {@code CALLBACK} by its receiver. */
    enum Kind { ORDER, BULK, WELCOME, REFUSED, LIFELINE, CALLBACK }

    static Hello refused(Refusal refusal, String text) {
        return new Hello(Kind.REFUSED, null, 0, null, refusal, text, VERSION, VERSION, null);
    }

    /** The version of a connection with this speaker. */
    int version() {
        return Math.min(newest, ProtocolVersions.NEWEST);
    }

    byte[] encode() {
        WireWriter out = new WireWriter();
        if (kind == Kind.REFUSED) {
            out.putByte(code(kind));
            out.putByte(refusal.code());
            int lengthMax = text.chars().allMatch(c -> c < 0x80) ? TEXT_BYTES_MAX : TEXT_BYTES_MAX / 4;
            out.putText(text.length() > lengthMax ? text.substring(0, lengthMax) : text);
        } else {
            out.putByte(code(kind));
            out.putUnsigned(member.serverId());
            out.putUuid(member.diskId());
            out.putLong(member.incarnation());
            out.putUnsigned(peerId);
            out.putFlag(ensembleId != null);
            if (ensembleId != null) {
                out.putUuid(ensembleId);
            }
            out.putUnsigned(oldest);
            out.putUnsigned(newest);
            out.putText(address.host());
            out.putUnsigned(address.port());
        }
        ByteBuffer whole = ByteBuffer.allocate(PREFIX_BYTES + out.length() + CRC_BYTES);
        whole.putLong(MAGIC).putShort((short) Math.min(newest, VERSION)).putShort((short) (out.length() + CRC_BYTES));
        whole.put(out.array(), 0, out.length());
        CRC32C crc = new CRC32C();
        crc.update(whole.array(), 0, whole.position());
        return whole.putInt((int) crc.getValue()).array();
    }

    /** Decodes the whole of a hello of a known version, prefix included; of another version only a refusal. */
    static Hello decode(byte[] whole) throws MalformedMessageException {
        CRC32C crc = new CRC32C();
        int checked = whole.length - CRC_BYTES;
        if (checked <= PREFIX_BYTES) {
            throw new MalformedMessageException("an empty hello");
        }
        crc.update(whole, 0, checked);
        if ((int) crc.getValue() != ByteBuffer.wrap(whole).getInt(checked)) {
            throw new MalformedMessageException("the checksum of its hello is wrong");
        }
        WireReader in = new WireReader(ByteBuffer.wrap(whole, PREFIX_BYTES, checked - PREFIX_BYTES));
        Kind kind = kind(in.readByte("hello kind"));
        int version = versionOf(whole);
        if (kind == Kind.REFUSED) {
            return new Hello(kind, null, 0, null, Refusal.ofCode(in.readByte("refusal reason")),
                in.readText(TEXT_BYTES_MAX, "refusal text"), version, version, null);
        }
        if (!isKnown(version)) {
            throw new MalformedMessageException(mismatch(version, version));
        }
        MemberId member = new MemberId((int) in.readUnsigned(Integer.MAX_VALUE, "server id"), in.readUuid("disk id"),
                in.readLong("incarnation"));
        int peerId = (int) in.readUnsigned(Integer.MAX_VALUE, "peer's server id");
        UUID ensembleId = in.readFlag("knows its ensemble") ? in.readUuid("ensemble id") : null;
        Hello hello = new Hello(kind, member, peerId, ensembleId, null, null, (int) in.readUnsigned(SHORT_MAX, "oldest version"),
                (int) in.readUnsigned(SHORT_MAX, "newest version"),
                new PeerAddress(member.serverId(), in.readText(HOST_BYTES_MAX, "host"), (int) in.readUnsigned(SHORT_MAX, "port")));
        in.end("a hello");
        if (hello.newest < version || hello.oldest > hello.newest) {
            throw new MalformedMessageException("its hello has an invalid range of versions");
        }
        return hello;
    }

    /** Whether a hello that begins with this version can be decoded. */
    static boolean isKnown(int version) {
        return version == VERSION;
    }

    /** Describes a speaker whose range of versions has nothing in common with that of this build. */
    static String mismatch(int oldest, int newest) {
        return "it speaks version " + (oldest == newest ? oldest : oldest + " to " + newest) + " of the protocol, this server versions "
            + ProtocolVersions.OLDEST + " to " + ProtocolVersions.NEWEST + (newest < ProtocolVersions.OLDEST ? ". " + SharedSettings.UPGRADE_ADVICE : "");
    }

    static int versionOf(byte[] whole) {
        return ByteBuffer.wrap(whole).getShort(Long.BYTES) & 0xffff;
    }

    private static int code(Kind kind) {
        return switch (kind) {
            case ORDER -> 1;
            case BULK -> 2;
            case WELCOME -> 3;
            case REFUSED -> 4;
            case LIFELINE -> 5;
            case CALLBACK -> 6;
        };
    }

    private static Kind kind(int code) throws MalformedMessageException {
        return switch (code) {
            case 1 -> Kind.ORDER;
            case 2 -> Kind.BULK;
            case 3 -> Kind.WELCOME;
            case 4 -> Kind.REFUSED;
            case 5 -> Kind.LIFELINE;
            case 6 -> Kind.CALLBACK;
            default -> throw new MalformedMessageException("unknown hello kind: " + code);
        };
    }

    boolean isGreeting() {
        return kind == Kind.ORDER || kind == Kind.BULK || kind == Kind.LIFELINE || kind == Kind.CALLBACK;
    }
}
