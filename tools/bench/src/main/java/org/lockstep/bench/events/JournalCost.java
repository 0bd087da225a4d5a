package org.lockstep.bench.events;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.machine.Processors;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.Side;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Saturates two Lockstep servers or ensembles with writes in turn. Only one of them keeps the event journal. They swap
 * roles halfway, because two identical processes can differ by more than the journal costs.
 */
@NullMarked
public final class JournalCost {
    private static final String SETTING = "eventJournalBytes";
    private static final double CREATE_WARMUP_SHARE = 0.4;
    private static final int CONNECTIONS = 16;
    private static final int DEPTH = 16;
    private static final double SETTLE_SECONDS = 0.3;
    private static final double IDLE_WAIT_SECONDS = 1;

    private final Contender contender;
    private Service off;
    private Service on;

    private record Rates(double off, double on) {}

    private JournalCost(Contender contender, Service off, Service on) {
        this.contender = contender;
        this.off = off;
        this.on = on;
    }

    public static void measure(Contender contender) throws IOException {
        Side side = contender.side();
        if (side != Side.LOCKSTEP) {
            throw new IOException(side.title() + " cannot be measured here: this topic compares Lockstep with itself");
        }
        try (Service off = contender.start(server -> server.heedingHangup().set(SETTING, "0"));
                Service on = contender.start(ServerOptions::heedingHangup)) {
            JournalCost cost = new JournalCost(contender, off, on);
            double warmupSeconds = contender.options().warmupSeconds();
            cost.compare("set", Op.SET, warmupSeconds);
            // Creates come last, because they grow the tree.
            cost.compare("create", Op.CREATE, warmupSeconds * CREATE_WARMUP_SHARE);
        }
    }

    private void compare(String label, Op op, double warmupSeconds) throws IOException {
        List<Rates> before = measureRounds(op, warmupSeconds);
        swap();
        List<Rates> after = measureRounds(op, contender.options().warmupSeconds() * Runner.WORKLOAD_WARMUP_SHARE);
        for (int round = 0; round < before.size(); round++) {
            // Each process contributes one factor to each mean, so its own speed cancels out of the ratio.
            double rateOff =
                    Math.sqrt(before.get(round).off() * after.get(round).off());
            double rateOn = Math.sqrt(before.get(round).on() * after.get(round).on());
            contender.add(label + ", journal off", "ops/s", rateOff);
            contender.add(label + ", journal on", "ops/s", rateOn);
            contender.add(label + ", on versus off in the same round", "%", 100 * rateOn / rateOff);
        }
    }

    private List<Rates> measureRounds(Op op, double warmupSeconds) throws IOException {
        if (warmupSeconds > 0) {
            for (Service service : List.of(off, on)) {
                rate(service, op, warmupSeconds);
            }
        }
        double seconds = contender.options().seconds();
        List<Rates> rounds = new ArrayList<>();
        for (int round = 0; round < contender.options().rounds(); round++) {
            // Each goes first in every other round, so that a drift of the machine favors neither.
            boolean offFirst = round % 2 == 0;
            double first = rate(offFirst ? off : on, op, seconds);
            double second = rate(offFirst ? on : off, op, seconds);
            Rates rates = offFirst ? new Rates(first, second) : new Rates(second, first);
            contender.log("%s: %.0f ops/s without the journal, %.0f with it", op, rates.off(), rates.on());
            rounds.add(rates);
        }
        return rounds;
    }

    private void swap() throws IOException {
        Service wasOff = off;
        off = on;
        on = wasOff;
        switchJournal(off, false);
        switchJournal(on, true);
    }

    private void switchJournal(Service service, boolean enabled) throws IOException {
        for (ServerProcess server : service.servers()) {
            Path file = server.logFile().resolveSibling("zoo.cfg");
            List<String> lines = new ArrayList<>(Files.readAllLines(file));
            lines.removeIf(line -> line.startsWith(SETTING + "="));
            if (!enabled) {
                lines.add(SETTING + "=0");
            }
            Files.write(file, lines);
            Command.run("sh", "-c", "kill -HUP " + server.pid());
        }
        long deadline = System.nanoTime() + ServerProcess.PATIENCE.toNanos();
        while (service.metric("zk_journal_bytes").anyMatch(bytes -> bytes > 0) != enabled) {
            if (System.nanoTime() > deadline) {
                throw new IOException(contender.name() + " has not reloaded " + SETTING);
            }
            rate(service, Op.SET, SETTLE_SECONDS); // an empty journal looks like none
        }
    }

    private double rate(Service service, Op op, double seconds) throws IOException {
        // The other side may still be writing a checkpoint.
        Processors.awaitIdle(IDLE_WAIT_SECONDS);
        BenchOptions load = BenchOptions.of(service.addresses(), op)
                .withShape(CONNECTIONS - CONNECTIONS % service.addresses().size(), DEPTH)
                .withTimes(seconds, SETTLE_SECONDS);
        return Bench.run(load).requireNoErrors(contender.name()).operationsPerSecond();
    }
}
