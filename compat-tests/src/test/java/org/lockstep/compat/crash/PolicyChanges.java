package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Takes three servers from durable to no-sync and back by reloads, and reads their {@code mntr} all along. Server 2 has
 * {@code forceSync=no} from the start. Times are those of {@link System#nanoTime}.
 */
final class PolicyChanges implements RecordedEnsemble.Operator {
    private static final int SAMPLES_PER_PHASE = 30;
    private static final int SAMPLE_PAUSE_MILLIS = 10;

    /** What one server reported between {@code asked} and {@code answered}. */
    record Sample(long asked, long answered, boolean durable, long unsyncedWrites, long unsyncedAgeMillis) {}

    final List<Sample> samples = new ArrayList<>();
    /** Just before the last server was told to ask for no-sync. */
    long noSyncAsked;
    /** When a server first reported no-sync. */
    long noSyncSeen;
    /** Just before server 1 was told to ask for durable again. */
    long durableAsked;
    /** When a server first reported durable again. */
    long durableSeen;

    /** The policy keys of a server's configuration at the given time. */
    Map<String, String> settingsAt(int id, long nanos) {
        boolean noSync = nanos >= noSyncAsked && (id != 1 || nanos < durableAsked);
        return settings(id == 2 || noSync);
    }

    private static Map<String, String> settings(boolean noSync) {
        Map<String, String> keys = new HashMap<>(Map.of("barrierPaths", RecordedEnsemble.LOCKS));
        keys.put("forceSync", noSync ? "no" : "yes");
        keys.put("fsyncPolicy", noSync ? "no-sync" : "durable");
        return keys;
    }

    @Override
    public void configure(ServerOptions options) {
        settings(options.serverId() == 2).forEach(options::set);
        // Only barriers and view changes fsync, so no background fsync can make up for a missing one.
        options.withoutDemotions(); // any two servers must have been in the last view
        options.heedingHangup().set("maxUnsyncedMillis", "60000").set("checkpointMillis", "3600000");
    }

    @Override
    public void operate(EnsembleProcesses servers) throws Exception {
        servers.awaitServing(PATIENCE);
        watch(servers, true);
        reload(servers.server(0), true);
        noSyncAsked = System.nanoTime();
        reload(servers.server(2), true);
        noSyncSeen = awaitPolicy(servers, false);
        watch(servers, false);
        durableAsked = System.nanoTime();
        reload(servers.server(0), false);
        durableSeen = awaitPolicy(servers, true);
        watch(servers, true);
    }

    private static void reload(ServerProcess server, boolean noSync) throws Exception {
        Path file = server.logFile().resolveSibling("zoo.cfg");
        Map<String, String> keys = settings(noSync);
        List<String> lines = new ArrayList<>(Files.readAllLines(file));
        lines.removeIf(line -> keys.containsKey(line.split("=")[0]));
        keys.forEach((key, value) -> lines.add(key + "=" + value));
        Files.write(file, lines);
        assertEquals(
                0,
                new ProcessBuilder("kill", "-HUP", Long.toString(server.pid()))
                        .start()
                        .waitFor());
    }

    /** Returns when all servers report the policy; the result is when the first one did. */
    private long awaitPolicy(EnsembleProcesses servers, boolean durable) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        long first = Long.MAX_VALUE;
        for (int inARow = 0; inARow < servers.size(); ) {
            assertTrue(System.nanoTime() < deadline, servers::logTails);
            Sample sample = sample(servers);
            inARow = sample.durable() == durable ? inARow + 1 : 0;
            first = inARow > 0 ? Math.min(first, sample.answered()) : first;
        }
        return first;
    }

    private void watch(EnsembleProcesses servers, boolean durable) throws Exception {
        for (int i = 0; i < SAMPLES_PER_PHASE; i++) {
            Sample sample = sample(servers);
            assertEquals(durable, sample.durable());
            assertTrue(!durable || sample.unsyncedWrites() == 0 && sample.unsyncedAgeMillis() == 0, sample::toString);
        }
    }

    /** Asks the servers in turn. */
    private Sample sample(EnsembleProcesses servers) throws IOException, InterruptedException {
        ServerProcess server = servers.server(samples.size() % servers.size());
        Thread.sleep(SAMPLE_PAUSE_MILLIS);
        long asked = System.nanoTime();
        Map<String, String> values = server.mntr();
        if (!values.containsKey("zk_fsync_policy")) { // a busy machine has put it out of the view
            server.awaitServing(PATIENCE);
            return sample(servers);
        }
        Sample sample = new Sample(
                asked,
                System.nanoTime(),
                values.get("zk_fsync_policy").equals("0"),
                Long.parseLong(values.get("zk_lockstep_unsynced_writes")),
                Long.parseLong(values.get("zk_lockstep_unsynced_age_ms")));
        samples.add(sample);
        return sample;
    }
}
