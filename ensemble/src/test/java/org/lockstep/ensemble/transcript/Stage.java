package org.lockstep.ensemble.transcript;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.fsync.FsyncPolicy;

/**
 * Where a transcript is played: the servers of one ensemble, moved by its lines. Time goes in steps of {@link #STEP_MILLIS}, and
 * within a step everything that is said arrives, and is answered.
 */
final class Stage {
    private static final int STEP_MILLIS = 10;
    private static final String GIVEN = "given ";

    private final TreeMap<Integer, StageServer> servers = new TreeMap<>();
    private final ArrayDeque<Letter> underWay = new ArrayDeque<>();
    private final Set<List<Integer>> cuts = new HashSet<>();
    private final List<String> lines = new ArrayList<>();
    private EnsembleOptions options;
    private long nowMillis;
    private boolean silent;

    private record Letter(MemberId from, int to, Message message) {}

    List<String> lines() {
        return lines;
    }

    EnsembleOptions options() {
        return options;
    }

    long nowNanos() {
        return nowMillis * 1_000_000;
    }

    /**
     * Does what a line of a transcript says: a verb, and the servers or numbers that it is about. What the servers make of a line
     * that begins with "given" is not told.
     */
    void play(String line) {
        silent = line.startsWith(GIVEN);
        String[] words = (silent ? line.substring(GIVEN.length()) : line).split(" ");
        List<Integer> numbers = Arrays.stream(words).filter(word -> word.matches("\\d+")).map(Integer::valueOf).toList();
        switch (words[0]) {
            case "voters" -> voters(numbers);
            case "observers" -> observers(numbers);
            case "start" -> numbers.forEach(id -> servers.get(id).start());
            case "kill" -> numbers.forEach(this::kill);
            case "replace" -> numbers.forEach(id -> servers.get(id).replaceDisk());
            case "cut" -> cuts.add(numbers);
            case "mend" -> mend(numbers);
            case "write" -> servers.get(numbers.get(0)).submit(words[words.length - 1]);
            case "wait" -> pass(numbers.get(0));
            default -> throw new IllegalArgumentException("no transcript says \"" + line + "\"");
        }
        settle();
    }

    private void voters(List<Integer> ids) {
        options = EnsembleOptions.of(ids, FsyncPolicy.DURABLE, new UUID(9, 9));
        ids.forEach(id -> servers.put(id, new StageServer(this, id)));
    }

    private void observers(List<Integer> ids) {
        options = options.withObservers(ids);
        ids.forEach(id -> servers.put(id, new StageServer(this, id)));
    }

    /** The machine lives on, and tells the others at once that the process is gone. */
    private void kill(int id) {
        MemberId dead = servers.get(id).kill();
        underWay.removeIf(letter -> letter.from().equals(dead) || letter.to() == id);
        servers.values().stream().filter(server -> !isCut(server.id(), id))
                .forEach(server -> server.input(core -> core.handle(new Input.ProcessGone(dead))));
    }

    private void mend(List<Integer> pair) {
        cuts.remove(pair);
        servers.get(pair.get(0)).input(core -> core.handle(new Input.Connection(pair.get(1), true)));
        servers.get(pair.get(1)).input(core -> core.handle(new Input.Connection(pair.get(0), true)));
    }

    private boolean isCut(int a, int b) {
        return cuts.contains(List.of(a, b)) || cuts.contains(List.of(b, a));
    }

    private void pass(int millis) {
        for (int passed = 0; passed < millis; passed += STEP_MILLIS) {
            nowMillis += STEP_MILLIS;
            servers.values().forEach(StageServer::tick);
            settle();
        }
    }

    void send(MemberId from, int to, Message message) {
        if (!isCut(from.serverId(), to)) {
            underWay.add(new Letter(from, to, message));
        }
    }

    StageServer server(int id) {
        return servers.get(id);
    }

    private void settle() {
        do {
            while (!underWay.isEmpty()) {
                Letter letter = underWay.poll();
                servers.get(letter.to()).input(core -> core.message(letter.from(), letter.message()));
            }
            servers.values().forEach(StageServer::payRows);
        } while (!underWay.isEmpty());
    }

    /** Adds a line about a server. */
    void tell(String what) {
        if (!silent) {
            lines.add(String.format("  %6d ms  %s", nowMillis, what));
        }
    }
}
