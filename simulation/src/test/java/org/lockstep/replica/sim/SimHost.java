package org.lockstep.replica.sim;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.lockstep.node.Node;
import org.lockstep.node.host.Closer;
import org.lockstep.node.host.Host;
import org.lockstep.node.host.MembershipFiles;
import org.lockstep.node.host.NodeOptions;
import org.lockstep.node.host.Platform;
import org.lockstep.server.config.EnsembleConfig;

/** Runs one {@link Node} on a machine, from a start to a stop or a crash. */
@NullMarked
final class SimHost implements Host {
    private final Simulation simulation;
    private final World world;
    private final Machine machine;
    private final NodeOptions options;
    private final Node node;
    private boolean busy;

    SimHost(Simulation simulation, Machine machine) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.machine = machine;
        options = new NodeOptions(
                machine.configFiles().read(),
                Path.of("data"),
                0,
                simulation.config().changesMembership(),
                false);
        node = new Node(this);
    }

    void start() {
        node.start();
    }

    /** On a fiber. */
    void stop() {
        exclusively(() -> node.close(simulation.config().hasStandby()));
    }

    private void exclusively(Runnable step) {
        world.await(() -> !busy || !machine.runs(this), "the reopening or stop of server " + machine.serverId());
        if (machine.runs(this)) {
            busy = true;
            step.run();
            busy = false;
        }
    }

    @Override
    public NodeOptions options() {
        return options;
    }

    @Override
    public MembershipFiles files() {
        return machine.configFiles();
    }

    @Override
    public Platform open(Closer closer) {
        SimProcess process = machine.newProcess();
        closer.add(() -> machine.endProcess(true));
        return new SimPlatform(simulation, machine, process);
    }

    @Override
    public void ensembleChanged(EnsembleConfig ensemble) {
        world.trace(machine.serverId(), "takes the server list of version", ensemble.version());
    }

    @Override
    public void ready() {
        // Nobody waits for a start: clients try again until they are served.
    }

    @Override
    public void onFatal(String what, Throwable cause) {
        machine.failed(what, cause);
    }

    @Override
    public void runExclusively(Runnable reopen) {
        world.after(1, () -> world.fork(() -> exclusively(reopen)));
    }

    @Override
    public void closeFailed(Exception cause) {
        machine.failed("it cannot close", cause);
    }
}
