package org.lockstep.server.admin;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.CompilationMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.metrics.OptionalFacility;

/** The metrics of the JVM and the process, under the names of ZooKeeper's Prometheus provider in 3.9 and 3.10. */
@NullMarked
public final class JvmMetrics {
    private static final double MILLIS_PER_SECOND = 1e3;
    private static final double NANOS_PER_SECOND = 1e9;
    private static final Path PROCESS_STATUS = Path.of("/proc/self/status");

    /** Receives the metrics. */
    public interface Sink {
        /** Begins a metric of a Prometheus type. Its samples follow. */
        void metric(String name, String type, String help);

        /**
         * @param labels as Prometheus has them between braces; empty for none
         * @param value always a Long, or always a Double, for one name
         */
        void sample(String name, String labels, Number value);
    }

    private final Sink sink;

    private JvmMetrics(Sink sink) {
        this.sink = sink;
    }

    public static void collect(Sink sink) {
        JvmMetrics metrics = new JvmMetrics(sink);
        metrics.process();
        metrics.memory("used", MemoryUsage::getUsed);
        metrics.memory("committed", MemoryUsage::getCommitted);
        metrics.memory("max", MemoryUsage::getMax);
        metrics.memory("init", MemoryUsage::getInit);
        metrics.garbageCollection();
        metrics.bufferPools("used_bytes", "Memory used by", BufferPoolMXBean::getMemoryUsed);
        metrics.bufferPools("capacity_bytes", "Capacity of", BufferPoolMXBean::getTotalCapacity);
        metrics.bufferPools("used_buffers", "Buffers in", BufferPoolMXBean::getCount);
        metrics.threads();
        metrics.runtime();
    }

