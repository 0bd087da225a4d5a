package org.lockstep.ensemble.codec;

import java.nio.ByteBuffer;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * Records as they are stored: format (1 byte), kind (1 byte), fields. The store adds its own checksum. Stateless; any thread.
 *
 * <p>Decoders read the buffer from its position to its limit and take nothing but one whole record of their kind; they throw
 * {@link MalformedMessageException}, also for a format that this release does not know. Encoders throw {@link
 * IllegalArgumentException} for a view of more than 64 members.
 */
public final class RecordCodec {
    /** Of records that every release can read. */
    public static final byte FORMAT = 1;
    /** Of records that hold a view with settings. */
    public static final byte FORMAT_WITH_SETTINGS = 2;

    private enum Kind { VIEW, ACCEPTOR, MEMBER, TRIM }

    private RecordCodec() {}

    public static byte[] encode(ViewRecord view) {
        WireWriter out = begin(Kind.VIEW, formatAt(view.featureLevel()));
        Fields.writeView(out, view);
        return out.toByteArray();
    }

    public static ViewRecord decodeView(ByteBuffer bytes) throws MalformedMessageException {
        WireReader in = begin(bytes, Kind.VIEW, "view record");
        ViewRecord view = Fields.readView(in);
        in.end("a view record");
        requireFormat(bytes, formatAt(view.featureLevel()));
        return view;
    }

    public static byte[] encode(AcceptorRecord acceptor) {
        WireWriter out = begin(Kind.ACCEPTOR, formatAt(acceptor.featureLevel()));
        Fields.writeAcceptor(out, acceptor);
        return out.toByteArray();
    }

    public static AcceptorRecord decodeAcceptor(ByteBuffer bytes) throws MalformedMessageException {
        WireReader in = begin(bytes, Kind.ACCEPTOR, "acceptor record");
        AcceptorRecord acceptor = Fields.readAcceptor(in);
        in.end("an acceptor record");
        requireFormat(bytes, formatAt(acceptor.featureLevel()));
        return acceptor;
    }

    public static byte[] encode(MemberId member) {
        WireWriter out = begin(Kind.MEMBER, FORMAT);
        Fields.writeMember(out, member);
        return out.toByteArray();
    }

    public static MemberId decodeMember(ByteBuffer bytes) throws MalformedMessageException {
        WireReader in = begin(bytes, Kind.MEMBER, "member record");
        MemberId member = Fields.readMember(in, "member");
        in.end("a member record");
        requireFormat(bytes, FORMAT);
        return member;
    }

    public static byte[] encode(Trim trim) {
        WireWriter out = begin(Kind.TRIM, FORMAT);
        Fields.writeTrim(out, trim);
        return out.toByteArray();
    }

    public static Trim decodeTrim(ByteBuffer bytes) throws MalformedMessageException {
        WireReader in = begin(bytes, Kind.TRIM, "trim record");
        Trim trim = Fields.readTrim(in);
        in.end("a trim record");
        requireFormat(bytes, FORMAT);
        return trim;
    }

    private static int code(Kind kind) {
        return switch (kind) {
            case VIEW -> 'V';
            case ACCEPTOR -> 'A';
            case MEMBER -> 'M';
            case TRIM -> 'T';
        };
    }

    private static byte formatAt(int featureLevel) {
        return featureLevel >= SharedSettings.LEVEL_REPLICATED ? FORMAT_WITH_SETTINGS : FORMAT;
    }

    private static void requireFormat(ByteBuffer bytes, byte format) throws MalformedMessageException {
        if (bytes.get(bytes.position()) != format) {
            throw new MalformedMessageException("a record's content does not match its format " + bytes.get(bytes.position()));
        }
    }

    private static WireWriter begin(Kind kind, byte format) {
        WireWriter out = new WireWriter();
        out.putByte(format);
        out.putByte(code(kind));
        return out;
    }

    private static WireReader begin(ByteBuffer bytes, Kind kind, String what) throws MalformedMessageException {
        WireReader in = new WireReader(bytes.slice());
        int format = in.readByte(what + "'s format");
        if (format != FORMAT && format != FORMAT_WITH_SETTINGS) {
            throw new MalformedMessageException(what + " has format " + format + ", but this release supports formats up to "
                + FORMAT_WITH_SETTINGS);
        }
        int found = in.readByte(what + "'s kind");
        if (found != code(kind)) {
            throw new MalformedMessageException("found a record of kind " + found + ", expected: " + what);
        }
        return in;
    }
}
