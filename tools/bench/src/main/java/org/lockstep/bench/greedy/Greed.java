package org.lockstep.bench.greedy;

import java.util.List;
import org.lockstep.bench.support.Choice;

/** What ten greedy clients do. In the order in which they are run: those that leave sessions behind come last. */
public enum Greed implements Choice {
    LIST, COUNT, CHANGING, WATCHES, UNREAD, SET_WATCHES, CREATES, MULTIS, EVENTS, HANDSHAKES, SESSIONS, EPHEMERALS;

    /** The name that stands for all of them. */
    public static final String ALL = "greedy";

    public static List<String> words() {
        return Choice.words(values());
    }

    @Override
    public String word() {
        return ALL + "-" + Choice.super.word();
    }

    /** What each client does, for the help and the report. */
    public String description() {
        return switch (this) {
            case LIST -> "lists 100,000 children";
            case COUNT -> "counts 100,000 children";
            case CHANGING -> "changes, lists and counts 100,000 children";
            case WATCHES -> "sets 100,000 watches and reconnects";
            case UNREAD -> "requests long listings and never reads";
            case SET_WATCHES -> "sends 1 MB of watches on missing znodes";
            case CREATES -> "creates and deletes a znode of 900 kB";
            case MULTIS -> "sends multis of 10,000 sets";
            case EVENTS -> "sends multis of 1,000 sets that all ten clients watch";
            case HANDSHAKES -> "sends 400 incomplete handshakes per second and keeps the last 1,000 open";
            case SESSIONS -> "opens and abandons 100 sessions per second";
            case EPHEMERALS -> "closes a session with 100,000 ephemerals";
        };
    }

    /** How many operations one client has to offer in that time, whatever the server does. */
    double due(double seconds) {
        return switch (this) {
            case HANDSHAKES -> Knocker.HALVES_PER_SECOND * seconds;
            case SESSIONS -> Knocker.SESSIONS_PER_SECOND * seconds;
            case EPHEMERALS -> 1;
            default -> 0;
        };
    }

    /** Whether {@link GreedyFrames#PARENT} must have its children. */
    boolean needsChildren() {
        return compareTo(UNREAD) <= 0;
    }
}