    private void process() {
        double start = ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS_PER_SECOND;
        single("process_start_time_seconds", "gauge", "Process start, Unix time", start);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            single(
                    "process_cpu_seconds_total",
                    "counter",
                    "CPU time used",
                    unix.getProcessCpuTime() / NANOS_PER_SECOND);
            long openFiles = OptionalFacility.PROCESS_STATISTICS
                    .attempt(unix::getOpenFileDescriptorCount)
                    .orElse(-1L);
            if (openFiles >= 0) {
                gauge("process_open_fds", "Open files", openFiles);
            }
            gauge("process_max_fds", "Open file limit", unix.getMaxFileDescriptorCount());
        }
        for (String line : processStatus()) {
            if (line.startsWith("VmRSS:")) {
                gauge("process_resident_memory_bytes", "Resident memory, mapped files included", bytesOf(line));
            } else if (line.startsWith("VmSize:")) {
                gauge("process_virtual_memory_bytes", "Virtual memory", bytesOf(line));
            }
        }
    }

    private static List<String> processStatus() {
        return OptionalFacility.PROCESS_STATISTICS
                .attempt(() -> Files.readAllLines(PROCESS_STATUS, StandardCharsets.ISO_8859_1))
                .orElse(List.of());
    }

    /** Parses a line such as {@code VmRSS: 1234 kB}. */
    private static long bytesOf(String line) {
        return Long.parseLong(line.split("\\s+")[1]) * 1024;
    }

    private void memory(String what, ToLongFunction<MemoryUsage> part) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        for (String name : List.of("jvm_memory_bytes_" + what, "jvm_memory_" + what + "_bytes")) {
            sink.metric(name, "gauge", "JVM memory by area: " + what);
            sink.sample(name, label("area", "heap"), part.applyAsLong(memory.getHeapMemoryUsage()));
            sink.sample(name, label("area", "nonheap"), part.applyAsLong(memory.getNonHeapMemoryUsage()));
        }
        for (String name : List.of("jvm_memory_pool_bytes_" + what, "jvm_memory_pool_" + what + "_bytes")) {
            pools(name, "JVM memory by pool: " + what, MemoryPoolMXBean::getUsage, part);
        }
        pools(
                "jvm_memory_pool_collection_" + what + "_bytes",
                "JVM memory by pool after its last collection: " + what,
                MemoryPoolMXBean::getCollectionUsage,
                part);
    }

    private void pools(
            String name,
            String help,
            Function<MemoryPoolMXBean, @Nullable MemoryUsage> usageOf,
            ToLongFunction<MemoryUsage> part) {
        sink.metric(name, "gauge", help);
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            MemoryUsage usage = usageOf.apply(pool);
            if (usage != null) {
                sink.sample(name, label("pool", pool.getName()), part.applyAsLong(usage));
            }
        }
    }

    private void garbageCollection() {
        long pauses = 0;
        long pauseMillis = 0;
        sink.metric("jvm_gc_collection_seconds", "summary", "Time spent in garbage collection");
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            String label = label("gc", collector.getName());
            sink.sample("jvm_gc_collection_seconds_count", label, collector.getCollectionCount());
            sink.sample("jvm_gc_collection_seconds_sum", label, collector.getCollectionTime() / MILLIS_PER_SECOND);
            if (!collector.getName().endsWith("Cycles")) { // the concurrent work of ZGC and Shenandoah
                pauses += collector.getCollectionCount();
                pauseMillis += collector.getCollectionTime();
            }
        }
        sink.metric("jvm_pause_time_ms", "summary", "Garbage collection pauses");
        sink.sample("jvm_pause_time_ms_count", "", pauses);
        sink.sample("jvm_pause_time_ms_sum", "", pauseMillis);
        String allocated = "jvm_memory_pool_allocated_bytes_total";
        sink.metric(allocated, "counter", "Bytes allocated in a memory pool");
        PoolAllocations.totals().forEach((pool, bytes) -> sink.sample(allocated, label("pool", pool), bytes));
    }

    private void bufferPools(String what, String help, ToLongFunction<BufferPoolMXBean> part) {
        String name = "jvm_buffer_pool_" + what;
        sink.metric(name, "gauge", help + " off-heap buffer pools");
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            sink.sample(name, label("pool", pool.getName()), part.applyAsLong(pool));
        }
    }

    private void threads() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        gauge("jvm_threads_current", "Live threads", threads.getThreadCount());
        gauge("jvm_threads_daemon", "Daemon threads", threads.getDaemonThreadCount());
        gauge("jvm_threads_peak", "Peak thread count", threads.getPeakThreadCount());
        single("jvm_threads_started_total", "counter", "Threads started", threads.getTotalStartedThreadCount());
        int deadlocked = count(threads.findDeadlockedThreads());
        gauge("jvm_threads_deadlocked", "Deadlocked threads", deadlocked);
        gauge(
                "jvm_threads_deadlocked_monitor",
                "Threads deadlocked on monitors",
                deadlocked == 0 ? 0 : count(threads.findMonitorDeadlockedThreads())); // each search pauses the JVM
        List<Thread.State> states = new ArrayList<>();
        for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
            if (thread != null) { // it may have ended meanwhile
                states.add(thread.getThreadState());
            }
        }
        sink.metric("jvm_threads_state", "gauge", "Threads by state");
        Arrays.stream(Thread.State.values())
                .forEach(state -> sink.sample(
                        "jvm_threads_state",
                        label("state", state.name()),
                        states.stream().filter(state::equals).count()));
    }

    private static int count(long @Nullable [] threadIds) {
        return threadIds == null ? 0 : threadIds.length;
    }

    @SuppressWarnings("deprecation") // finalization
    private void runtime() {
        int unfinalized = ManagementFactory.getMemoryMXBean().getObjectPendingFinalizationCount();
        gauge("jvm_memory_objects_pending_finalization", "Objects that wait for their finalizer", unfinalized);
        ClassLoadingMXBean classes = ManagementFactory.getClassLoadingMXBean();
        gauge("jvm_classes_loaded", "Loaded classes", classes.getLoadedClassCount());
        gauge("jvm_classes_currently_loaded", "Loaded classes", classes.getLoadedClassCount());
        single("jvm_classes_loaded_total", "counter", "Classes ever loaded", classes.getTotalLoadedClassCount());
        single("jvm_classes_unloaded_total", "counter", "Classes unloaded", classes.getUnloadedClassCount());
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        double compiled = compiler == null ? 0 : compiler.getTotalCompilationTime() / MILLIS_PER_SECOND;
        single("jvm_compilation_time_seconds_total", "counter", "Time spent in compilation", compiled);
        String labels = String.join(
                ",",
                label("version", System.getProperty("java.runtime.version", "")),
                label("vendor", System.getProperty("java.vm.vendor", "")),
                label("runtime", System.getProperty("java.runtime.name", "")));
        for (String name : List.of("jvm_info", "jvm_runtime_info")) {
            sink.metric(name, "gauge", "JVM version info");
            sink.sample(name, labels, 1L);
        }
    }

    private void gauge(String name, String help, long value) {
        single(name, "gauge", help, value);
    }

    private void single(String name, String type, String help, Number value) {
        sink.metric(name, type, help);
        sink.sample(name, "", value);
    }

    /** Formats a Prometheus label, whatever its value contains. */
    public static String label(String name, String value) {
        return name + "=\"" + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + "\"";
    }
}
