package org.lockstep.bench.load;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import org.lockstep.bench.support.UsageException;

/** What the generator can ask a server to do. */
public enum Op {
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

    /** The name on the command line. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static Op parse(String word) throws UsageException {
        for (Op op : values()) {
            if (op.word().equals(word)) {
                return op;
            }
        }
        String known = Arrays.stream(values()).map(Op::word).collect(Collectors.joining(", "));
        throw new UsageException("--op " + word + ": must be one of " + known);
    }
}
