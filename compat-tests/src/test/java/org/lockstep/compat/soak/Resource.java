package org.lockstep.compat.soak;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.ServerProcess;

/** What a server could leak, and by how much it may grow in half an hour all the same. */
enum Resource {
    /** Live objects, after a full collection. */
    HEAP_KB(3 * 1024),
    /** Anonymous memory outside the heap. The compilers go on adding a little. */
    NATIVE_KB(24 * 1024),
    DESCRIPTORS(12),
    MAPS(30),
    THREADS(4),
    /** Without the reserve file. Segments and obsolete values come and go in steps of 32 MiB. */
    DISK_KB(96 * 1024);

    private static final Pattern HEAP = Pattern.compile("used (\\d+)K \\[0x(\\p{XDigit}+), 0x(\\p{XDigit}+)\\)");
    private static final Pattern MAPPING = Pattern.compile("(\\p{XDigit}+)-\\p{XDigit}+ ");

    private final long allowance;

    Resource(long allowance) {
        this.allowance = allowance;
    }

    long allowance() {
        return allowance;
    }

    static Map<Resource, Long> measure(Server server) throws IOException {
        Path process = Path.of("/proc/" + server.pid());
        Map<Resource, Long> usage = new EnumMap<>(Resource.class);
        // Before the collection, which would release what the server has forgotten to close.
        usage.put(DESCRIPTORS, (long) process.resolve("fd").toFile().list().length);
        usage.put(THREADS, (long) process.resolve("task").toFile().list().length);
        usage.put(MAPS, (long) Files.readAllLines(process.resolve("maps")).size());
        String report = jcmd(server, "GC.run\nGC.heap_info\nSystem.trim_native_heap");
        Matcher heap = HEAP.matcher(report);
        assertTrue(heap.find(), report);
        usage.put(HEAP_KB, Long.parseLong(heap.group(1)));
        usage.put(NATIVE_KB, anonymousOutside(process, address(heap.group(2)), address(heap.group(3))));
        // du fails if a file vanishes meanwhile, but still prints the sum.
        String du = "du -sk --exclude=lockstep.reserve \"$0\" 2>/dev/null | cut -f 1";
        String size = Command.output("sh", "-c", du, server.dataDir().toString());
        usage.put(DISK_KB, Long.parseLong(size));
        return usage;
    }

    private static String jcmd(Server server, String commands) throws IOException {
        return Command.output(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-Dsun.tools.attach.attachTimeout=" + ServerProcess.PATIENCE.toMillis(),
                String.valueOf(server.pid()),
                commands);
    }

    private static long anonymousOutside(Path process, long from, long to) throws IOException {
        long kilobytes = 0;
        long start = 0;
        for (String line : Files.readAllLines(process.resolve("smaps"))) {
            Matcher mapping = MAPPING.matcher(line);
            if (mapping.lookingAt()) {
                start = address(mapping.group(1));
            } else if ((start < from || start >= to) && line.startsWith("Anonymous:")) {
                kilobytes += Long.parseLong(line.replaceAll("\\D", ""));
            }
        }
        return kilobytes;
    }

    private static long address(String hex) {
        return Long.parseUnsignedLong(hex, 16);
    }
}
