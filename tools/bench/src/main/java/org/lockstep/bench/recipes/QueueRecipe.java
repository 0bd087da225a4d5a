package org.lockstep.bench.recipes;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.client.BulkWriter;
import org.lockstep.bench.load.ChurnTree;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Service;

/**
 * Measures whether a queue slows down once many items have passed through it, as it does in a store whose listings
 * must skip deleted znodes. The queue lives beside a large tree.
 */
@NullMarked
public final class QueueRecipe {
    private static final String QUEUE = "/busy-queue";
    private static final int MEASURED_LENGTH = 100;
    private static final int TIMEOUT_MILLIS = 30_000;

    private final Contender contender;
    private final BenchClient client;
    private final SplittableRandom random = new SplittableRandom(1);

    private QueueRecipe(Contender contender, BenchClient client) {
        this.contender = contender;
        this.client = client;
    }

    public static void measure(Contender contender) throws IOException {
        try (Service service = contender.start()) {
            new ChurnTree(service.addresses()).growTo(contender.plan().znodes());
            try (BenchClient client = new BenchClient(service.addresses().get(0), TIMEOUT_MILLIS)) {
                client.createPath(QUEUE);
                new QueueRecipe(contender, client).measure();
            }
        }
    }

    private void measure() throws IOException {
        itemsPerSecond(contender.options().warmupSeconds());
        rounds("consumer of a new queue");
        long startNanos = System.nanoTime();
        int items = contender.plan().queueItems();
        for (int left = items; left > 0; left -= contender.plan().queueBacklog()) {
            produce(Math.min(left, contender.plan().queueBacklog()));
            consumeInBulk();
        }
        contender.log("%,d items passed in %.1f s", items, (System.nanoTime() - startNanos) / 1e9);
        rounds(String.format(Locale.ROOT, "consumer after %,d items", items));
    }

    private void rounds(String label) throws IOException {
        for (int round = 0; round < contender.options().rounds(); round++) {
            contender.add(label, "items/s", itemsPerSecond(contender.options().seconds()));
        }
    }

    /** The consumer lists the queue, gets the first item and deletes it. The time for refills does not count. */
    private double itemsPerSecond(double seconds) throws IOException {
        long items = 0;
        long nanos = 0;
        do {
            produce(MEASURED_LENGTH);
            long startNanos = System.nanoTime();
            for (int i = 0; i < MEASURED_LENGTH; i++) {
                String first = QUEUE + "/" + Collections.min(client.children(QUEUE));
                if (client.getData(first) == null) {
                    throw new IOException(first + " was listed, but does not exist");
                }
                client.delete(first);
            }
            nanos += System.nanoTime() - startNanos;
            items += MEASURED_LENGTH;
        } while (nanos < seconds * 1e9);
        return items * 1e9 / nanos;
    }

    private void produce(int items) throws IOException {
        byte[] value = new byte[ChurnTree.VALUE_BYTES];
        try (BulkWriter bulk = client.bulk()) {
            for (int i = 0; i < items; i++) {
                random.nextBytes(value);
                bulk.createSequential(QUEUE + "/item-", value);
            }
        }
    }

    /** Leaves the same history as the consumer, which would need many minutes. */
    private void consumeInBulk() throws IOException {
        List<String> names = client.children(QUEUE);
        Collections.sort(names);
        try (BulkWriter bulk = client.bulk()) {
            for (String name : names) {
                bulk.delete(QUEUE + "/" + name);
            }
        }
    }
}
