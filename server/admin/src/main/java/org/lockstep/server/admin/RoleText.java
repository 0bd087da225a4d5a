package org.lockstep.server.admin;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.wire.ClientText;

/** Writes a {@link RoleReport} for {@code srvr} and HTTP, and reads it back for the command-line tools. */
@NullMarked
public final class RoleText {
    /** Starts the line with {@link ServerFacts#pendingList}. */
    public static final String PENDING_LIST = "Pending list: ";

    private static final String ROLE = "Role: ";
    private static final String CAUSE = "Cause: ";
    private static final String NEXT_STEP = "Next step: ";

    private RoleText() {}

    /** The lines that {@code srvr} adds. */
    static String lines(RoleReport report) {
        return line(ROLE, report.role()) + line(CAUSE, report.cause()) + line(NEXT_STEP, report.nextStep());
    }

    private static String line(String prefix, String text) {
        return text.isEmpty() ? "" : prefix + ClientText.inOneLine(text) + "\n";
    }

    /** The role in a response to {@code srvr}. Empty for ZooKeeper and a healthy standalone server. */
    public static Optional<RoleReport> parse(String srvr) {
        String role = field(srvr, ROLE);
        String mode = field(srvr, "Mode: ");
        boolean ready = !mode.isEmpty() && !mode.equals("read-only");
        return role.isEmpty()
                ? Optional.empty()
                : Optional.of(new RoleReport(role, field(srvr, CAUSE), field(srvr, NEXT_STEP), ready));
    }

    /** The rest of the first line that starts with {@code prefix}; empty if there is none. */
    public static String field(String srvr, String prefix) {
        return srvr.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> ClientText.inOneLine(line.substring(prefix.length())))
                .findFirst()
                .orElse("");
    }

    /**
     * The one word for a server's state, in {@code status} and on the page. A role that normally serves must not hide
     * an outage.
     *
     * @param mode as {@link ServerFacts#shownMode}
     */
    public static String shownRole(String role, String mode) {
        boolean serves = Set.of("leader", "follower", "observer", "standalone").contains(mode);
        return serves || role.equals("waiting") || role.equals("catching up") ? role : mode;
    }

    /** The keys that JSON responses have. Those without a value are left out. */
    public static Map<String, String> fields(RoleReport report) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("role", report.role());
        fields.put("cause", report.cause());
        fields.put("next_step", report.nextStep());
        fields.values().removeIf(String::isEmpty);
        return fields;
    }
}
