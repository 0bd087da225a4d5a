package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.migration.MigrationRequest;
import org.lockstep.state.migration.RestoredStat;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/**
 * Restores stats with zxids from later epochs, beside ordinary clients. After each, servers crash or lose their disks.
 * They must keep one state, and go on above the restored zxids and sequence counters.
 */
final class RestoredStats {
    private static final int ROUNDS = 4;
    private static final int PERSISTENT = 0;
    private static final int SEQUENTIAL = 2;
    private static final long PATIENCE_NANOS = 60 * SECOND;
    private static final byte[] DATA = {1};
    private static final byte[] SUPER = new Identities(List.of(DigestAuth.SUPER)).encoded();

    private final Simulation simulation;
    private final World world;
    private Client tool;

    private record Result(int error, long zxid, String body) {}

    private RestoredStats(long number) {
        long seed = SimConfig.FIRST_KEEPER_SEED + 12 * number;
        simulation = new Simulation(SimConfig.scriptedWithSeed(seed, 3, 0, FsyncPolicy.DURABLE, 2, 200 * MILLI), null);
        world = simulation.world();
    }

    static void run(long number) {
        RestoredStats run = new RestoredStats(number);
        run.simulation.runScript(run::script);
    }

    private Void script() {
        tool = simulation.addClient();
        tool.onlyPing();
        for (int round = 0; round < ROUNDS; round++) {
            restoreAndCrash("/restored" + round);
        }
        simulation.finish();
        return null;
    }

    private void restoreAndCrash(String path) {
        long epoch = order(OpCode.CREATE, creation(path, PERSISTENT)).zxid() >>> Integer.SIZE;
        long zxid = (epoch + world.random().nextInt(50) << Integer.SIZE) + 1_000_000;
        int counter = 1 + world.random().nextInt(1000);
        Node backedUp = new Node(zxid, zxid, zxid, 1, 2, 3, counter, 4, 0, 0, AclList.OPEN, DATA);
        RestoredStat stat = RestoredStat.of(path, RestoredStat.Scope.ZXIDS, backedUp);
        Result restored = order(OpCode.MIGRATE, new MigrationRequest().restoreStats(List.of(stat)));
        require(restored.error() == ErrorCode.OK, "the stat of %s is refused with %d", path, restored.error());

        world.runUntil(world.now() + world.some(world.oneIn(2) ? 3 * SECOND : MILLI)); // with or without a checkpoint
        crash();

        Result child = order(OpCode.CREATE, creation(path + "/", SEQUENTIAL));
        require(child.zxid() > zxid, "zxid 0x%x is below the restored 0x%x", child.zxid(), zxid);
        int number = Integer.parseInt(child.body().substring(child.body().lastIndexOf('/') + 1));
        require(number >= counter, "sequence number %d is below the restored counter %d", number, counter);
    }

    private void crash() {
        int victim = 1 + world.random().nextInt(simulation.servers());
        switch (world.random().nextInt(3)) {
            case 0 -> simulation.nemesis().down(victim, world.oneIn(2));
            case 1 -> {
                simulation.nemesis().down(victim, false);
                simulation.machine(victim).loseDisk(true);
            }
            default -> {
                for (int id = 1; id <= simulation.servers(); id++) {
                    simulation.nemesis().down(id, true);
                }
            }
        }
    }

    private static byte[] creation(String path, int flags) {
        return new JuteWriter()
                .writeString(path)
                .writeBuffer(DATA)
                .writeAcls(AclList.OPEN.entries())
                .writeInt(flags)
                .toByteArray();
    }

    /** Orders a request of the super user in the tool's session, again and again until that session is valid for it. */
    private Result order(int opcode, byte[] body) {
        simulation.awaitWhole();
        Result[] result = new Result[1];
        for (long end = world.now() + PATIENCE_NANOS; result[0] == null; ) {
            require(world.now() < end, "request %d is not answered%n%s", opcode, simulation);
            if (simulation.isWhole() && tool.isConnected()) {
                Machine machine = simulation.machine(1 + world.random().nextInt(simulation.servers()));
                machine.process().execute(() -> submit(machine, opcode, body, result));
            }
            world.runTo(() -> result[0] != null, SECOND);
        }
        return result[0];
    }

    private void submit(Machine machine, int opcode, byte[] body, Result[] result) {
        if (machine.frontend() == null || !machine.frontend().isServing()) {
            return;
        }
        long sessionId = tool.sessionId();
        int attach = machine.state().attach(sessionId);
        machine.replica()
                .requests()
                .submit(
                        reply -> {
                            if (reply.err != ErrorCode.SESSION_EXPIRED && reply.err != ErrorCode.SESSION_MOVED) {
                                String text = new String(reply.body.toByteArray(), StandardCharsets.ISO_8859_1);
                                result[0] = new Result(reply.err, reply.zxid, text);
                            }
                        },
                        opcode,
                        sessionId,
                        attach,
                        0,
                        SUPER,
                        body,
                        0,
                        body.length);
    }
}
