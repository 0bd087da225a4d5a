package org.lockstep.rdma.guest;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.lockstep.rdma.verbs.QueuePairOptions;
import org.lockstep.rdma.verbs.RdmaPort;

/** What the tests know of the guest that they run in; {@code rdma/guest/init} makes it so. */
final class Guest {
    static final int TIMEOUT_MILLIS = 30_000;

    private Guest() {}

    /** With the default of 7 retries, Soft-RoCE never gives up on a peer that does not answer. */
    static final QueuePairOptions OPTIONS = new QueuePairOptions(256, 256, 256, 6, QueuePairOptions.SYSTEM_TRAFFIC_CLASS);

    static RdmaPort open() throws IOException {
        return RdmaPort.open(new InetSocketAddress("10.9.9.1", 0), OPTIONS);
    }

    /** Packets that the device has sent over RDMA. */
    static long packetsSent() throws IOException {
        return counter("rxe0", "sent_pkts");
    }

    static long counter(String device, String name) throws IOException {
        return Long.parseLong(Files.readString(Path.of("/sys/class/infiniband", device, "ports/1/hw_counters", name)).trim());
    }

    /** How many system calls of a kind, {@code syscr} or {@code syscw}, this thread has made: those that read or write files. */
    static long systemCalls(String kind) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/thread-self/io"))) {
            if (line.startsWith(kind + ": ")) {
                return Long.parseLong(line.substring(kind.length() + 2));
            }
        }
        throw new AssertionError("the kernel does not count " + kind);
    }

    /** Fails after a while. */
    static void await(String what, BooleanSupplier holds) {
        long deadline = System.nanoTime() + TIMEOUT_MILLIS * 1_000_000L;
        while (!holds.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("not within " + TIMEOUT_MILLIS + " ms: " + what);
            }
            Thread.onSpinWait();
        }
    }
}
