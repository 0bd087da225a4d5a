package org.lockstep.wire;

import java.util.regex.Pattern;

/** Text that a client chose, made fit for a line of the log: it is cut short, and cannot forge or reorder a line. */
public final class ClientText {
    private static final int CHARS_MAX = 200;
    private static final Pattern UNFIT = Pattern.compile("[\\p{Cc}\\p{Cf}\\u2028\\u2029]");
    private static final Pattern FORMAT = Pattern.compile("[\\p{Cf}\\u2028\\u2029]");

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

    /**
     * Replaces the characters that a valid path may have, but that are invisible or change the order in which text is displayed.
     * Line feeds, tabs and a terminal's escape sequences stay.
     */
    public static String withoutFormatCharacters(String text) {
        return FORMAT.matcher(text).replaceAll("?");
    }
}
