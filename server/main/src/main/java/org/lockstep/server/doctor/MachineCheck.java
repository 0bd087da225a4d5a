package org.lockstep.server.doctor;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import org.lockstep.server.process.ResourceLimits;
import org.lockstep.wire.door.FileReserve;

/** Memory, open files and the clock. The limits of a container count as the machine's. */
final class MachineCheck {
    private static final int FILES_MIN = 4096;

    private MachineCheck() {}

    static void run(Report report) {
        ResourceLimits limits = ResourceLimits.ofThisProcess();
        limits.summary().ifPresent(summary -> report.ok("limits", summary));
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            memory(Runtime.getRuntime().maxMemory() >> 20, Math.min(system.getTotalMemorySize() >> 20, limits.mebibytes()), report);
            files(system.getMaxFileDescriptorCount(), report);
        }
        clock(report);
    }

    static void memory(long heapMegabytes, long allMegabytes, Report report) {
        String line = "the heap is " + heapMegabytes + " MiB of " + allMegabytes + " MiB total memory";
        if (heapMegabytes > allMegabytes * 3 / 4) {
            report.warn("memory", line + ": too little is left for buffers and the page cache, and the kernel may kill"
                    + " the server; set ZK_SERVER_HEAP to at most half of the total");
        } else {
            report.ok("memory", line);
        }
    }

    static void files(long max, Report report) {
        String line = "the limit is " + max + ", of which " + FileReserve.size(max) + " are reserved for storage and peers";
        if (max < FILES_MIN) {
            report.warn("open files", line + ", and each client needs one; raise ulimit -n");
        } else {
            report.ok("open files", line);
        }
    }

    /** Sessions do not depend on it; the times of znodes do, and when TTL nodes go. */
    private static void clock(Report report) {
        String answer = "";
        try {
            Process process = new ProcessBuilder("timedatectl", "show", "-p", "NTPSynchronized", "--value").start();
            answer = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).trim();
        } catch (IOException e) {
            // no systemd here
        }
        switch (answer) {
            case "yes" -> report.ok("clock", "synchronized by NTP");
            case "no" -> report.warn("clock", "not synchronized, so znode timestamps and TTL expiry may be wrong; enable NTP");
            default -> report.ok("clock", "not checked: timedatectl gave no answer");
        }
    }
}
