package org.lockstep.compat.soak;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Injects one fault at a time and repairs it. The kinds are dealt like shuffled cards, so each comes equally often. */
final class Faults {
    private static final int MIN_MILLIS = 2000;
    /** Long enough for the shorter sessions to expire. */
    private static final int MAX_MILLIS = 10_000;

    private final Ensemble ensemble;
    private final Random random;
    private final List<Kind> deck = new ArrayList<>();
    private final Map<Kind, Integer> done = new EnumMap<>(Kind.class);

    enum Kind {
        KILL,
        KILL_MAJORITY,
        PAUSE,
        CUT_FROM_PEERS,
        CUT_FROM_ALL,
        CUT_ONE_LINK,
        HAND_OVER,
        WIPE_DISK,
        REMOVE_AND_ADD,
        DEMOTE_AND_PROMOTE
    }

    Faults(Ensemble ensemble, long seed) {
        this.ensemble = ensemble;
        random = new Random(seed);
    }

    /** How often each kind has taken effect. */
    Map<Kind, Integer> done() {
        return done;
    }

    Set<Kind> missing() {
        Set<Kind> missing = EnumSet.allOf(Kind.class);
        missing.removeAll(done.keySet());
        return missing;
    }

    /** Returns when the ensemble is whole again. A fault counts only if it has changed the view. */
    void injectNext() throws Exception {
        if (deck.isEmpty()) {
            deck.addAll(List.of(Kind.values()));
            Collections.shuffle(deck, random);
        }
        Kind kind = deck.remove(0);
        Server victim = victim(kind);
        int millis = random.nextInt(MIN_MILLIS, MAX_MILLIS);
        long view = ensemble.awaitWhole();
        System.out.printf("%tT %s of %s, %d ms, in view %d%n", LocalTime.now(), kind, victim, millis, view);
        boolean asPlanned = true;
        switch (kind) {
            case KILL -> kill(List.of(victim), millis);
            case KILL_MAJORITY -> kill(ensemble.servers().subList(1, Ensemble.SIZE), millis);
            case PAUSE -> {
                victim.signal("STOP");
                Thread.sleep(millis);
                victim.signal("CONT");
            }
            case CUT_FROM_PEERS, CUT_FROM_ALL -> isolate(victim.index(), kind == Kind.CUT_FROM_ALL, millis);
            case CUT_ONE_LINK -> cutLink(victim.index(), millis);
            case HAND_OVER -> asPlanned = victim.handOver();
            case WIPE_DISK -> {
                victim.kill();
                victim.replaceDisk();
                Thread.sleep(millis);
                victim.start();
            }
            case REMOVE_AND_ADD -> reconfigure(victim, null, String.valueOf(victim.id()), millis);
            case DEMOTE_AND_PROMOTE -> reconfigure(victim, victim.line("observer"), null, millis);
        }
        if (ensemble.awaitWhole() > view && asPlanned) {
            done.merge(kind, 1, Integer::sum);
        } else {
            System.out.println("It did not take effect.");
        }
    }

    /** The first server keeps its process, and the second keeps its disk through all restarts. */
    private Server victim(Kind kind) {
        int first = switch (kind) {
            case PAUSE, CUT_FROM_PEERS, CUT_FROM_ALL, CUT_ONE_LINK -> 0;
            case WIPE_DISK -> 2;
            default -> 1;
        };
        return ensemble.servers().get(random.nextInt(first, Ensemble.SIZE));
    }

    private static void kill(List<Server> victims, int millis) throws Exception {
        for (Server victim : victims) {
            victim.kill();
        }
        Thread.sleep(millis);
        for (Server victim : victims) {
            victim.start();
        }
    }

    private void isolate(int host, boolean fromClients, int millis) throws Exception {
        ensemble.network().cutFromPeers(host);
        if (fromClients) {
            ensemble.network().cutFromClients(host);
        }
        Thread.sleep(millis);
        ensemble.network().heal(host);
    }

    private void cutLink(int from, int millis) throws Exception {
        int to = (from + random.nextInt(1, Ensemble.SIZE)) % Ensemble.SIZE;
        ensemble.network().cutLink(from, to);
        Thread.sleep(millis);
        ensemble.network().healLink(from, to);
    }

    private void reconfigure(Server victim, String joining, String leaving, int millis) throws Exception {
        String voter = victim.line("participant");
        assertFalse(reconfigure(joining, leaving).contains(voter), victim + " is still a voter");
        Thread.sleep(millis);
        assertTrue(reconfigure(voter, null).contains(voter), victim + " is not a voter again");
    }

    private String reconfigure(String joining, String leaving) throws Exception {
        byte[] config = ensemble.ask(client -> client.reconfigure(joining, leaving, null, -1, null));
        return new String(config, StandardCharsets.UTF_8);
    }
}
