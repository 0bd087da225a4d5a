package org.lockstep.ensemble.sim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.ViewRecord;

/** What a process has asked of its disk, done one after the other by one log thread; slots that wait together share a flush. */
final class DiskQueue {
    private static final long WRITE_NANOS = 20_000;
    private static final long SLOW_FLUSH_NANOS = 60 * SimConfig.MILLI;

    private final Simulation simulation;
    private final SimNode node;
    private long flushNanos;
    private final ArrayDeque<Item> waiting = new ArrayDeque<>();
    private List<Item> running = List.of();
    private final TreeMap<Long, List<Effect.Send>> gated = new TreeMap<>();
    private long storedUpTo;
    private long ticket;
    private boolean stuck;
    private boolean countsFsyncs;
    private boolean flushesHang;
    private final int ownSlowness;
    private int slowness;

    private record Item(Effect effect, long process, boolean reportOnly) {}

    DiskQueue(Simulation simulation, SimConfig config, SimNode node) {
        this.simulation = simulation;
        this.node = node;
        flushNanos = config.machines().flushNanos();
        int factorMax = (int) Math.min(config.trouble().unequalDisks(), SLOW_FLUSH_NANOS / flushNanos);
        ownSlowness = 1 + simulation.random().nextInt(1 + factorMax);
        slowness = ownSlowness;
    }

    /** Whether it is slow enough, without any fault, for the members to notice. */
    boolean isAlwaysSlow() {
        return ownSlowness * flushNanos >= SLOW_FLUSH_NANOS / 2;
    }

    void slowDown(int factor) {
        slowness = Math.max(factor, ownSlowness);
    }

    /** From now on each operation takes exactly as many fsyncs as in a server. */
    void setFsyncNanos(long nanos) {
        flushNanos = nanos;
        countsFsyncs = true;
    }

    /** The disk takes everything and finishes nothing. */
    void stick() {
        stuck = true;
    }

    /** No flush ever ends from now on. What a lazy policy secures needs none, and goes on. */
    void hangFlushes() {
        flushesHang = true;
        if (running.stream().anyMatch(this::needsFlush)) {
            running = List.of();
            ticket++;
        }
        runNext();
    }

    private boolean needsFlush(Item item) {
        return !node.disk().isLazy() || !(item.effect() instanceof Effect.Secure);
    }

    void add(Effect effect, long process) {
        if (effect instanceof Effect.Stage stage && staging().anyMatch(stage.transfer().value()::equals)) {
            return; // like the server, it fetches a base once, however often that is offered
        }
        if (!node.disk().isLazy() && effect instanceof Effect.Secure secure) {
            // Into the page cache at once, whatever the medium is doing; the flush waits for its turn.
            simulation.after(WRITE_NANOS, () -> node.written(process, secure.slot()));
        }
        waiting.add(new Item(effect, process, false));
        runNext();
    }

    boolean isStoring() {
        return Stream.concat(running.stream(), waiting.stream()).anyMatch(item -> item.effect() instanceof Effect.Store);
    }

    /** The values that are being staged. */
    Stream<ViewRecord> staging() {
        return Stream.concat(running.stream(), waiting.stream()).map(Item::effect).filter(Effect.Stage.class::isInstance)
                .map(effect -> ((Effect.Stage) effect).transfer().value());
    }

    /** Reports it done in its turn, and does nothing. */
    void addReport(Effect effect, long process) {
        waiting.add(new Item(effect, process, true));
        runNext();
    }

    private void runNext() {
        if (flushesHang) {
            waiting.removeIf(this::needsFlush);
        }
        if (!running.isEmpty() || waiting.isEmpty()) {
            return;
        }
        List<Item> batch = new ArrayList<>();
        batch.add(waiting.poll());
        boolean secures = batch.get(0).effect() instanceof Effect.Secure;
        while (secures && !waiting.isEmpty() && waiting.peek().effect() instanceof Effect.Secure) {
            batch.add(waiting.poll());
        }
        running = batch;
        long mine = ++ticket;
        simulation.after(nanosOf(batch.get(0).effect()) * slowness, () -> done(mine));
    }

    private long nanosOf(Effect effect) {
        boolean isLazy = node.disk().isLazy();
        if (effect instanceof Effect.Secure && isLazy) {
            return WRITE_NANOS;
        }
        if (!countsFsyncs) {
            return flushNanos / 2 + simulation.random().nextLong(flushNanos);
        }
        // Under durable the earlier fsyncs have covered everything, and outside a view nothing is appended.
        boolean isDone = effect instanceof Effect.FlushAll flush && !flush.isProbe() && (!isLazy || node.view() == null);
        return WRITE_NANOS + flushNanos * (isDone ? 0 : effect instanceof Effect.Secure ? 1 : 2);
    }

    private void done(long ofTicket) {
        if (ofTicket != ticket || stuck) {
            return;
        }
        List<Item> batch = running;
        running = List.of();
        for (Item item : batch) {
            apply(item, node.disk());
        }
        runNext();
        node.diskDone(batch.get(0).process(), batch.stream().map(Item::effect).toList());
    }

    private static void apply(Item item, SimDisk disk) {
        if (!item.reportOnly()) {
            disk.apply(item.effect());
        }
    }

    /** The process is dead: a beginning of what was running is done, the rest never. */
    void crash(SimDisk disk) {
        int whole = running.isEmpty() ? 0 : simulation.random().nextInt(running.size() + 1);
        for (Item item : running.subList(0, whole)) {
            apply(item, disk);
            if (item.effect() instanceof Effect.Install install) {
                simulation.checker().onInstalled(node.serverId(), install.view(), disk.base());
            }
        }
        running = List.of();
        waiting.clear();
        gated.clear();
        storedUpTo = 0;
        ticket++;
    }

    void sendAfter(Effect.Send send) {
        if (send.afterRecord() <= storedUpTo) {
            node.sendNow(send);
        } else {
            gated.computeIfAbsent(send.afterRecord(), key -> new ArrayList<>()).add(send);
        }
    }

    void recordStored(long number) {
        storedUpTo = Math.max(storedUpTo, number);
        while (!gated.isEmpty() && gated.firstKey() <= number) {
            gated.pollFirstEntry().getValue().forEach(node::sendNow);
        }
    }
}
