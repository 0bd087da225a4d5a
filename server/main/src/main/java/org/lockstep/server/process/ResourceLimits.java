package org.lockstep.server.process;

import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;

/**
 * The cgroup limits that the start script found, and the JVM flags that bin/jvm.bash chose for them.
 *
 * @param millicores the CPU limit, or {@link Long#MAX_VALUE}
 * @param mebibytes the memory limit, or {@link Long#MAX_VALUE}
 */
@NullMarked
public record ResourceLimits(long millicores, long mebibytes, String flags) {
    static final long UNLIMITED = Long.MAX_VALUE;

    /** What a server needs beside its heap and the collector's tables, as in bin/jvm.bash. */
    private static final long NATIVE_MEBIBYTES = 128;
    /** The scratch servers' buffers and threads, and their files, which count if they are in a tmpfs. */
    private static final long WARM_UP_MEBIBYTES = 96;

    public static ResourceLimits ofThisProcess() {
        return new ResourceLimits(
                Long.getLong("lockstep.limits.millicores", UNLIMITED),
                Long.getLong("lockstep.limits.mebibytes", UNLIMITED),
                System.getProperty("lockstep.limits.flags", "").replace(',', ' '));
    }

    /** Empty if there are no limits. */
    public Optional<String> summary() {
        return millicores == UNLIMITED && mebibytes == UNLIMITED
                ? Optional.empty()
                : Optional.of(amounts() + "; JVM flags added: " + (flags.isEmpty() ? "none" : flags));
    }

    /** Whether the memory limit has room for a warm-up beside a full heap of this size. */
    public boolean hasRoomToWarmUp(long heapBytes) {
        long heap = heapBytes >> 20;
        return heap + heap / 16 + NATIVE_MEBIBYTES + WARM_UP_MEBIBYTES <= mebibytes;
    }

    String amounts() {
        StringJoiner limits = new StringJoiner(" and ").setEmptyValue("none");
        if (millicores != UNLIMITED) {
            limits.add(millicores + " millicores");
        }
        if (mebibytes != UNLIMITED) {
            limits.add(mebibytes + " MiB");
        }
        return limits.toString();
    }

    public Optional<String> heapWarning() {
        long heap = Runtime.getRuntime().maxMemory() >> 20;
        return heap < mebibytes
                ? Optional.empty()
                : Optional.of("The heap may grow to " + heap + " MiB, but the memory limit is " + mebibytes
                        + " MiB: the kernel will kill this server if its clients need that much."
                        + " Raise the limit, or lower the heap (-Xmx or ZK_SERVER_HEAP) to half of it");
    }
}
