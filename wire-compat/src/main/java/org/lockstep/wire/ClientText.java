package org.lockstep.wire;

import java.util.regex.Pattern;

/** Text that a client chose, made fit for a line of the log: it is cut short, and cannot pass for a line of its own. */
public final class ClientText {
    private static final int CHARS_MAX = 200;
    private static final Pattern UNFIT = Pattern.compile("[\\p{Cntrl}\\u0080-\\u009f\\u2028\\u2029]");

    private ClientText() {}

    /** Null stays null. */
    public static String shown(String text) {
        if (text == null) {
            return null;
        }
        String start = text.length() > CHARS_MAX ? text.substring(0, CHARS_MAX) + "..." : text;
        return inOneLine(start);
    }

    /** All of a text that may quote a client, such as the message of an exception. */
    public static String inOneLine(String text) {
        return UNFIT.matcher(text).replaceAll("?");
    }
}
