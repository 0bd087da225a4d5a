package org.lockstep.compat.clients;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A seeded program in which clients set watches, lose their connection, and miss writes. */
record ReconnectProgram(String root, List<Round> rounds) {
    static final List<String> PATHS = List.of("/a", "/a/x", "/a/x/y", "/a/z", "/b", "/b/x", "/c");
    /** The even ones are plain Java clients, and the odd ones use Curator. */
    static final int CLIENTS = 6;

    enum WatchKind {
        DATA,
        CHILDREN,
        PERSISTENT,
        RECURSIVE;

        boolean isOneShot() {
            return this == DATA || this == CHILDREN;
        }
    }

    enum Disruption {
        CUT,
        MOVE,
        PLANNED_STOP,
        KILL
    }

    enum WriteKind {
        CREATE,
        SET,
        DELETE
    }

    record Watch(int number, int client, WatchKind kind, String path) {}

    record Write(WriteKind kind, String path) {}

    /** The watches are set, the clients hear the first writes, and they are away during the others. */
    record Round(List<Watch> watches, List<Write> heard, Disruption disruption, List<Write> missed) {}

    static ReconnectProgram of(long seed) {
        Random random = new Random(seed);
        String root = "/reconnects" + seed;
        List<Disruption> disruptions = new ArrayList<>(Arrays.asList(Disruption.values()));
        disruptions.addAll(List.of(Disruption.CUT, Disruption.PLANNED_STOP));
        Collections.shuffle(disruptions, random);
        List<Round> rounds = new ArrayList<>();
        int number = 0;
        for (Disruption disruption : disruptions) {
            List<Watch> watches = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                // A client that sets no watch in a round gets no reply that would advance its zxid.
                for (int left = rounds.isEmpty() || random.nextBoolean() ? 5 : 0; left > 0; left--) {
                    WatchKind kind = WatchKind.values()[random.nextInt(left == 1 ? 4 : 2)];
                    watches.add(new Watch(number++, client, kind, root + path(random)));
                }
            }
            rounds.add(new Round(watches, writes(random, root, 6), disruption, writes(random, root, 20)));
        }
        return new ReconnectProgram(root, rounds);
    }

    private static String path(Random random) {
        return PATHS.get(random.nextInt(PATHS.size()));
    }

    private static List<Write> writes(Random random, String root, int count) {
        List<WriteKind> kinds = List.of(WriteKind.CREATE, WriteKind.CREATE, WriteKind.SET, WriteKind.DELETE);
        return Stream.generate(() -> new Write(kinds.get(random.nextInt(kinds.size())), root + path(random)))
                .limit(count)
                .toList();
    }

    /** Which of two servers is killed. The clients begin at the first, and only a cut leaves them where they are. */
    int victim() {
        long moves = rounds.stream()
                .map(Round::disruption)
                .takeWhile(disruption -> disruption != Disruption.KILL)
                .filter(disruption -> disruption != Disruption.CUT)
                .count();
        return (int) (moves % 2);
    }

    List<Watch> watches() {
        return rounds.stream().flatMap(round -> round.watches().stream()).toList();
    }
}
