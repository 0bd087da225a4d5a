package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.ServerList;
import org.lockstep.state.membership.Membership;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;

/**
 * Plays an operator who changes the membership again and again, while the faults go on: by editing the servers' lists
 * and restarting them, or by a client's reconfig. In half of the runs one server is pinned to standby.
 *
 * <p>It checks that each change finishes once the faults have ended, and that the ensemble never publishes a list that
 * was not asked for, such as one from an outdated file.
 */
@NullMarked
final class MembershipOperator {
    private static final long STEP_NANOS = 250 * World.MILLI;
    private static final long RETRY_NANOS = 2 * World.SECOND;
    private static final long ROLL_NANOS = 2 * World.SECOND;
    /** Long enough for a rollback and a second attempt. */
    private static final long CHANGE_NANOS_MAX = 35 * World.SECOND;

    private static final Set<Integer> RECONFIG_RESULTS =
            Set.of(ErrorCode.OK, ErrorCode.BAD_VERSION, ErrorCode.RECONFIG_IN_PROGRESS, ErrorCode.NEW_CONFIG_NO_QUORUM);

    private final Simulation simulation;
    private final World world;
    private final SimConfig config;
    private final SplittableRandom random;
    private final ListDraws draws;
    private final boolean byEdit;
    private final int pinnedId;
    private final Set<Integer> toRestart = new TreeSet<>();
    private List<EnsembleServer> before;
    private List<EnsembleServer> wanted;
    private byte[] wantedText;
    /** The version at which the last finished change was published. */
    private long finishedVersion;

    private boolean changing;
    private boolean wasWhole;
    private long beganAt;
    private long nextReconfigAt;
    private long finishedCount;

    MembershipOperator(Simulation simulation) {
        this.simulation = simulation;
        world = simulation.world();
        config = simulation.config();
        random = new SplittableRandom(config.seed()).split();
        draws = new ListDraws(random, config.servers());
        byEdit = random.nextInt(3) == 0;
        pinnedId = config.changesMembership() && random.nextBoolean() ? 1 + random.nextInt(config.voters()) : 0;
        before = SimConfigFiles.firstList(config);
        wanted = before;
        wantedText = textOf(wanted);
    }

    void start() {
        if (!config.changesMembership()) {
            return;
        }
        if (!byEdit && random.nextBoolean()) {
            machines().forEach(machine -> machine.configFiles().useDynamicFile());
        }
        world.after(STEP_NANOS, this::step);
    }

    boolean isPinned(int serverId) {
        return serverId == pinnedId;
    }

    boolean usesReconfig() {
        return !byEdit;
    }

    boolean lists(int serverId) {
        return wanted.stream().anyMatch(server -> server.id() == serverId);
    }

    long finishedCount() {
        return finishedCount;
    }

    private Stream<Machine> machines() {
        return IntStream.rangeClosed(1, config.servers()).mapToObj(simulation::machine);
    }

    private static byte[] textOf(List<EnsembleServer> servers) {
        return ServerList.write(servers).getBytes(StandardCharsets.UTF_8);
    }

    private void step() {
        machines().filter(Machine::isUp).forEach(this::checkPublished);
        boolean whole = isWhole();
        if (changing) {
            require(
                    world.now() < Math.max(beganAt, config.calmNanos()) + CHANGE_NANOS_MAX,
                    "a change of the membership does not finish%n%s to %s by %s, server %d pinned%n%s",
                    before,
                    wanted,
                    byEdit ? "edit" : "reconfig",
                    pinnedId,
                    simulation);
        } else if (whole && random.nextInt(4) == 0) {
            machines().filter(machine -> !lists(machine.serverId())).forEach(this::retire);
        } else if (world.now() < config.endNanos() && mayBegin(whole) && random.nextInt(3) == 0) {
            begin();
        }
        wasWhole = whole;
        world.after(STEP_NANOS, this::step);
    }

    /** An edit is recognized only if the lists before it have been recorded, which takes a moment. */
    private boolean mayBegin(boolean whole) {
        return byEdit ? whole && wasWhole : machines().anyMatch(MembershipOperator::serves);
    }

    private void checkPublished(Machine machine) {
        Membership now = machine.state().membership();
        if (now.publishedVersion() <= finishedVersion) {
            return;
        }
        boolean isWanted = Arrays.equals(now.publishedText(), wantedText);
        require(
                isWanted || changing && Arrays.equals(now.publishedText(), textOf(before)),
                "server %d publishes a list that nobody has asked for%n%s",
                machine.serverId(),
                new String(now.publishedText(), StandardCharsets.UTF_8));
        if (isWanted && now.isSettled()) {
            world.trace(machine.serverId(), "has finished the change to version", now.publishedVersion());
            finishedVersion = now.publishedVersion();
            finishedCount++;
            changing = false;
        }
    }

    private void begin() {
        ViewRecord view = newestView();
        changeTo(draws.next(wanted, view == null ? List.of() : memberIds(view), byEdit));
    }

