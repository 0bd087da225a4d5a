package org.lockstep.ensemble.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import org.lockstep.ensemble.codec.MessageFilter;
import org.lockstep.ensemble.core.Message;

/**
 * Which release each simulated server runs. A server of an older release runs this build's code, but allows only that
 * release's feature level, and its connections carry only that release's protocol version.
 */
public final class Rollout {
    private static final Release CURRENT = LevelPlan.NEWEST.start();

    private final LevelPlan plan;
    private final Release[] installed;
    private final Release[] running;
    private final MessageFilter[][] filters;

    public Rollout(LevelPlan plan, int servers) {
        this.plan = plan;
        installed = new Release[servers + 1];
        Arrays.fill(installed, plan.upgrades() ? plan.start() : CURRENT);
        running = installed.clone();
        filters = new MessageFilter[servers + 1][servers + 1];
    }

    /**
     * Schedules the plan's upgrade, if any: the servers restart in a random order and at random times, however the
     * others are doing. Some go back once, while a voter that was never upgraded holds the level down.
     *
     * @param lastingVoters the servers up to this id are voters throughout
     * @param after runs an action after so many nanoseconds
     */
    public void schedule(
            long seed, int lastingVoters, long spanNanos, ObjLongConsumer<Runnable> after, IntConsumer restart) {
        if (!plan.upgrades()) {
            return;
        }
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        List<Integer> waiting =
                new ArrayList<>(IntStream.range(1, installed.length).boxed().toList());
        Collections.shuffle(waiting, random);
        List<Integer> restarts = new ArrayList<>();
        while (!waiting.isEmpty()) {
            int serverId = waiting.remove(0);
            boolean goesBack = waiting.stream().anyMatch(id -> id <= lastingVoters) && random.nextInt(4) == 0;
            restarts.addAll(Collections.nCopies(goesBack ? 3 : 1, serverId));
        }
        long[] times = random.longs(restarts.size(), 1, spanNanos).sorted().toArray();
        for (int i = 0; i < times.length; i++) {
            int serverId = restarts.get(i);
            after.accept(
                    () -> {
                        switchRelease(serverId);
                        restart.accept(serverId);
                    },
                    times[i]);
        }
    }

    /** Installs the other of the plan's two releases. It runs from the server's next start on. */
    public void switchRelease(int serverId) {
        installed[serverId] = installed[serverId].equals(CURRENT) ? plan.start() : CURRENT;
    }

    public void started(int serverId) {
        running[serverId] = installed[serverId];
        IntStream.range(1, running.length).forEach(other -> connected(serverId, other));
    }

    /** The highest feature level that this server allows now. */
    public int levelOf(int serverId) {
        return Math.min(running[serverId].level(), plan.lastLevel());
    }

    public int versionBetween(int a, int b) {
        return Math.min(running[a].protocolVersion(), running[b].protocolVersion());
    }

    /** These servers have a new connection. */
    public void connected(int a, int b) {
        filters[a][b] = new MessageFilter(versionBetween(a, b));
        filters[b][a] = new MessageFilter(versionBetween(a, b));
    }

    /** Whether {@code message} arrives when it is sent between these servers. */
    public boolean passes(int from, int to, Message message) {
        return filters[from][to].passes(message);
    }
}
