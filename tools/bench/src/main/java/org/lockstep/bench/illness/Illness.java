package org.lockstep.bench.illness;

import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Choice;

/** What is wrong with the sick server. Each is a row of the table. */
@NullMarked
public enum Illness implements Choice {
    HEALTHY("no illness"),
    LOW_DISK("another program leaves 40 MB free"),
    HUNG_DISK("no fsync returns"),
    PACKET_LOSS("the link drops 2 % of the packets"),
    LARGE_PACKETS("the link drops packets above 1,400 bytes"),
    FLAPPING_LINK("the link is down for 2 s in every 7"),
    NARROW_LINK("the link carries 256 kbit/s"),
    STARVED_CPU("a limit of 20 millicores"),
    CRASH_LOOP("kill -9, 5 s after each start");

    private final String description;

    Illness(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }

    /** The title of its row. */
    public String title() {
        return "`" + word() + "`: " + description;
    }
}
