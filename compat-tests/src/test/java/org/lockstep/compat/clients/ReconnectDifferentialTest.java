package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.lockstep.compat.clients.ReconnectProgram.Disruption;
import org.lockstep.compat.clients.ReconnectProgram.Watch;
import org.lockstep.compat.clients.ReconnectRun.Heard;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/**
 * With eventReplay, each watch hears across reconnects what it would on ZooKeeper, plus only events that ZooKeeper
 * dropped, plus repeats after a cut or a kill. {@code -Dreconnect.programs=N} runs more programs.
 */
@Tag("slow")
@Tag("release")
class ReconnectDifferentialTest {
    @RegisterExtension
    static final EnsembleExtension ENSEMBLE = new EnsembleExtension(
                    0, options -> InProcessServer.embed(options).set("eventReplay", "true"))
            .withoutDemotions(); // each disruption must hit a member

    @TempDir
    Path directory;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Integer.getInteger("reconnect.programs", 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void watchesHearWhatTheyWouldOnZooKeeperAndWhatItDrops(long seed) throws Exception {
        ReconnectProgram program = ReconnectProgram.of(seed);
        Heard lockstep;
        Heard apache;
        ServerOptions options = new ServerOptions(directory).heapMegabytes(128).set("maxClientCnxns", "0");
        try (ServerProcess reference = new ApacheProcess(options).start()) {
            FutureTask<Heard> onApache =
                    new FutureTask<>(new ReconnectRun(program, reference, List.of(reference), () -> {})::run);
            new Thread(onApache, "reference").start();
            try {
                lockstep = runOnLockstep(program);
            } finally {
                apache = onApache.get();
            }
        }

        int recovered = 0;
        for (Watch watch : program.watches()) {
            List<List<String>> ours = lockstep.disturbed().get(watch);
            List<List<String>> theirs = apache.disturbed().get(watch);
            if (watch.kind().isOneShot()) {
                checkOneShot(watch, ours, theirs, lockstep.all());
            } else {
                recovered += checkPersistent(
                        program, watch, ours, theirs, lockstep.undisturbed().get(watch));
            }
        }
        assertTrue(recovered > 0, "ZooKeeper dropped no event");
    }

    /** Only the server that the program kills is a process, and only until then. */
    private static Heard runOnLockstep(ReconnectProgram program) throws Exception {
        int victim = 1 + program.victim();
        ServerOptions options = ENSEMBLE.processes().options().get(victim);
        ENSEMBLE.server(victim).stop();
        options.launcher(null);
        ENSEMBLE.restartAll();
        ENSEMBLE.awaitViewOfAll();
        List<ServerProcess> servers = List.of(ENSEMBLE.server(1), ENSEMBLE.server(2));
        return new ReconnectRun(program, ENSEMBLE.server(0), servers, () -> InProcessServer.embed(options)).run();
    }

    /** It fires as on ZooKeeper, or no later with an event that happened while its client was away. */
    private static void checkOneShot(
            Watch watch, List<List<String>> ours, List<List<String>> theirs, List<List<String>> all) {
        if (ours.equals(theirs)) {
            return;
        }
        String message = watch + " heard " + ours + ", and on ZooKeeper " + theirs;
        int stretch = firstWithEvents(ours);
        assertEquals(1, ours.stream().mapToInt(List::size).sum(), message);
        assertTrue(followsDisruption(stretch) && stretch <= firstWithEvents(theirs), message);
        assertTrue(all.get(stretch).containsAll(ours.get(stretch)), message);
    }

    private static int firstWithEvents(List<List<String>> stretches) {
        return IntStream.range(0, stretches.size())
                .filter(stretch -> !stretches.get(stretch).isEmpty())
                .findFirst()
                .orElse(stretches.size());
    }

    private static boolean followsDisruption(int stretch) {
        return stretch % 2 == 1;
    }

    /** Returns how many more events it heard than on ZooKeeper, without repeats. */
    private static int checkPersistent(
            ReconnectProgram program,
            Watch watch,
            List<List<String>> ours,
            List<List<String>> theirs,
            List<List<String>> undisturbed) {
        List<String> repeatable = new ArrayList<>();
        int recovered = 0;
        for (int stretch = 0; stretch < ours.size(); stretch++) {
            String message = watch + " in stretch " + stretch + " heard " + ours + ", on ZooKeeper " + theirs
                    + ", and without disruptions " + undisturbed;
            List<String> due = undisturbed.get(stretch);
            List<String> heard = ours.get(stretch);
            if (followsDisruption(stretch)) {
                if (program.rounds().get(stretch / 2).disruption() == Disruption.PLANNED_STOP) {
                    repeatable.clear();
                }
                int repeats = heard.size() - due.size();
                assertTrue(repeats >= 0 && repeats <= repeatable.size(), message);
                List<String> expected =
                        new ArrayList<>(repeatable.subList(repeatable.size() - repeats, repeatable.size()));
                expected.addAll(due);
                assertEquals(expected, heard, message);
                // On ZooKeeper it only overhears the catch-ups of one-shot watches, which sum up a znode's changes.
                assertTrue(paths(due).containsAll(paths(theirs.get(stretch))), message);
                recovered += due.size() - theirs.get(stretch).size();
            } else {
                assertEquals(theirs.get(stretch), heard, message);
                assertEquals(due, heard, message);
            }
            repeatable.addAll(due);
        }
        return recovered;
    }

    private static List<String> paths(List<String> events) {
        return events.stream().map(event -> event.split(" ")[1]).toList();
    }
}
