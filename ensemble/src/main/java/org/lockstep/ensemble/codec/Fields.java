package org.lockstep.ensemble.codec;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.Report;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.Row;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;

/**
 * The records of the core as fields, without version: what messages and persisted records are made of. Writing throws {@link
 * IllegalArgumentException} for more members than a row has bits, and for a report of a writer without what it wrote.
 */
final class Fields {
    /** Members of a view are bits of a long in the rows. */
    static final int MEMBERS_MAX = Roster.VOTERS_MAX;
    /** Indexes share a long with the rank's byte. */
    static final long INDEX_MAX = Long.MAX_VALUE >> 8;
    private static final int ORDER_RANK_BITS = 8;
    private static final int WEDGED = 1;
    private static final int CUT_OFF = 2;
    /** With the number of ranks in a row: what is secured is flushed, too, as in most rows. */
    private static final int ALL_FLUSHED = 0x80;
    /** With the origin of a view: its voters are those of a roster that was ordered, which comes last. */
    private static final int LATER_ROSTER = 0x80;
    /** With the origin of a view: it has settings, which follow the roster. */
    private static final int HAS_SETTINGS = 0x40;
    private static final int HOST_BYTES_MAX = 1024;
    /** What Java makes of bytes that are no text. */
    private static final char NO_LETTER = '\uFFFD';
    private static final int PORT_MAX = 0xffff;

    private Fields() {}

    static void writeMember(WireWriter out, MemberId member) {
        out.putUnsigned(member.serverId());
        out.putUuid(member.diskId());
        out.putLong(member.incarnation());
    }

    static MemberId readMember(WireReader in, String what) throws MalformedMessageException {
        int serverId = readServerId(in, what);
        return new MemberId(serverId, in.readUuid(what), in.readLong(what));
    }

    static int readServerId(WireReader in, String what) throws MalformedMessageException {
        return (int) in.readUnsigned(Integer.MAX_VALUE, what + "'s server id");
    }

    static long readViewId(WireReader in) throws MalformedMessageException {
        return in.readUnsigned(ViewRecord.VIEW_ID_MAX, "view id");
    }

    static int readRank(WireReader in) throws MalformedMessageException {
        int rank = in.readByte("slot's rank");
        if (rank >= MEMBERS_MAX) {
            throw new MalformedMessageException("slot's rank must be below " + MEMBERS_MAX + ", but is " + rank);
        }
        return rank;
    }

    static void writeBallot(WireWriter out, Ballot ballot) {
        out.putUnsigned(ballot.round());
        out.putUnsigned(ballot.serverId());
        out.putLong(ballot.incarnation());
    }

    static Ballot readBallot(WireReader in) throws MalformedMessageException {
        long round = in.readUnsigned(Long.MAX_VALUE, "ballot's round");
        return new Ballot(round, readServerId(in, "ballot"), in.readLong("ballot's incarnation"));
    }

    static void writeTrim(WireWriter out, Trim trim) {
        writeCount(out, trim.ranks(), "ranks in a trim");
        for (int k = 0; k < trim.ranks(); k++) {
            out.putIndex(trim.lastIndex(k));
        }
    }

    static Trim readTrim(WireReader in) throws MalformedMessageException {
        long[] last = new long[readCount(in, "ranks in a trim")];
        for (int k = 0; k < last.length; k++) {
            last[k] = in.readIndex(INDEX_MAX, "trim");
        }
        return Trim.of(last);
    }

    private static void writeCount(WireWriter out, int count, String what) {
        writeCount(out, count, what, 0);
    }

    /** {@code flag}: a bit that no count has. */
    private static void writeCount(WireWriter out, int count, String what, int flag) {
        if (count > MEMBERS_MAX) {
            throw new IllegalArgumentException(count + " " + what + ", but the limit is " + MEMBERS_MAX);
        }
        out.putByte(count | flag);
    }

    private static int readCount(WireReader in, String what) throws MalformedMessageException {
        return requireCount(in.readByte(what), what);
    }

    private static int requireCount(int count, String what) throws MalformedMessageException {
        if (count > MEMBERS_MAX) {
            throw new MalformedMessageException(count + " " + what + ", but the limit is " + MEMBERS_MAX);
        }
        return count;
    }

    static void writeView(WireWriter out, ViewRecord view) {
        out.putUnsigned(view.viewId());
        out.putUuid(view.ensembleId());
        writeCount(out, view.members().size(), "members");
        for (MemberId member : view.members()) {
            writeMember(out, member);
        }
        writeCount(out, view.voters().size(), "voters");
        for (Voter voter : view.voters()) {
            out.putUnsigned(voter.serverId());
            out.putUuid(voter.diskId());
        }
        out.putByte(code(view.origin()) | (view.roster() == null ? 0 : LATER_ROSTER) | (view.settings() == null ? 0 : HAS_SETTINGS));
        out.putFlag(view.source() != null);
        if (view.source() != null) {
            writeMember(out, view.source());
        }
        writeTrim(out, view.trim());
        if (view.roster() != null) {
            writeRoster(out, view.roster());
        }
        if (view.settings() != null) {
            SettingsCodec.write(out, view.settings());
        }
        if (ViewRecord.hasHistories(view)) {
            LineageCodec.write(out, view.lineage());
        }
    }

