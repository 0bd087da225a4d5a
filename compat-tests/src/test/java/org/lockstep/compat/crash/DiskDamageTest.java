package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.compat.servers.FastStart;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.fsync.FsyncPolicy;

/**
 * The disk of one server is damaged while all are down, after a kill of all under load: nothing that was acknowledged
 * may be missing on any of them, and every one must serve again, without help. {@code -Ddamage.rounds=N}, {@code -Ddamage.seed=N}
 * and {@code -Ddamage.policy=no-sync} make it longer and different; each failure names the seed that repeats it.
 */
@Tag("slow")
class DiskDamageTest {
    private static final int ROUNDS = Integer.getInteger("damage.rounds", 8);
    private static final int LAST_ROUNDS = Integer.getInteger("damage.lastRounds", 3);
    private static final long SEED = Long.getLong("damage.seed", 1);
    private static final FsyncPolicy POLICY = FsyncPolicy.ofKey(System.getProperty("damage.policy", "durable"));
    private static final int WRITES = 300;
    private static final long ROUND_SECONDS_MAX = 300;

    private static final Map<String, KilledEnsemble> KILLED = new HashMap<>();

    private static Path scratch;

    @BeforeAll
    static void makeScratch() throws IOException {
        scratch = ScratchDirectory.create("lockstep-damage");
    }

    @AfterAll
    static void removeScratch() throws IOException {
        KILLED.clear();
        DirectoryReplacement.deleteTree(scratch);
    }

    /** The states on the medium have everything, so the log with the damage is behind them. */
    @Tag("release")
    @Test
    void aDamagedLastRecordBehindTheStatesStopsNobody() throws Exception {
        runAll("rested", 3, true, 3, "last");
    }

    /** Killed under load: what the last record holds is in no state on the medium. */
    @Test
    void aDamagedLastRecordLosesNothing() throws Exception {
        runAll("last", 3, false, LAST_ROUNDS, "last");
    }

    @Test
    void oneDamagedDiskOfThreeLosesNothingAndStopsNobody() throws Exception {
        runAll("three", 3, false, ROUNDS, "random");
    }

    @Test
    void aServerAloneLosesNothingOrSaysWhy() throws Exception {
        runAll("alone", 1, false, ROUNDS, "random");
    }

    private void runAll(String name, int size, boolean rests, int rounds, String which) throws Exception {
        KilledEnsemble killed = killed(size, rests);
        List<String> broken = new ArrayList<>();
        Path output = Files.createDirectories(Path.of("target", "damage")).resolve(name + "-" + SEED + ".log");
        Files.deleteIfExists(output);
        long next = SEED;
        while (next < SEED + rounds) {
            Process process = start(killed, next, SEED + rounds - next, which, output);
            next = await(process, output, broken);
        }
        Files.readAllLines(output).stream().filter(line -> line.matches("(ROUND|KEPT|BROKEN|SAYS).*"))
                .forEach(System.out::println);
        assertEquals(List.of(), broken, "of " + rounds + " rounds; see " + output);
    }

    /** Rounds damage only copies, so tests can share the original. */
    private static KilledEnsemble killed(int size, boolean rests) throws Exception {
        String name = "killed-" + size + (rests ? "-rested" : "");
        if (!KILLED.containsKey(name)) {
            KILLED.put(name, KilledEnsemble.make(Files.createTempDirectory(scratch, name), size, POLICY, WRITES, rests));
        }
        return KILLED.get(name);
    }

    private Process start(KilledEnsemble killed, long seed, long rounds, String which, Path output) throws IOException {
        Path own = Files.createDirectories(scratch.resolve("round"));
        DirectoryReplacement.deleteTree(own);
        Files.createDirectories(own);
        List<String> flags = List.of("-Xmx512m",
                "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-CreateCoredumpOnCrash",
                "-XX:ErrorFile=" + output.toAbsolutePath().resolveSibling("hs_err_%p.log"),
                "--add-opens", "java.base/java.nio=ALL-UNNAMED", "--add-opens", "java.base/sun.nio.ch=ALL-UNNAMED",
                "-Dlogback.configurationFile=" + ImageCheckers.logging(scratch, "INFO"));
        List<String> command = FastStart.ofTestClasses().command(flags, DamageRounds.class.getName(), killed.directory().toString(),
                String.valueOf(killed.size()), killed.policy().key(), own.toString(),
                String.valueOf(seed), String.valueOf(rounds), which);
        return new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile())).start();
    }

    /** Waits as long as rounds come to their end; returns the next seed: a round that took its process down is over. */
    private static long await(Process process, Path output, List<String> broken) throws Exception {
        try {
            long size = -1;
            while (!process.waitFor(ROUND_SECONDS_MAX, TimeUnit.SECONDS)) {
                long now = Files.size(output);
                assertEquals(true, now > size, "nothing new in " + output);
                size = now;
            }
        } finally {
            process.destroyForcibly().waitFor();
        }
        String round = "";
        boolean over = true;
        broken.clear();
        for (String line : Files.readAllLines(output)) {
            if (line.startsWith("ROUND")) {
                if (!over) {
                    broken.add(round + ": the process died");
                }
                round = line;
                over = false;
            } else if (line.startsWith("BROKEN")) {
                broken.add(round + ": " + line);
                over = true;
            } else if (line.startsWith("KEPT")) {
                over = true;
            }
        }
        if (round.isEmpty()) {
            throw new IOException("the rounds did not begin, see " + output);
        }
        if (!over) {
            broken.add(round + ": the process died with " + process.exitValue());
        }
        return Long.parseLong(round.split(" ")[1]) + 1;
    }
}
