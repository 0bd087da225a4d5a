package org.lockstep.server.admin;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The line of {@code srvr} about session secrets that would end sessions. It is absent if there is no such problem. */
@NullMarked
public final class SessionSecretText {
    private static final String PREFIX = "Session secret: ";
    private static final String SEPARATOR = "; ";

    private SessionSecretText() {}

    static String line(List<String> problems) {
        return problems.isEmpty() ? "" : PREFIX + String.join(SEPARATOR, problems) + "\n";
    }

    /** The problems in a response to {@code srvr}. */
    public static List<String> parse(String response) {
        String text = RoleText.field(response, PREFIX);
        return text.isEmpty() ? List.of() : List.of(text.split(SEPARATOR));
    }

    /** A problem with its consequence and remedy, in whole sentences. */
    public static String warning(String problem) {
        return "Sessions can end: " + problem
                + ". Restore the previous file or setting, or see docs/tasks/change-the-session-secret.md.";
    }
}