    /** Its voters are the view's. */
    private static void writeRoster(WireWriter out, Roster roster) {
        out.putUnsigned(roster.version());
        out.putByte(roster.observerIds().size());
        roster.observerIds().forEach(out::putUnsigned);
        out.putByte(roster.addresses().size());
        for (PeerAddress address : roster.addresses()) {
            out.putUnsigned(address.serverId());
            out.putText(address.host());
            out.putUnsigned(address.port());
        }
    }

    private static Roster readRoster(WireReader in, List<Voter> voters) throws MalformedMessageException {
        long version = in.readUnsigned(Long.MAX_VALUE, "roster's version");
        List<Integer> observerIds = new ArrayList<>();
        for (int left = in.readByte("observers"); left > 0; left--) {
            observerIds.add(readServerId(in, "observer"));
        }
        List<PeerAddress> addresses = new ArrayList<>();
        for (int left = in.readByte("addresses"); left > 0; left--) {
            addresses.add(new PeerAddress(readServerId(in, "address"), readHost(in), (int) in.readUnsigned(PORT_MAX, "port")));
        }
        return new Roster(version, voters.stream().map(Voter::serverId).toList(), observerIds, addresses);
    }

    private static String readHost(WireReader in) throws MalformedMessageException {
        String host = in.readText(HOST_BYTES_MAX, "host");
        if (host.indexOf(NO_LETTER) >= 0) {
            throw new MalformedMessageException("a host name is not valid text");
        }
        return host;
    }

    static ViewRecord readView(WireReader in) throws MalformedMessageException {
        long viewId = readViewId(in);
        var ensembleId = in.readUuid("ensemble id");
        List<MemberId> members = new ArrayList<>();
        for (int left = readCount(in, "members"); left > 0; left--) {
            members.add(readMember(in, "member"));
        }
        List<Voter> voters = new ArrayList<>();
        for (int left = readCount(in, "voters"); left > 0; left--) {
            voters.add(new Voter(readServerId(in, "voter"), in.readUuid("voter's disk")));
        }
        requireDistinct(members.stream().map(MemberId::serverId).toList(), "members");
        requireDistinct(voters.stream().map(Voter::serverId).toList(), "voters");
        int originCode = in.readByte("view's origin");
        ViewRecord.Origin origin = origin(originCode & ~(LATER_ROSTER | HAS_SETTINGS));
        MemberId source = in.readFlag("view has a source") ? readMember(in, "view's source") : null;
        if (viewId == 0 || members.isEmpty()) {
            throw new MalformedMessageException("view " + viewId + " has an invalid number of members: " + members.size());
        }
        Trim trim = readTrim(in);
        Roster roster = (originCode & LATER_ROSTER) == 0 ? null : readRoster(in, voters);
        SharedSettings settings = (originCode & HAS_SETTINGS) == 0 ? null : SettingsCodec.readOfView(in);
        boolean hasLineage = settings != null && settings.featureLevel() >= SharedSettings.LEVEL_HISTORIES;
        return new ViewRecord(viewId, ensembleId, members, voters, origin, source, trim, roster, settings,
                hasLineage ? LineageCodec.read(in) : Lineage.NONE);
    }

    private static void requireDistinct(List<Integer> serverIds, String what) throws MalformedMessageException {
        Set<Integer> distinct = new HashSet<>(serverIds);
        if (distinct.size() < serverIds.size()) {
            throw new MalformedMessageException("two " + what + " of a view on one server: " + serverIds);
        }
    }

    /** Written out, so that the order of the constants in the source means nothing. */
    private static int code(ViewRecord.Origin origin) {
        return switch (origin) {
            case BOOTSTRAP -> 1;
            case SURVIVORS -> 2;
            case RESTART -> 3;
            case RESTART_CUT -> 4;
        };
    }

    private static ViewRecord.Origin origin(int code) throws MalformedMessageException {
        return switch (code) {
            case 1 -> ViewRecord.Origin.BOOTSTRAP;
            case 2 -> ViewRecord.Origin.SURVIVORS;
            case 3 -> ViewRecord.Origin.RESTART;
            case 4 -> ViewRecord.Origin.RESTART_CUT;
            default -> throw new MalformedMessageException("unknown view origin: " + code);
        };
    }

    /** A record that may be absent. */
    static void writeViewOrNone(WireWriter out, ViewRecord view) {
        out.putFlag(view != null);
        if (view != null) {
            writeView(out, view);
        }
    }

    static ViewRecord readViewOrNone(WireReader in, String what) throws MalformedMessageException {
        return in.readFlag(what) ? readView(in) : null;
    }

    static void writeReport(WireWriter out, Report report) {
        if ((report.writer() == null) != (report.last() == null)) {
            throw new IllegalArgumentException("a report must have both a writer and the writer's data, or neither: " + report);
        }
        out.putUnsigned(report.viewId());
        out.putFlag(report.writer() != null);
        if (report.writer() != null) {
            writeMember(out, report.writer());
            writeTrim(out, report.last());
        }
        out.putByte(code(report.kept()));
        out.putIndex(report.flushedMark());
    }

