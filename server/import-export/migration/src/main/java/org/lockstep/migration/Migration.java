package org.lockstep.migration;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.migration.MigrationRequest;
import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.state.tables.MigrationStatus.Phase;
import org.lockstep.wire.Dialer;
import org.lockstep.zkfiles.ZooKeeperDataException;

/**
 * The steps of a live migration from a running ZooKeeper ensemble into a running Lockstep ensemble. A step that cannot
 * be done throws {@link ZooKeeperDataException} or {@link MigrationRefusedException} with a message for the operator.
 */
@NullMarked
public final class Migration {
    private static final int DELETE_BATCH = 20_000;
    private static final int TIMEOUT_MILLIS = 15_000;
    private static final int NO_TIMEOUT = Integer.MAX_VALUE;

    private final Dialer dialer;
    private final List<InetSocketAddress> servers;
    private final String auth;
    private final Consumer<String> log;

    /**
     * Prepares a step, without connecting yet.
     *
     * @param dialer connects to the client ports of both ensembles
     * @param servers client ports of the Lockstep ensemble
     * @param auth {@code super:PASSWORD} for that ensemble
     * @param log receives progress messages
     */
    public Migration(Dialer dialer, List<InetSocketAddress> servers, String auth, Consumer<String> log) {
        this.dialer = dialer;
        this.servers = List.copyOf(servers);
        this.auth = auth;
        this.log = log;
    }

    /** Copies the tree and applies every later transaction. Returns true after a cutover, false after a cancel. */
    public boolean follow(List<InetSocketAddress> from, long bytesPerSecond) throws IOException {
        try (MigrationLink link = connect(NO_TIMEOUT)) {
            MigrationStatus start = link.status();
            if (start.phase() == Phase.TAKEN_OVER || start.phase() == Phase.CANCELLING) {
                throw new ZooKeeperDataException("cannot start a migration: " + MigrationText.of(start));
            }
            OldEnsemble old = OldEnsemble.ask(dialer, from);
            log.accept("Following " + old.lines());
            SettingsComparison.of(dialer, from, servers).forEach(log);
            CapacityCheck.of(dialer, old, servers).lines().forEach(log);
            new LiveCopy(old, link, bytesPerSecond, log).run();
            MigrationStatus end = link.status();
            log.accept("Stopped following: " + MigrationText.of(end));
            return end.phase() == Phase.TAKEN_OVER;
        }
    }

    /** Returns the state of the migration, and describes it to {@code out}. */
    public MigrationStatus status(Consumer<String> out) {
        try (MigrationLink link = connect(TIMEOUT_MILLIS)) {
            MigrationStatus status = link.status();
            out.accept(MigrationText.of(status) + (status.phase() == Phase.FOLLOWING ? "; " + lag(status) : ""));
            if (!status.foreignSchemes().isEmpty()) {
                out.accept(MigrationText.foreignSchemes(status));
            }
            return status;
        }
    }

    /** Stops the migration and deletes what was copied. */
    public void cancel() {
        try (MigrationLink link = connect(TIMEOUT_MILLIS)) {
            MigrationRequest requests = new MigrationRequest();
            MigrationStatus status = link.call(requests.cancel());
            while (status.phase() == Phase.CANCELLING) {
                status = link.call(requests.clear(status.copyId(), DELETE_BATCH));
            }
            log.accept("Migration cancelled: the new ensemble is empty again, and the old one was not changed");
        }
    }

    /** Moves the clients over. If {@code from} is empty, ZooKeeper is found at the addresses that follow used. */
    public void cutOver(List<InetSocketAddress> from, CutOver.Plan plan) throws IOException, InterruptedException {
        try (MigrationLink link = connect(NO_TIMEOUT)) {
            MigrationStatus status = link.status();
            if (status.phase() == Phase.TAKEN_OVER) {
                log.accept("Nothing to do: " + MigrationText.of(status));
                return;
            }
            if (status.phase() != Phase.FOLLOWING) {
                throw new ZooKeeperDataException(
                        "the new ensemble is not following ZooKeeper: " + MigrationText.of(status));
            }
            OldEnsemble old = from.isEmpty() ? OldEnsemble.of(status.source()) : OldEnsemble.ask(dialer, from);
            requireCapacity(old, plan);
            try (MigrationLink copyLink = connect(NO_TIMEOUT)) {
                LiveCopy copy = new LiveCopy(old, copyLink, Long.MAX_VALUE, line -> {});
                Thread copying = new Thread(copy, "copy");
                copying.setDaemon(true);
                copying.start();
                new CutOver(link, copy, old, plan, log).run();
                copy.stop();
                copying.join(TIMEOUT_MILLIS);
            }
        }
    }

    private void requireCapacity(OldEnsemble old, CutOver.Plan plan) {
        CapacityCheck check = CapacityCheck.of(dialer, old, servers);
        check.lines().forEach(log);
        if (check.isExceeded() && !plan.risks().contains(CutOver.Risk.OVER_LIMITS)) {
            throw new ZooKeeperDataException("the old ensemble's clients exceed the new servers' limits; nothing was"
                    + " changed. Raise the limits, or add --over-limits");
        }
    }

    private MigrationLink connect(int timeoutMillis) {
        return new MigrationLink(dialer, servers, auth, timeoutMillis, log);
    }

    private String lag(MigrationStatus status) {
        ServerReport leader =
                ServerReport.ofLeader(dialer, OldEnsemble.of(status.source()).clients());
        if (leader == null) {
            return "lag unknown: the old ensemble has no leader, or srvr is not in its 4lw.commands.whitelist";
        }
        boolean sameEpoch = leader.zxid() >>> Integer.SIZE == status.zxid() >>> Integer.SIZE;
        long behind = sameEpoch ? leader.zxid() - status.zxid() : leader.zxid() & 0xffff_ffffL;
        return Math.max(0, behind) + " transactions behind";
    }
}
