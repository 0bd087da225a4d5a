package org.lockstep.bench.small;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.MixMeter;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.load.Workload;
import org.lockstep.bench.machine.Cgroups;
import org.lockstep.bench.machine.CpuUsage;
import org.lockstep.bench.machine.PeerSegments;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.ScriptedEnsemble;
import org.lockstep.bench.scenarios.SingleWriter;
import org.lockstep.bench.servers.Phase;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.sizes.IoThreadCost;
import org.lockstep.bench.support.Sleep;

/** Measures three small servers that their own script has just started: idle, and under a light load. */
@NullMarked
public final class SmallInstallation {
    public static final int HEAP_MEGABYTES = 512;
    public static final String START = "start until all three serve";
    public static final String IDLE = "idle";

    static final int SERVERS = 3;
    private static final int ZNODES = 5000;
    private static final int SESSIONS = 1000;
    private static final int RATE = 200;
    private static final int READ_PERCENT = 50;
    private static final int DEPTH = 1000;
    private static final String LIGHT_LOAD = RATE + " requests a second: ";
    private static final String MILLICORES = "millicores";
    private static final String PER_WRITE = "per write";

    private final Contender contender;
    private final IntFunction<List<String>> commandPrefix;

    private SmallInstallation(Contender contender, IntFunction<List<String>> commandPrefix) {
        this.contender = contender;
        this.commandPrefix = commandPrefix;
    }

    public static void measure(Contender contender) throws IOException {
        SmallInstallation installation = new SmallInstallation(contender, server -> List.of());
        installation.ensembles();
        installation.standalone();
    }

    public static void measureLimited(Contender contender) throws IOException {
        try (Cgroups limits = Cgroups.withCpuLimit(SERVERS, Pod.QUARTER_CORE.cores())) {
            SmallInstallation installation = new SmallInstallation(contender, limits::commandPrefix);
            try (ScriptedEnsemble ensemble = installation.prepare(SERVERS, "start")) {
                contender.add(START, "s", ensemble.start());
                installation.createZnodes(ensemble);
                installation.lightLoad(ensemble, LIGHT_LOAD, installation.seconds(Phase.LIMITED_200));
            }
        }
    }

    /** Each start has new servers. The writer gets its own, because it would warm up the code for the light load. */
    private void ensembles() throws IOException {
        boolean hasWriter = seconds(Phase.WRITER) > 0;
        int starts = Math.max(contender.options().rounds(), hasWriter && seconds(Phase.RATE_200) > 0 ? 2 : 1);
        for (int start = 1; start <= starts; start++) {
            try (ScriptedEnsemble ensemble = prepare(SERVERS, "start" + start)) {
                contender.add(START, "s", ensemble.start());
                boolean writes = hasWriter && start == 1;
                if (writes || start == starts) {
                    createZnodes(ensemble);
                }
                if (writes) {
                    singleWriter(ensemble, SingleWriter.COLD);
                }
                if (start == starts) {
                    lightLoad(ensemble, LIGHT_LOAD, seconds(Phase.RATE_200));
                    idle(ensemble, IDLE, Phase.IDLE);
                    idleSessions(ensemble);
                    repeatWhenWarm(ensemble);
                }
            }
        }
    }

    private void repeatWhenWarm(ScriptedEnsemble ensemble) throws IOException {
        if (seconds(Phase.SATURATE) == 0) {
            return;
        }
        Bench.run(BenchOptions.of(ensemble.addresses(), Op.MIX)
                .withReadPercent(READ_PERCENT)
                .withTimes(seconds(Phase.SATURATE), 0));
        lightLoad(ensemble, SingleWriter.WARM + ", " + LIGHT_LOAD, seconds(Phase.RATE_200));
        singleWriter(ensemble, SingleWriter.WARM);
    }

    private void singleWriter(ScriptedEnsemble ensemble, String label) throws IOException {
        double window = seconds(Phase.WRITER) / (2 * SERVERS);
        if (window > 0) {
            SingleWriter.measure(contender, ensemble.addresses(), label, SERVERS, window);
        }
    }

