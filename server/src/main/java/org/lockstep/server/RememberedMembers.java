package org.lockstep.server;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.log.files.DurableFiles;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.MembersFile;
import org.lockstep.server.config.MembersFile.Members;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link MembersFile} equal to the last decided view. Writes in the background: the file may be on any file
 * system.
 */
@NullMarked
final class RememberedMembers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RememberedMembers.class);

    private final EnsembleConfig configured;
    private final @Nullable MembersFile file;
    private @Nullable Members members;
    /** The file exists, but does not say what {@link #members} does. */
    private boolean stale;

    private CompletableFuture<Void> writes = CompletableFuture.completedFuture(null);
    private boolean warned;

    RememberedMembers(EnsembleConfig configured) {
        this.configured = configured;
        this.file = configured.membersFile();
        if (file != null && Files.exists(file.path())) {
            members = read(file);
            stale = members == null;
        }
    }

    private static @Nullable Members read(MembersFile file) {
        try {
            return file.read();
        } catch (IOException e) {
            LOG.warn("Ignoring {}: {}", file.path(), e.getMessage());
            return null;
        }
    }

    /** Null if this server remembers no ensemble with other voters. */
    synchronized @Nullable Members get() {
        return members;
    }

    /** Remembers the voters of a decided view. A server that is the only voter has nothing to remember. */
    synchronized void update(ViewRecord view) {
        List<Integer> voterIds = view.voters().stream().map(Voter::serverId).toList();
        Members next = voterIds.equals(List.of(configured.myId()))
                ? null
                : new Members(view.ensembleId(), voterIds, addressesOf(voterIds, view));
        MembersFile target = file;
        if (target != null && (stale || !Objects.equals(next, members))) {
            members = next;
            stale = false;
            writes = writes.thenRunAsync(
                    () -> store(target, next), task -> new Thread(task, "lockstep-members").start());
        }
    }

    private List<PeerAddress> addressesOf(List<Integer> voterIds, ViewRecord view) {
        List<PeerAddress> known = new ArrayList<>(
                view.roster() == null ? List.of() : view.roster().addresses());
        known.addAll(configured.roster(0).addresses());
        return voterIds.stream()
                .flatMap(id -> known.stream()
                        .filter(address -> address.serverId() == id)
                        .limit(1))
                .toList();
    }

    private void store(MembersFile target, @Nullable Members next) {
        try {
            if (next == null) {
                Files.deleteIfExists(target.path());
            } else {
                DurableFiles.write(target.path(), target.text(next));
            }
        } catch (IOException e) {
            if (!warned) {
                warned = true;
                LOG.warn(
                        "Cannot keep the member list in {} ({}). Keep the server.N lines"
                                + " up to date: they are all that this"
                                + " server has to find its ensemble if it loses its disk",
                        target.path(),
                        e.toString());
            }
        }
    }

    /** Waits for the writes that have been started. */
    @Override
    public synchronized void close() {
        writes.join();
    }
}
