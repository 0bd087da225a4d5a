package org.lockstep.bench.scenarios;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Conditions that three servers meet in production, as opposed to a saturating load on a quiet machine. */
@NullMarked
public enum Scenario {
    SINGLE_WRITER("single-writer", "one synchronous writer, quiet and beside two busy loops, on new and warm servers"),
    PAUSE("sick-pause", "one server stops for 200 ms each second"),
    DISTANT("sick-distant", "one server is 20 ms from the others, each way"),
    HOT_READ("hot-read", "all servers are 5 ms apart, and one connection reads a changing znode 5,000 times a second"),
    OVERLOAD("overload", "all servers are saturated and compete with busy loops"),
    FREEZE("sick-freeze", "one server gets SIGSTOP"),
    KILL("sick-kill", "one server gets SIGKILL"),
    STOP("planned-stop", "one server gets SIGTERM");

    public static final String ALL = "scenarios";
    public static final int SERVERS = 3;

    private final String word;
    private final String description;

    Scenario(String word, String description) {
        this.word = word;
        this.description = description;
    }

    public static List<String> words() {
        return Stream.of(values()).map(Scenario::word).toList();
    }

    /** An outage runs on any ensemble. The other scenarios need exactly {@link #SERVERS}. */
    public boolean isOutage() {
        return this == FREEZE || this == KILL || this == STOP;
    }

    /** The name on the command line. */
    public String word() {
        return word;
    }

    public String description() {
        return description;
    }
}
