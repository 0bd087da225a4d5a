package org.lockstep.node.membership;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Report;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a standalone server's data start under another server id. Such a server needs no {@code myid}, so the id that it
 * gets as part of an ensemble is often not the one in its views.
 *
 * <p>The only voter decides every view alone, so nobody holds a promise under its old id. It continues under a new
 * ensemble id: if the directory is a copy, the original and the copy then refuse each other instead of mixing
 * histories.
 */
@NullMarked
public final class StandaloneGrowth {
    /** The data has never had another server id. */
    public static final int NONE = -1;

    private static final Logger LOG = LoggerFactory.getLogger(StandaloneGrowth.class);
    private static final String RECORD = "former-server-id";

    private final int serverId;
    private final UUID diskId;

    public StandaloneGrowth(MemberId self) {
        serverId = self.serverId();
        diskId = self.diskId();
    }

    /**
     * The id that the data had before it got this server's, or {@link #NONE}. Stores it, so call it before the start.
     */
    public int formerId(MemberLog log) {
        ViewRecord decided = log.recovered().decided();
        if (decided != null && hasOtherId(decided) && log.record(RECORD) == null) {
            int before = decided.voters().get(0).serverId();
            LOG.info("The data of the standalone server {} now belongs to server {}", before, serverId);
            log.putRecord(
                    RECORD, ByteBuffer.allocate(Integer.BYTES).putInt(before).array());
        }
        byte[] stored = log.record(RECORD);
        int former = stored == null ? NONE : ByteBuffer.wrap(stored).getInt();
        return former == serverId ? NONE : former;
    }

    /** Whether the data has ever been started under a second id. */
    public static boolean wasRenamed(MemberLog log) {
        return log.record(RECORD) != null;
    }

    private boolean hasOtherId(ViewRecord view) {
        return view.roster() == null
                && view.voters().size() == 1
                && view.voters().get(0).diskId().equals(diskId)
                && view.voters().get(0).serverId() != serverId;
    }

    /** {@code found} as if this server had written it. The next view that it stores makes that permanent. */
    public Recovered renamed(Recovered found) {
        ViewRecord decided = found.decided();
        AcceptorRecord acceptor = found.acceptor();
        if (decided == null || decided.voters().size() != 1) {
            return found;
        }
        UUID ensembleId = hasOtherId(decided)
                ? UUID.nameUUIDFromBytes((decided.ensembleId() + "/" + serverId).getBytes(StandardCharsets.UTF_8))
                : decided.ensembleId();
        boolean affected = hasOtherId(decided) || found.installed() != null && hasOtherId(found.installed());
        if (!affected) {
            return found;
        }
        return new Recovered(
                renamed(found.installed(), ensembleId),
                renamed(found.installedAs()),
                found.last(),
                found.kept(),
                found.damaged(),
                found.flushedMark(),
                acceptor == null ? null : renamed(acceptor, ensembleId),
                found.staged(),
                found.applied());
    }

    private AcceptorRecord renamed(AcceptorRecord acceptor, UUID ensembleId) {
        Report report = acceptor.report();
        return new AcceptorRecord(
                acceptor.viewId(),
                renamed(acceptor.previous(), ensembleId),
                acceptor.promised(),
                acceptor.acceptedBallot(),
                renamed(acceptor.accepted(), ensembleId),
                report == null
                        ? null
                        : new Report(
                                report.viewId(),
                                renamed(report.writer()),
                                report.last(),
                                report.kept(),
                                report.flushedMark()));
    }

    private @Nullable ViewRecord renamed(@Nullable ViewRecord view, UUID ensembleId) {
        if (view == null || !hasOtherId(view)) {
            return view;
        }
        return new ViewRecord(
                view.viewId(),
                ensembleId,
                view.members().stream().map(this::renamed).toList(),
                List.of(new Voter(serverId, diskId)),
                view.origin(),
                renamed(view.source()),
                view.trim(),
                null,
                view.settings(),
                view.lineage());
    }

    private @Nullable MemberId renamed(@Nullable MemberId member) {
        return member == null || !member.diskId().equals(diskId)
                ? member
                : new MemberId(serverId, diskId, member.incarnation());
    }
}
