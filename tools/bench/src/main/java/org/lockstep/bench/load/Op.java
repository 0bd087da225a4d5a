package org.lockstep.bench.load;

import org.lockstep.bench.support.Choice;

/** What the generator can ask a server to do. */
public enum Op implements Choice {
    CREATE("creates znodes, under a separate parent for each connection"),
    SET("sets the data of a random znode"),
    GET("gets the data of a random znode"),
    MIX("mixes gets and sets according to --read-percent"),
    ZIPF("as mix, but a few znodes get most requests"),
    GET_WATCH("gets the data of a random znode and sets a watch"),
    MULTI("sends multis of --batch sets"),
    LS("lists a znode with --keys children"),
    CONNECT("opens and closes sessions, and measures the latency of the handshake"),
    WATCH("watches a random znode, sets its data, and counts the notifications");

    private final String help;

    Op(String help) {
        this.help = help;
    }

    /** One line for the usage text. */
    public String help() {
        return help;
    }
}