    static Report readReport(WireReader in) throws MalformedMessageException {
        long viewId = readViewId(in);
        MemberId writer = null;
        Trim last = null;
        if (in.readFlag("report holds a base")) {
            writer = readMember(in, "report's writer");
            last = readTrim(in);
        }
        Kept kept = kept(in.readByte("report's disk retention code"));
        return new Report(viewId, writer, last, kept, in.readIndex(Long.MAX_VALUE, "report's flushed mark"));
    }

    private static int code(Kept kept) {
        return switch (kept) {
            case STABLE -> 0;
            case ALL -> 1;
            case FLUSHED -> 2;
        };
    }

    private static Kept kept(int code) throws MalformedMessageException {
        return switch (code) {
            case 0 -> Kept.STABLE;
            case 1 -> Kept.ALL;
            case 2 -> Kept.FLUSHED;
            default -> throw new MalformedMessageException("unknown disk retention code: " + code);
        };
    }

    static void writeAcceptor(WireWriter out, AcceptorRecord acceptor) {
        out.putUnsigned(acceptor.viewId());
        writeViewOrNone(out, acceptor.previous());
        writeBallot(out, acceptor.promised());
        writeBallot(out, acceptor.acceptedBallot());
        writeViewOrNone(out, acceptor.accepted());
        out.putFlag(acceptor.report() != null);
        if (acceptor.report() != null) {
            writeReport(out, acceptor.report());
        }
    }

    static AcceptorRecord readAcceptor(WireReader in) throws MalformedMessageException {
        long viewId = readViewId(in);
        ViewRecord previous = readViewOrNone(in, "acceptor has the previous view");
        Ballot promised = readBallot(in);
        Ballot acceptedBallot = readBallot(in);
        ViewRecord accepted = readViewOrNone(in, "acceptor has accepted");
        Report report = in.readFlag("acceptor has reported") ? readReport(in) : null;
        return new AcceptorRecord(viewId, previous, promised, acceptedBallot, accepted, report);
    }

    /**
     * A row goes out with every step, so its indexes are written as differences from the claim, to which all others are near:
     * two dozen bytes for three members.
     */
    static void writeRow(WireWriter out, Row row) {
        out.putUnsigned(row.viewId());
        out.putUnsigned(row.heartbeat());
        out.putIndex(row.claim());
        out.putDelta(row.claim() - row.lastDataIndex());
        boolean allFlushed = Arrays.equals(row.secured(), row.flushed());
        writeCount(out, row.secured().length, "ranks in a row", allFlushed ? ALL_FLUSHED : 0);
        for (int k = 0; k < row.secured().length; k++) {
            out.putDelta(row.claim() - row.secured()[k]);
            if (!allFlushed) {
                out.putDelta(row.secured()[k] - row.flushed()[k]);
            }
        }
        out.putDelta((row.claim() << ORDER_RANK_BITS) - row.applied());
        out.putDelta(row.applied() - row.flushedMark());
        out.putUnsigned(row.suspects());
        out.putUnsigned(row.hears());
        out.putByte((row.wedged() ? WEDGED : 0) | (row.cutOff() ? CUT_OFF : 0));
    }

    static Row readRow(WireReader in) throws MalformedMessageException {
        long viewId = readViewId(in);
        long heartbeat = in.readUnsigned(Long.MAX_VALUE, "heartbeat");
        long claim = in.readIndex(INDEX_MAX, "claim");
        long lastDataIndex = in.readIndexBelow(claim, INDEX_MAX, "last data index");
        int ranks = in.readByte("ranks in a row");
        boolean allFlushed = (ranks & ALL_FLUSHED) != 0;
        long[] secured = new long[requireCount(ranks & ~ALL_FLUSHED, "ranks in a row")];
        long[] flushed = allFlushed ? secured : new long[secured.length];
        for (int k = 0; k < secured.length; k++) {
            secured[k] = in.readIndexBelow(claim, INDEX_MAX, "secured");
            if (!allFlushed) {
                flushed[k] = in.readIndexBelow(secured[k], INDEX_MAX, "flushed");
            }
        }
        if (!allFlushed && Arrays.equals(secured, flushed)) {
            throw new MalformedMessageException("a row encodes its flushed indexes redundantly");
        }
        long applied = in.readIndexBelow(claim << ORDER_RANK_BITS, Long.MAX_VALUE, "applied");
        long flushedMark = in.readIndexBelow(applied, Long.MAX_VALUE, "flushed mark");
        long suspects = in.readMask("suspects");
        long hears = in.readMask("hears");
        int flags = in.readByte("row's flags");
        if ((flags & ~(WEDGED | CUT_OFF)) != 0) {
            throw new MalformedMessageException("unknown flags in a row: " + flags);
        }
        return new Row(viewId, heartbeat, claim, lastDataIndex, secured, flushed, applied, flushedMark, suspects, hears,
                (flags & WEDGED) != 0, (flags & CUT_OFF) != 0);
    }
}