    void changeTo(List<EnsembleServer> servers) {
        before = wanted;
        wanted = servers;
        wantedText = textOf(wanted);
        changing = true;
        beganAt = world.now();
        nextReconfigAt = beganAt;
        world.trace(0, "wants the servers " + wanted, 0);
        for (EnsembleServer server : wanted) {
            Machine machine = simulation.machine(server.id());
            if (byEdit) {
                toRestart.add(server.id());
                world.after(random.nextLong(ROLL_NANOS), () -> restartEdited(machine));
            } else if (!machine.configFiles().hasOwnLine()) {
                machine.configFiles().edit(currentServersAnd(server));
                machine.start();
            }
        }
    }

    private List<EnsembleServer> currentServersAnd(EnsembleServer joiner) {
        return Stream.concat(before.stream(), Stream.of(joiner))
                .sorted(Comparator.comparingInt(EnsembleServer::id))
                .toList();
    }

    private void restartEdited(Machine machine) {
        machine.configFiles().edit(wanted);
        machine.stop(() -> {
            toRestart.remove(machine.serverId());
            machine.start();
        });
    }

    /** A server that has been removed may come back later, with its old disk or a blank one. */
    private void retire(Machine machine) {
        if (machine.configFiles().hasOwnLine()) {
            world.trace(machine.serverId(), "is retired", 0);
            machine.kill(false);
            machine.configFiles().edit(List.of());
            if (random.nextBoolean()) {
                machine.loseDisk(true);
            }
        }
    }

    /** The reconfig that a client of this server is to send now, or null. A version keeps a late one harmless. */
    @Nullable
    JuteWriter reconfigAt(Machine machine) {
        if (!changing || byEdit || world.now() < nextReconfigAt) {
            return null;
        }
        Membership now = machine.state().membership();
        if (now.publishedVersion() < finishedVersion || Arrays.equals(now.publishedText(), wantedText)) {
            return null;
        }
        nextReconfigAt = world.now() + RETRY_NANOS;
        world.trace(machine.serverId(), "is sent a reconfig", now.publishedVersion());
        JuteWriter request = new JuteWriter();
        if (random.nextBoolean()) {
            request.writeString(null).writeString(null).writeString(ServerList.write(wanted));
        } else {
            Stream<String> joining =
                    wanted.stream().filter(server -> !before.contains(server)).map(EnsembleServer::line);
            Stream<String> leaving =
                    before.stream().filter(server -> !lists(server.id())).map(server -> "" + server.id());
            request.writeString(joining.collect(Collectors.joining(",")))
                    .writeString(leaving.collect(Collectors.joining(",")))
                    .writeString(null);
        }
        return request.writeLong(now.publishedVersion());
    }

    /** A change that a client was told of must be in force: a view has been decided for it. */
    Client.Answer reconfigAnswer() {
        return (err, version, body) -> {
            world.trace(0, "a reconfig is answered", err);
            require(RECONFIG_RESULTS.contains(err), "a reconfig fails with %d", err);
            ViewRecord view = newestView();
            require(
                    err != ErrorCode.OK || view != null && view.rosterVersion() >= version,
                    "the reconfig 0x%x succeeds, but no view has been made for it",
                    version);
        };
    }

    /** A new voter that has missed the change has no vote yet. */
    boolean hasVoterWithoutDisk() {
        ViewRecord view = newestView();
        return view != null && view.voters().stream().anyMatch(voter -> !voter.hasDisk());
    }

    /** The newest view that any server knows to be decided, or has installed. */
    private @Nullable ViewRecord newestView() {
        return machines()
                .flatMap(machine -> Stream.of(
                        machine.disk().installed,
                        machine.replica() == null
                                ? null
                                : machine.replica().status().decided()))
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(ViewRecord::viewId))
                .orElse(null);
    }

    private static List<Integer> memberIds(ViewRecord view) {
        return view.members().stream().map(MemberId::serverId).toList();
    }

    private static boolean serves(Machine machine) {
        return machine.frontend() != null && machine.frontend().isServing();
    }

    /** Whether the wanted list is in force, and each server in it has the data and serves in its role. */
    boolean isWhole() {
        if (changing
                || !toRestart.isEmpty()
                || !wanted.stream().allMatch(server -> serves(simulation.machine(server.id())))) {
            return false;
        }
        ViewRecord view = newestView();
        return view != null
                && view.voters().stream().map(Voter::serverId).toList().equals(ServerList.voterIds(wanted))
                && wanted.stream().allMatch(server -> hasItsRole(server, view));
    }

    private boolean hasItsRole(EnsembleServer server, ViewRecord view) {
        Machine machine = simulation.machine(server.id());
        if (server.observer() || machine.isObserver()) {
            return server.observer() == machine.isObserver();
        }
        boolean mayStandBy = isPinned(server.id()) && !memberIds(view).contains(server.id());
        return view.listsDisk(server.id(), machine.directory().diskId())
                && (mayStandBy
                        ? machine.replica().status().applied().viewId() == view.viewId()
                        : view.equals(machine.replica().status().view()));
    }
}
