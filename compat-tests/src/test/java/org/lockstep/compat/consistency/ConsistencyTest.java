package org.lockstep.compat.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.consistency.Operation.Status;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.compat.servers.NetworkLab;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Three servers, clients at all of them, and a nemesis that kills them, stops them and cuts them off. Everything that the clients
 * saw must be explained by one correct service. Each fsync policy has its share of the time: from one to the next, every
 * replicated setting and the failure timeout are changed by a rolling restart, with a kill of all servers in the middle.
 *
 * <p>System properties: {@code consistency.seconds} (60), {@code consistency.seed} (1), {@code consistency.servers} (3), {@code
 * consistency.policy} the servers' fsync policies, separated by commas, {@code compat.server} {@code lockstep} or {@code apache};
 * {@code consistency.zooCfg} and {@code consistency.jvmFlags} what the servers get besides, separated by commas, as {@code
 * key=value} the former; {@code consistency.place} (separate) {@code loopback} for servers that share a host; {@code
 * consistency.writes} (20) how many writes a second there must be at least; {@code consistency.backSeconds} (180) how long servers
 * may take to start; {@code consistency.pauseMillis} (20) how long each client rests after what it has done.
 *
 * <p>The partitions need network namespaces, and the test fails without them. Only {@code consistency.place=loopback} runs it
 * without partitions.
 */
@Tag("slow")
@Tag("root")
class ConsistencyTest {
    private static final int SECONDS = Integer.getInteger("consistency.seconds", 60);
    private static final long SEED = Long.getLong("consistency.seed", 1);
    private static final int SERVERS = Integer.getInteger("consistency.servers", 3);
    private static final List<String> POLICIES =
            List.of(System.getProperty("consistency.policy", "durable,no-sync,write-barrier").split(","));
    private static final Kind KIND = Kind.fromSystemProperty();
    private static final int CALM_MILLIS = 2000;
    private static final int FAULT_SECONDS_MAX = 25;
    private static final int FAULTS_MIN = Math.max(1, SECONDS / FAULT_SECONDS_MAX);
    private static final long WRITES_MIN = (long) SECONDS * Integer.getInteger("consistency.writes", 20);
    private static final List<String> MORE_KEYS = words("consistency.zooCfg");
    private static final List<String> MORE_FLAGS = words("consistency.jvmFlags");

    private final List<ServerOptions> servers = new ArrayList<>();

    @TempDir
    Path directory;

    private static List<String> words(String property) {
        return Stream.of(System.getProperty(property, "").split(",")).filter(word -> !word.isEmpty()).toList();
    }

    private void settings(ServerOptions options) {
        servers.add(options);
        options.tickTimeMillis(500).set("initLimit", "20").set("syncLimit", "4").heapMegabytes(128);
        options.jvmFlag("-XX:+UseSerialGC").jvmFlag("-XX:TieredStopAtLevel=1");
        MORE_FLAGS.forEach(options::jvmFlag);
        for (String entry : MORE_KEYS) {
            int at = entry.indexOf('=');
            options.set(entry.substring(0, at), entry.substring(at + 1));
        }
    }

    private void configure(ServerOptions options, int round) {
        String policy = POLICIES.get(round);
        if (KIND != Kind.LOCKSTEP) {
            options.set("forceSync", policy.equals("durable") ? "yes" : "no");
            return;
        }
        options.set("fsyncPolicy", policy);
        if (round > 0) {
            boolean odd = round % 2 == 1;
            options.set("barrierPaths", odd ? LockWorker.LOCKS : RegisterWorker.REGISTERS).set("skipACL", odd ? "yes" : "no")
                    .set("DigestAuthenticationProvider.enabled", String.valueOf(!odd)).set("failureTimeout", odd ? "2000" : "1000");
            Stream.of("enforceQuota", "extendedTypesEnabled", "reconfigEnabled").forEach(key -> options.set(key, String.valueOf(odd)));
        }
    }

    private void rollingChange(Nemesis nemesis, ConsistencyRun run, int round) throws Exception {
        for (int server = 0; server < SERVERS; server++) {
            configure(servers.get(server), round);
            if (server == 1) {
                nemesis.chooseNext(Nemesis.Fault.KILL_ALL);
                nemesis.strike();
            } else {
                nemesis.restart(server);
            }
            run.awaitProgress();
        }
    }