    private void lightLoad(ScriptedEnsemble ensemble, String label, double seconds) throws IOException {
        if (seconds == 0) {
            return;
        }
        BenchOptions load = load(contender, ensemble).withTimes(seconds, 0);
        MixMeter meter = new MixMeter(load);
        PeerSegments segments = countSegments(ensemble);
        CpuUsage usage = new CpuUsage(ensemble.pids());
        Bench.runPrepared(load, meter);
        contender.add(label + "CPU", MILLICORES, usage.millicores());
        contender.add(label + "p50 of reads", "ms", meter.medianGetMillis());
        contender.add(label + "p50 of writes", "ms", meter.setMillis(50));
        contender.add(label + "p99 of writes", "ms", meter.setMillis(99));
        double writes = Math.max(1, meter.sets());
        contender.add(label + "wake-ups of all servers", PER_WRITE, usage.wakeUps() / writes);
        if (segments != null) {
            contender.add(label + "TCP segments between servers", PER_WRITE, segments.sent() / writes);
        }
    }

    private @Nullable PeerSegments countSegments(ScriptedEnsemble ensemble) {
        try {
            return new PeerSegments(ensemble.pids());
        } catch (IOException e) {
            contender.log("TCP segments are not counted, which needs ss from iproute2: %s", e);
            return null;
        }
    }

    private void idleSessions(ScriptedEnsemble ensemble) throws IOException {
        if (seconds(Phase.SESSIONS) == 0) {
            return;
        }
        int count = contender.options().scenarios().scaled(SESSIONS);
        try (IdleSessions sessions = new IdleSessions(count)) {
            sessions.open(ensemble.addresses());
            idle(ensemble, String.format(Locale.ROOT, "%,d idle sessions", count), Phase.SESSIONS);
        }
    }

    private void standalone() throws IOException {
        if (seconds(Phase.STANDALONE) == 0) {
            return;
        }
        try (ScriptedEnsemble server = prepare(1, "standalone")) {
            server.start();
            createZnodes(server);
            CpuUsage usage = watch(server, Phase.STANDALONE);
            double mainThread = usage.millicores(IoThreadCost.MAIN_THREAD);
            contender.add("idle standalone server: CPU", MILLICORES, usage.millicores());
            if (contender.side() != Side.APACHE) {
                contender.add("idle standalone server: CPU of the main thread", MILLICORES, mainThread);
            }
        }
    }

    private void idle(ScriptedEnsemble ensemble, String label, Phase phase) throws IOException {
        if (seconds(phase) == 0) {
            return;
        }
        CpuUsage usage = watch(ensemble, phase);
        contender.add(label + ": CPU", MILLICORES, usage.millicores());
        contender.add(label + ": wake-ups", "per second", usage.wakeUpsPerSecond());
        contender.add(label + ": private memory", "MiB", ensemble.privateMebibytes());
    }

    /** Lets the servers settle, and returns at the end of the phase. */
    private CpuUsage watch(ScriptedEnsemble ensemble, Phase phase) throws IOException {
        Sleep.millis((int) (seconds(Phase.QUIET) * 1000));
        CpuUsage usage = new CpuUsage(ensemble.pids());
        Sleep.millis((int) (seconds(phase) * 1000));
        return usage;
    }

    private ScriptedEnsemble prepare(int servers, String name) throws IOException {
        String logName = contender.directory().getFileName() + "-" + name;
        return new ScriptedEnsemble(
                contender, contender.jvm().withHeap(HEAP_MEGABYTES), servers, logName, commandPrefix);
    }

    private void createZnodes(ScriptedEnsemble ensemble) throws IOException {
        Workload.prepare(load(contender, ensemble), "");
    }

    /** 200 requests a second, half of them writes. */
    static BenchOptions load(Contender contender, ScriptedEnsemble ensemble) {
        return BenchOptions.of(ensemble.addresses(), Op.MIX)
                .withKeys(contender.options().scenarios().scaled(ZNODES), BenchOptions.VALUE_BYTES)
                .withShape(SERVERS, DEPTH)
                .withReadPercent(READ_PERCENT)
                .withRate(RATE);
    }

    private double seconds(Phase phase) {
        return contender.plan().seconds(phase);
    }
}
