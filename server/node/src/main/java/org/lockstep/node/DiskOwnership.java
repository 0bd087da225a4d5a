package org.lockstep.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.node.host.OwnerRecord;
import org.lockstep.node.host.Storage;
import org.lockstep.server.config.EnsembleConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps two servers from running on copies of one data directory, which would give them the same disk id and the same
 * votes.
 *
 * <p>A directory that has voted or been in a view is refused and left as it is: it may be the original, under a wrong
 * {@code myid}. Any other holds nothing that the ensemble depends on, and is replaced.
 */
@NullMarked
public final class DiskOwnership {
    private static final Logger LOG = LoggerFactory.getLogger(DiskOwnership.class);

    private final EnsembleConfig configured;
    private final Storage storage;
    private final OwnerRecord owner;

    DiskOwnership(EnsembleConfig configured, Storage storage, OwnerRecord owner) {
        this.configured = configured;
        this.storage = storage;
        this.owner = owner;
    }

    /** The other server whose directory this is, if it may be replaced by an empty one. */
    OptionalInt replaceableOwner(Recovered found) {
        return viewWithVote(found) == null && !configured.isAlone() ? otherOwner(found) : OptionalInt.empty();
    }

    /** Refuses the directory of another server, and records this server as the owner of any other. */
    void claim(Recovered found) {
        ViewRecord view = viewWithVote(found);
        OptionalInt other = view == null ? OptionalInt.empty() : otherOwner(found);
        if (other.isPresent()) {
            throw refusal(configured, other.getAsInt(), storage.path(), storage.logPath());
        }
        try {
            if (configured.standalone() && !owner.hasJoined()) {
                owner.clearServerId();
            } else if (view == null || !isStandalones(view) || view.listsDisk(configured.myId(), storage.diskId())) {
                owner.setServerId(configured.myId());
            }
        } catch (IOException e) { // a server on a full disk must still start, so that znodes can be deleted
            LOG.warn("Cannot record this server's id in {}: {}", storage.path(), e.toString());
        }
    }

    /** Why this server does not start on the directories of the server {@code owner}. */
    public static StartRefusedException refusal(EnsembleConfig configured, int owner, Path state, Path log) {
        if (configured.standalone()) {
            return StartRefusedException.foreign(state + " belongs to server " + owner + " of an ensemble, but the"
                    + " configuration is that of a standalone server; nothing was changed. Restore the"
                    + " server.N lines. To serve this data without the other servers, stop them for good"
                    + " and run zkServer.sh recover (docs/tasks/recovery.md)");
        }
        return StartRefusedException.foreign(state + " holds the identity and votes of server " + owner
                + ", but this is server " + configured.myId() + "; nothing was changed. " + advice(state, log));
    }

    /** What to do with another server's directories. A copy may be all that is left of the data. */
    public static String advice(Path state, Path log) {
        return "If it is the original, correct myid or the server.N lines; to give it another id, follow"
                + " docs/tasks/renumber-servers.md."
                + " If it is a copy, and the other servers in those lines are serving or each have their own data,"
                + " move " + (state.equals(log) ? state : state + " and " + log)
                + " away and start again: this server then gets the data from them."
                + " If they have the same data directory as this one, or none, keep it: stop them, run zkServer.sh recover on this"
                + " server only, and follow its instructions (docs/tasks/recovery.md)";
    }

    /** The newest decided view; null if this disk has only learned of it, as an observer or while catching up. */
    private @Nullable ViewRecord viewWithVote(Recovered found) {
        ViewRecord view = found.decided();
        boolean onlyLearned = view != null
                && found.installed() == null
                && found.acceptor().equals(AcceptorRecord.after(view))
                && view.voters().stream().noneMatch(voter -> storage.diskId().equals(voter.diskId()));
        return onlyLearned ? null : view;
    }

    /** Asks the log as well as the file, which earlier releases did not write. */
    private OptionalInt otherOwner(Recovered found) {
        ViewRecord view = viewWithVote(found);
        OptionalInt owning = owner.serverId();
        if (view != null && (view.listsDisk(configured.myId(), storage.diskId()) || isStandalones(view))) {
            return OptionalInt.empty();
        }
        if (owning.isEmpty() && view != null) {
            owning = view.voters().stream()
                    .filter(voter -> storage.diskId().equals(voter.diskId()))
                    .mapToInt(Voter::serverId)
                    .findFirst();
        }
        if (owning.isEmpty() && found.installedAs() != null) {
            owning = OptionalInt.of(found.installedAs().serverId());
        }
        return owning.stream().filter(id -> id != configured.myId()).findFirst();
    }

    /** A standalone server has no myid, so its directory may take any id when it first joins a server list. */
    private boolean isStandalones(ViewRecord view) {
        return view.voters().size() == 1
                && view.rosterVersion() == 0
                && owner.serverId().isEmpty();
    }
}
