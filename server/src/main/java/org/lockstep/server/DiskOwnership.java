package org.lockstep.server;

import java.io.IOException;
import java.util.OptionalInt;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.log.DataDirectory;
import org.lockstep.log.DirectoryOwner;
import org.lockstep.log.files.DataDirectoryException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps two servers from running on copies of one data directory, which would give them the same disk id and the same
 * votes.
 *
 * <p>A directory that has been in a view is refused and left as it is: it may be the original, under a wrong {@code
 * myid}. One that has not holds nothing that the ensemble depends on, and is replaced.
 */
@NullMarked
final class DiskOwnership {
    private static final Logger LOG = LoggerFactory.getLogger(DiskOwnership.class);

    private final ServerConfig config;
    private final EnsembleConfig configured;
    private final DataDirectory directory;
    private final DirectoryOwner owner;

    DiskOwnership(ServerConfig config, EnsembleConfig configured, DataDirectory directory) {
        this.config = config;
        this.configured = configured;
        this.directory = directory;
        this.owner = new DirectoryOwner(config.dataDir());
    }

    /** The other server whose directory this is, if it may be replaced by an empty one. */
    OptionalInt replaceableOwner(Recovered found) {
        return found.decided() == null && !configured.isAlone() ? otherOwner(found) : OptionalInt.empty();
    }

    /** Refuses the directory of another server, and records this server as the owner of any other. */
    void claim(Recovered found) throws StartException {
        ViewRecord view = found.decided();
        OptionalInt other = view == null ? OptionalInt.empty() : otherOwner(found);
        if (other.isPresent() && configured.standalone()) {
            throw new StartException(
                    ExitCode.UNABLE_TO_ACCESS_DATADIR,
                    directory.path() + " belongs to server " + other.getAsInt() + " of an ensemble, but the"
                            + " configuration is that of a standalone server; nothing was changed. Restore the"
                            + " server.N lines. To serve this data without the other servers, stop them for good"
                            + " and run zkServer.sh recover (docs/recovery.md)",
                    null);
        }
        if (other.isPresent()) {
            throw new StartException(
                    ExitCode.UNABLE_TO_ACCESS_DATADIR,
                    directory.path() + " holds the identity and votes of server " + other.getAsInt()
                            + ", but this is server " + configured.myId()
                            + "; nothing was changed. If it is a copy, delete "
                            + directoriesToDelete()
                            + " and start again: the server then gets the data from the ensemble."
                            + " If it is the original, correct myid or the server.N lines",
                    null);
        }
        try {
            if (configured.standalone() && !owner.hasJoined()) {
                owner.clearServerId();
            } else if (view == null || !isStandalones(view) || view.listsDisk(configured.myId(), diskId())) {
                owner.setServerId(configured.myId());
            }
        } catch (IOException e) { // a server on a full disk must still start, so that znodes can be deleted
            LOG.warn("Cannot record this server's id in {}: {}", directory.path(), e.toString());
        }
    }

    private String directoriesToDelete() {
        return directory.path().equals(directory.logPath()) ? "it" : "it and " + directory.logPath();
    }

    /** Asks the log as well as the file, which earlier releases did not write. */
    private OptionalInt otherOwner(Recovered found) {
        ViewRecord view = found.decided();
        OptionalInt owning = recordedId();
        if (view != null && (view.listsDisk(configured.myId(), diskId()) || isStandalones(view))) {
            return OptionalInt.empty();
        }
        if (owning.isEmpty() && view != null) {
            owning = view.voters().stream()
                    .filter(voter -> diskId().equals(voter.diskId()))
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
                && recordedId().isEmpty();
    }

    private UUID diskId() {
        return UUID.fromString(directory.diskId());
    }

    private OptionalInt recordedId() {
        try {
            return owner.serverId();
        } catch (IOException e) {
            throw DataDirectoryException.unusable(
                    "dataDir", config.dataDir(), "cannot read the server id in " + directory.path(), e);
        }
    }
}