    /** Every server has the last settings in force, has seen its digest match, and never had to replace its state. */
    private static void assertOneState(EnsembleProcesses ensemble) throws Exception {
        for (int server = 0; server < SERVERS; server++) {
            ServerProcess process = ensemble.server(server);
            String metrics = process.word("mntr");
            assertTrue(metrics.contains("zk_settings_differences\t0\n") && metrics.contains("zk_storage_set_aside\t0\n")
                    && !metrics.contains("zk_state_digests_compared\t0\n"), metrics);
        }
    }

    @Test
    void whatClientsSawIsExplainedByOneCorrectService() throws Exception {
        Place place = place();
        try (EnsembleProcesses ensemble = new EnsembleProcesses(KIND, SERVERS, place, directory, this::settings)) {
            servers.forEach(options -> configure(options, 0));
            ensemble.launch();
            ensemble.awaitServing(Nemesis.BACK_MAX);
            Nemesis nemesis = new Nemesis(ensemble, SEED);
            try (ConsistencyRun run = new ConsistencyRun(ensemble.addresses(), SEED)) {
                run.start();
                for (int round = 0; round < POLICIES.size(); round++) {
                    suffer(ensemble, nemesis, run, round);
                }
                // A slow machine takes longer for the work that there must be.
                long deadline = System.nanoTime() + PATIENCE.toNanos();
                while ((run.writes() < WRITES_MIN || !wasLocked(run)) && System.nanoTime() < deadline) {
                    strike(nemesis, run);
                }
                run.stop();
                List<String> violations = run.judge(KIND == Kind.LOCKSTEP);
                report(run, nemesis);
                assertEquals(List.of(), violations, ensemble::logTails);
                assertNotIdle(run, nemesis);
                if (KIND == Kind.LOCKSTEP) {
                    assertOneState(ensemble);
                }
                if (place == Place.SEPARATE_HOSTS) {
                    assertTrue(nemesis.partitions() >= POLICIES.size(), () -> "only " + nemesis.partitions() + " partitions");
                }
            }
        }
    }

    private static Place place() {
        String asked = System.getProperty("consistency.place", "separate");
        if (asked.equals("loopback")) {
            System.out.println("consistency.place=loopback: there are no partitions in this run");
            return Place.LOOPBACK;
        }
        assertEquals("separate", asked, "consistency.place must be separate or loopback");
        NetworkLab.unavailableReason().ifPresent(reason -> fail("Partitions need network namespaces (Linux, root and iproute2): "
                + reason + ". To run without partitions, pass -Dconsistency.place=loopback."));
        return Place.SEPARATE_HOSTS;
    }

    /** This policy's share of the time; it includes the change from the policy before. */
    private void suffer(EnsembleProcesses ensemble, Nemesis nemesis, ConsistencyRun run, int round) throws Exception {
        System.out.println("fsync policy " + POLICIES.get(round));
        long deadline = System.nanoTime() + SECONDS * 1_000_000_000L / POLICIES.size();
        if (round > 0) {
            rollingChange(nemesis, run, round);
        }
        if (ensemble.canCut()) {
            nemesis.chooseNext(Nemesis.Fault.CUT_FROM_PEERS); // the seed alone might choose no partition
        }
        // A slow machine takes longer for the faults that there must be.
        for (int faults = 0; System.nanoTime() < deadline || faults * POLICIES.size() < FAULTS_MIN; faults++) {
            strike(nemesis, run);
        }
    }

    private static void strike(Nemesis nemesis, ConsistencyRun run) throws Exception {
        Thread.sleep(CALM_MILLIS);
        nemesis.strike();
        run.awaitProgress();
    }

    private static void report(ConsistencyRun run, Nemesis nemesis) {
        for (Status status : Status.values()) {
            System.out.println(status + ": " + run.history().count(status));
        }
        System.out.println("holds " + run.history().holds().size() + ", fenced writes " + run.history().fencedWrites().size());
        System.out.println(nemesis.done() + ", partitions " + nemesis.partitions());
    }

    /** A run in which little happened proves little. */
    private static void assertNotIdle(ConsistencyRun run, Nemesis nemesis) {
        int faults = nemesis.done().values().stream().mapToInt(Integer::intValue).sum();
        assertTrue(faults >= FAULTS_MIN, () -> "only " + faults + " faults");
        assertTrue(run.writes() >= WRITES_MIN, () -> "only " + run.writes() + " writes");
        assertTrue(wasLocked(run), "no lock was ever held");
    }

    private static boolean wasLocked(ConsistencyRun run) {
        return !run.history().holds().isEmpty() && !run.history().fencedWrites().isEmpty();
    }
}
