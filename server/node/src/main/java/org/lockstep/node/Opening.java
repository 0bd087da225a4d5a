package org.lockstep.node;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Input.CarryOver;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.frontend.ServerLists;
import org.lockstep.node.host.Backend;
import org.lockstep.node.host.Closer;
import org.lockstep.node.host.Host;
import org.lockstep.node.host.NodeOptions;
import org.lockstep.node.host.Platform;
import org.lockstep.node.membership.GrowthGuard;
import org.lockstep.node.membership.MembershipKeeper;
import org.lockstep.node.membership.MembershipReporter;
import org.lockstep.node.membership.ReconfigPlanner;
import org.lockstep.replica.Replica;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.replica.view.ViewListener;
import org.lockstep.server.config.EnsembleServer;

/** Runs a replica on an open disk, with the tasks that keep its membership, and passes its views to the front end. */
@NullMarked
final class Opening {
    /** Closes the node and opens it again. Each method returns at once. */
    interface Reopener {
        void reopen(@Nullable ViewRecord decided, CarryOver carried, boolean outvoted);

        /** Opens it with a blank disk that joins this ensemble. */
        void join(UUID ensembleId);
    }

    private final Host host;
    private final Platform platform;
    private final ServerMembership membership;
    private final OpenDisk disk;
    private final Reopener reopener;
    private final Incarnations incarnations;
    private final Replica replica;
    private final GrowthGuard growth;
    private final MembershipKeeper keeper;
    private List<@Nullable ServerSettings> announced = List.of();
    private boolean reopening;
    /** Null until the front end is attached. */
    private @Nullable ClientGate gate;

    Opening(
            Host host,
            Platform platform,
            ServerMembership membership,
            OpenDisk disk,
            DiskRepair repair,
            MembershipReporter reporter,
            CarryOver carried,
            Reopener reopener) {
        this.host = host;
        this.platform = platform;
        this.membership = membership;
        this.disk = disk;
        this.reopener = reopener;
        incarnations = new Incarnations(membership, disk, carried, this::reopen);
        replica = new Replica(
                platform.loop(),
                disk.state(),
                disk.log(),
                disk.stored().checkpoints(),
                incarnations,
                disk.lostWrites(),
                platform.replicaOptions(membership.options().slotBytesMax()),
                platform.metrics(),
                new StateRepair(repair, disk.stored(), () -> reopen(CarryOver.NONE), host));
        growth = new GrowthGuard(
                replica, platform.loop()::nanoTime, membership.configured(), membership.network(), disk.formerId());
        keeper = new MembershipKeeper(replica, platform.loop()::nanoTime, reporter, membership.trusted(), growth);
    }

    private void reopen(CarryOver carried) {
        reopening = true;
        reopener.reopen(
                incarnations.core().status().decided(),
                carried,
                incarnations.core().isOutvoted());
    }

    /** A server that is alone needs nobody for its first view, so it is ready only with that. Any other is at once. */
    void start(Closer closer) {
        MainLoop loop = platform.loop();
        MembershipWatch watch = new MembershipWatch(
                loop, membership, incarnations::core, host::ready, () -> reopen(CarryOver.NONE), host);
        ViewListener frontend = platform.attach(new Backend(
                replica,
                disk.lostWrites(),
                membership.follows(),
                reconfig(),
                keeper::shownIn,
                keeper::pendingList,
                () -> report(watch)));
        ClientGate.Guard data = replica.digests()::refusal;
        ClientGate clients = new ClientGate(List.of(growth::refusal, data, keeper::refusal), data, frontend);
        gate = clients;
        PeriodicChecks checks = new PeriodicChecks(loop, () -> check(watch, clients), this::isChanging);
        replica.setViewListener(new Views(watch, checks, clients));
        closer.add(replica.shutdown()::stop);
        replica.start(disk.found());
        closer.add(watch).start();
        closer.add(checks).start();
        if (!membership.isAlone()) {
            host.ready();
        }
        platform.serve();
    }

    private RoleReport report(MembershipWatch watch) {
        RoleReport report = watch.explain(replica.status().report());
        return gate == null ? report : gate.explain(report);
    }

    private void check(MembershipWatch watch, ClientGate clients) {
        watch.check();
        replica.requests().whenWhole(() -> {
            clients.update();
            joinIfCopy();
        });
        keeper.check();
        platform.checkSettings();
    }

    private void joinIfCopy() {
        UUID ensembleId = reopening ? null : growth.ensembleToJoin();
        if (ensembleId != null) {
            reopening = true;
            reopener.join(ensembleId);
        }
    }

    private boolean isChanging() {
        List<@Nullable ServerSettings> before = announced;
        announced = new ArrayList<>();
        for (EnsembleServer server : membership.ensemble().servers()) {
            ServerSettings settings = replica.configuration().announced(server.id());
            announced.add(settings == null ? null : settings.withoutDigests());
        }
        return !announced.equals(before)
                || !replica.status().role().servesClients()
                || replica.digests().refusal() != null
                || keeper.isChanging()
                || keeper.refusal() != null
                || growth.isGrowing();
    }

    private @Nullable ServerLists reconfig() {
        NodeOptions options = host.options();
        return options.reconfigEnabled() && !membership.ensemble().standalone()
                ? new ReconfigPlanner(
                        keeper::current, membership.trusted(), replica, options.standaloneEnabled() ? 2 : 1)
                : null;
    }

    /** The membership learns of each view before the clients do. */
    private final class Views implements ViewListener {
        private final MembershipWatch watch;
        private final PeriodicChecks checks;
        private final ViewListener clients;

        Views(MembershipWatch watch, PeriodicChecks checks, ViewListener clients) {
            this.watch = watch;
            this.checks = checks;
            this.clients = clients;
        }

        @Override
        public void viewBegan(EnsembleView view) {
            watch.checkView();
            keeper.viewBegan(view);
            checks.noteChange();
            clients.viewBegan(view);
            host.ready();
        }

        @Override
        public void cutOff(boolean value) {
            clients.cutOff(value);
        }

        @Override
        public void excluded() {
            keeper.excluded();
            checks.noteChange();
            clients.excluded();
        }
    }
}
