package org.lockstep.migration;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.lockstep.state.migration.MigrationRequest;
import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.state.tables.MigrationStatus.Phase;
import org.lockstep.wire.ErrorCode;
import org.lockstep.zkfiles.LogTail;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;

/**
 * Has the new ensemble take over: first the proofs, while nothing is touched; then the old servers end, by whoever runs them;
 * then what only their logs have; then one request that the new ensemble orders.
 */
public final class CutOver {
    private static final int SYNC_MILLIS = 30_000;
    private static final int LOOK_MILLIS = 5;
    private static final int COUNT_ATTEMPTS = 50;
    private static final String DAMAGED = " The old leader's tree may be damaged: make another server the leader, run"
            + " zkMigrate.sh cancel, and start the migration again";
    private static final int TELL_MILLIS = 10_000;
    /** How long a leader that can commit nothing any more may have something to send. */
    private static final int DRAIN_MILLIS = 10_000;
    /** How long a server may take to log a committed transaction, or to close its log after its ports. */
    private static final int LOG_MILLIS = 10_000;
    private static final String LOGS_REMEDY = "Pass --logs with the voters' dataLogDirs, or add --without-logs to accept that loss";

    private final MigrationLink link;
    private final LiveCopy copy;
    private OldEnsemble old;
    private final Plan plan;
    private final Consumer<String> out;
    private OldLogs logs;
    /** Nobody knows what the old servers did between the copy's last word and their end. */
    private boolean endedBefore;

    /**
     * What the operator has said.
     *
     * @param logs where the old servers have their logs, as far as this machine can read them; may be empty
     * @param stopCommand ends the old servers; null: somebody else does
     * @param gone the numbers of old servers that have ended where nobody can be asked: their machine is off
     * @param risks those that are taken; any other one ends the cut-over
     */
    public record Plan(List<Path> logs, String stopCommand, Set<Long> gone, Set<Risk> risks) {}

    /** What an operator may put up with. Each is said on its own: who must take one has not agreed to another. */
    public enum Risk {
        /** The trees could not be compared. */
        UNPROVEN,
        /** ACLs name schemes that mean nobody here. */
        FOREIGN_ACLS,
        /** The new servers would refuse some watches, ephemerals or connections. */
        OVER_LIMITS,
        /** Nobody knows what the old servers did in the end. */
        WITHOUT_LOGS
    }

    /**
     * Prepares it.
     *
     * @param link not the one that {@code copy} uses
     * @param copy runs on a thread of its own
     */
    CutOver(MigrationLink link, LiveCopy copy, OldEnsemble old, Plan plan, Consumer<String> out) {
        this.link = link;
        this.copy = copy;
        this.old = old;
        this.plan = plan;
        this.out = out;
    }

    /**
     * Takes over.
     *
     * @throws ZooKeeperDataException when a proof fails: nothing has changed then
     */
    MigrationStatus run() throws InterruptedException, IOException {
        askOldEnsemble();
        logs = new OldLogs(plan.logs(), old);
        if (endedBefore) {
            out.accept("The old servers have already stopped; relying on the last comparison of the trees, if there was one");
            requireEqual(link.status());
        } else {
            prove();
            endOldServers();
        }
        long goneNanos = System.nanoTime();
        awaitDrained();
        copy.stop();
        MigrationStatus status = takeOver();
        out.accept(String.format("Cutover completed at zxid %s: %d znodes, %d sessions, %d ms after the old servers stopped",
                ZooKeeperData.hex(status.zxid()), status.nodeCount(), status.sessionCount(),
                (System.nanoTime() - goneNanos) / 1_000_000));
        return status;
    }

    /** Who gives a client a session has a majority, and knows who belongs to it now. */
    private void askOldEnsemble() throws IOException {
        try {
            // the session comes and goes: transactions, whose digests can be compared
            old = OldEnsemble.ask(link.dialer(), old.clients());
        } catch (IOException | ZooKeeperDataException e) {
            endedBefore = old.hasLostQuorum(plan.gone());
            if (!endedBefore) {
                throw e;
            }
        }
    }

    /** Another process that follows may still have had something to send: then once more. */
    private MigrationStatus takeOver() throws InterruptedException {
        while (true) {
            MigrationStatus status = link.status();
            if (status.phase() == Phase.TAKEN_OVER) {
                return status;
            }
            status = applyTail(status);
            try {
                requireEqual(status);
            } catch (ZooKeeperDataException e) {
                throw new ZooKeeperDataException("cutover failed, restart the old servers: " + e.getMessage(), e);
            }
            try {
                return link.call(new MigrationRequest().takeOver(status.zxid()));
            } catch (MigrationRefusedException e) {
                if (e.error() != ErrorCode.BAD_VERSION) {
                    throw e;
                }
            }
        }
    }

    private void prove() throws InterruptedException, IOException {
        MigrationStatus status = copy.sync(SYNC_MILLIS);
        if (status == null) {
            throw new ZooKeeperDataException("the old leader did not respond to a sync; nothing was changed. Check that the old"
                    + " ensemble is serving");
        }
        requireEqual(status);
        requireSameCount();
        requireLogs(status.zxid());
        out.accept("Verified: the new ensemble has everything up to zxid " + ZooKeeperData.hex(status.zxid()) + "; "
                + MigrationText.digests(status));
    }

