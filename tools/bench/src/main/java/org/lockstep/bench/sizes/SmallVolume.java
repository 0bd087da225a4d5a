package org.lockstep.bench.sizes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.models.CloudVolumes;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Service;

/** Counts the writes that servers with default settings accept on ext4 volumes of 100 MiB, up to the first error. */
@NullMarked
public final class SmallVolume {
    public static final String NAME = "small-volume";

    private static final int MEBIBYTES = 100;
    private static final int ZNODES = 20_000;
    private static final int BATCH = 1000;
    private static final int REQUIRED_PASSES = 10;
    private static final int MAX_PASSES = 25;
    private static final int TIMEOUT_MILLIS = 30_000;

    private final Contender contender;
    private int accepted;

    private interface Load {
        void run(BenchClient client) throws IOException;
    }

    private SmallVolume(Contender contender) {
        this.contender = contender;
    }

    public static void measure(Contender contender) throws IOException {
        new SmallVolume(contender).run();
    }

    private void run() throws IOException {
        String overwrites = "20,000 znodes of 200 bytes overwritten, of " + MAX_PASSES;
        count(overwrites, "times", Target.valueAtLeast(REQUIRED_PASSES), this::overwrite);
        count("creates of 200 bytes", "writes", Target.valueAtLeast(ZNODES), client -> fill(client, 200, BATCH));
        count("creates of 100 kB", "writes", Target.none(), client -> fill(client, 100_000, 1));
    }

    private void overwrite(BenchClient client) throws IOException {
        byte[] data = randomData(200);
        client.putAll("/n", ZNODES, data);
        for (; accepted < MAX_PASSES; accepted++) {
            client.setAll("/n", ZNODES, data);
        }
    }

    private void fill(BenchClient client, int dataBytes, int batch) throws IOException {
        byte[] data = randomData(dataBytes);
        while (true) {
            client.putAll("/n" + accepted + "-", batch, data);
            accepted += batch;
        }
    }

    private void count(String label, String unit, Target target, Load load) throws IOException {
        Path directory = Files.createTempDirectory(contender.directory(), NAME);
        accepted = 0;
        try (CloudVolumes volumes =
                        CloudVolumes.unthrottled(directory, contender.options().servers(), MEBIBYTES);
                Service service = contender.start(volumes::attach)) {
            BenchClient client = new BenchClient(service.address(0), TIMEOUT_MILLIS);
            try (client) {
                load.run(client);
            } catch (IOException e) {
                contender.log("%s ended with %.0f MiB in use: %s", label, volumes.usedMebibytes(0), e);
            }
            contender.add(contender.board().row("100 MiB: " + label, unit, target), accepted);
            contender
                    .board()
                    .row("100 MiB: loads after which no session opens", "times", Target.valueAtMost(0))
                    .count(contender.isBaseline(), opensSession(service) ? 0 : 1);
        }
    }

    private static boolean opensSession(Service service) {
        try {
            new BenchClient(service.address(0), TIMEOUT_MILLIS).close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static byte[] randomData(int bytes) {
        byte[] data = new byte[bytes];
        new Random(1).nextBytes(data);
        return data;
    }
}