    private void requireLogs(long zxid) {
        String doubt = logs.skipTo(zxid);
        if (plan.risks().contains(Risk.WITHOUT_LOGS)) {
            return;
        }
        long untilNanos = System.nanoTime() + LOG_MILLIS * 1_000_000L;
        while (doubt != null && plan.logs().size() >= old.votersInEveryQuorum() && System.nanoTime() < untilNanos) {
            MigrationLink.pause();
            doubt = logs.skipTo(zxid);
        }
        if (doubt != null) {
            throw new ZooKeeperDataException(doubt + ", so the last acknowledged writes could be lost; nothing was changed. " + LOGS_REMEDY);
        }
    }

    /**
     * The old leader may answer for nodes that stand in no listing and no snapshot, of which its digest knows nothing where it is
     * that old. Only a moment in which nobody writes can tell.
     */
    private void requireSameCount() throws InterruptedException {
        for (int i = 0; i < COUNT_ATTEMPTS; i++) {
            ServerReport before = ServerReport.ofLeader(link.dialer(), old.clients());
            MigrationStatus here = link.status();
            ServerReport after = before == null ? null : ServerReport.ofLeader(link.dialer(), old.clients());
            if (after != null && before.equals(after) && before.zxid() == here.zxid()) {
                if (before.nodeCount() != here.nodeCount()) {
                    throw new ZooKeeperDataException("the old leader counts " + before.nodeCount() + " znodes, but "
                            + here.nodeCount() + " were copied; nothing was changed." + DAMAGED);
                }
                out.accept("Both ensembles have " + here.nodeCount() + " znodes");
                return;
            }
            Thread.sleep(LOOK_MILLIS);
        }
        out.accept("Could not compare znode counts: the old ensemble was never idle, or srvr is not in its"
                + " 4lw.commands.whitelist");
    }

    private void requireEqual(MigrationStatus status) {
        if (status.phase() != Phase.FOLLOWING) {
            throw new ZooKeeperDataException("the new ensemble is not following ZooKeeper: " + MigrationText.of(status));
        }
        if (status.differsZxid() != 0) {
            throw new ZooKeeperDataException(MigrationText.digests(status) + "; nothing was changed." + DAMAGED);
        }
        if (!status.foreignSchemes().isEmpty() && !plan.risks().contains(Risk.FOREIGN_ACLS)) {
            throw new ZooKeeperDataException(MigrationText.foreignSchemes(status) + "; nothing was changed. Only the super user"
                    + " would have the permissions that they grant. To accept that, add --foreign-acls");
        }
        if (status.comparedZxid() == 0 && !plan.risks().contains(Risk.UNPROVEN)) {
            throw new ZooKeeperDataException(MigrationText.digests(status)
                    + "; nothing was changed. Compare the znodes that matter to you, then add --unproven");
        }
    }

    private void endOldServers() throws InterruptedException, IOException {
        if (plan.stopCommand() == null) {
            out.accept("NOW STOP the old servers, all at once, and prevent them from restarting: " + old.lines());
        } else {
            out.accept("Stopping the old servers: " + plan.stopCommand());
            Process process = new ProcessBuilder("sh", "-c", plan.stopCommand()).inheritIO().start();
            int code = process.waitFor();
            if (code != 0) {
                throw new ZooKeeperDataException("the --stop command failed with exit code " + code
                        + "; the new ensemble is still following. Stop or restart the old servers, then run cutover again");
            }
        }
        long toldNanos = System.nanoTime();
        while (!old.hasLostQuorum(plan.gone())) {
            if (System.nanoTime() - toldNanos > TELL_MILLIS * 1_000_000L) {
                toldNanos = System.nanoTime();
                out.accept("Waiting for " + old.votersInEveryQuorum() + " of the old voters to stop: " + old.goneVoters(plan.gone())
                        + " stopped so far");
            }
            Thread.sleep(LOOK_MILLIS);
        }
    }

    /** Without a majority nothing can be committed; what was, may still be on its way. */
    private void awaitDrained() throws InterruptedException {
        long untilNanos = System.nanoTime() + DRAIN_MILLIS * 1_000_000L;
        while (!copy.isLeaderless() && System.nanoTime() < untilNanos) {
            Thread.sleep(LOOK_MILLIS);
        }
    }

    /** What a majority has written down may have been answered to a client, though the leader had not sent it here yet. */
    private MigrationStatus applyTail(MigrationStatus status) throws InterruptedException {
        OldLogs.Tails tails = logs.after(status.zxid());
        boolean acceptsLoss = plan.risks().contains(Risk.WITHOUT_LOGS);
        long untilNanos = System.nanoTime() + LOG_MILLIS * 1_000_000L;
        while (tails.doubt() != null && !tails.unread().isEmpty() && !acceptsLoss && System.nanoTime() < untilNanos) {
            MigrationLink.pause();
            tails = logs.after(status.zxid());
        }
        tails.unread().forEach(why -> out.accept("WARNING: " + why));
        if (tails.doubt() != null && !acceptsLoss) {
            throw new ZooKeeperDataException(tails.doubt() + ", so acknowledged writes may be missing. Neither ensemble takes writes now:"
                    + " restart the old servers, or run cutover again. " + LOGS_REMEDY);
        }
        if (tails.doubt() != null) {
            out.accept("WARNING: " + tails.doubt() + "; acknowledged writes may be missing, which --without-logs accepts");
        }
        LogTail best = tails.best();
        if (best == null) {
            return status;
        }
        out.accept("Recovered " + best.transactions().size() + " transactions from the logs of the old servers");
        for (List<byte[]> batch : best.batches()) {
            link.send(new MigrationRequest().apply(Math.max(status.epoch(), best.epoch()), batch));
        }
        return best.transactions().isEmpty() ? status : link.flush();
    }
}
