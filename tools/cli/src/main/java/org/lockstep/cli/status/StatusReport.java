package org.lockstep.cli.status;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.cli.connect.Connector;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.files.Shortage;
import org.lockstep.server.admin.LateSnapshot;
import org.lockstep.server.admin.MissingFiles;
import org.lockstep.server.admin.QuarantinedData;
import org.lockstep.server.admin.RoleText;
import org.lockstep.server.config.ServerIds;
import org.lockstep.server.http.RestartAdvice;

/** The state of all servers at one moment, in three layouts. Scripts depend on {@link #table} and {@link #json}. */
@NullMarked
public final class StatusReport {
    private static final Pattern JSON_LITERAL = Pattern.compile("-?[0-9]+(\\.[0-9]+)?|true|false");

    private final List<ServerStatus> servers;
    private final int voters;
    private final int minView;
    /** False if the ensemble may have servers that are not in the report. */
    private final boolean complete;

    StatusReport(List<ServerStatus> servers, int voters, int minView, boolean complete) {
        this.servers = servers;
        this.voters = voters;
        this.minView = minView;
        this.complete = complete;
    }

    public int servingVoters() {
        return (int) servers.stream()
                .filter(server -> server.isServingVoter() && !isUnlisted(server))
                .count();
    }

    /** Whether the server has told its id, and the membership has no line for it. */
    private boolean isUnlisted(ServerStatus server) {
        return server.id() == null
                && server.ownId().isPresent()
                && servers.stream().anyMatch(each -> each.id() != null);
    }

    public boolean allServing() {
        return complete && !isSplit(servers) && servers.stream().allMatch(ServerStatus::isServing);
    }

    /** Whether two views without a common member serve. Restored disks allow that after a change of the voters. */
    static boolean isSplit(List<ServerStatus> servers) {
        List<List<Integer>> views = servers.stream()
                .filter(server -> server.isServing() && server.isViewMember())
                .map(server -> server.idsInView("members").toList())
                .toList();
        return views.stream().anyMatch(one -> views.stream().anyMatch(other -> Collections.disjoint(one, other)));
    }

    private long uncheckedVoters() {
        return servers.stream()
                .filter(server -> server.voter() && server.isUnchecked())
                .count();
    }

    /** One line for each server that could not be checked. */
    List<String> doubts() {
        return servers.stream()
                .filter(ServerStatus::isUnchecked)
                .map(server -> "cannot check " + (server.id() == null ? server.address() : "server " + server.id())
                        + ": " + server.doubt())
                .toList();
    }

    boolean oneMayBeRestarted() {
        if (!complete
                || uncheckedVoters() > 0
                || isSplit(servers)
                || !missingFiles().isEmpty()) {
            return false;
        }
        RestartAdvice advice = RestartAdvice.forVoter(
                servingVoters(),
                standbysFor(StandbyReason.UNREACHABLE, StandbyReason.LOW_DISK),
                idsInViews(servers, "suspected"),
                idsInViews(servers, "catching up"),
                voters,
                minView);
        return advice.answer() == RestartAdvice.Answer.YES
                && standbysFor(StandbyReason.STOPPING).isEmpty();
    }

    /** One line for each server that has deleted files to restore. */
    private List<String> missingFiles() {
        return servers.stream()
                .filter(server -> !server.field(MissingFiles.FIELD).isEmpty())
                .map(server -> MissingFiles.warning("Server " + Objects.toString(server.id(), server.address())))
                .toList();
    }

    private List<Integer> standbysFor(StandbyReason... reasons) {
        List<String> labels = Stream.of(reasons).map(StandbyReason::label).toList();
        return standbys().entrySet().stream()
                .filter(standby -> labels.contains(standby.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** What these client ports report about servers whose line in the membership, or lack of one, would mislead. */
    public static List<String> membershipNotes(Connector connector, List<InetSocketAddress> addresses) {
        return notes(new Probe(connector)
                .statuses(
                        addresses.stream()
                                .map(address -> new Endpoint(address.getHostString(), address.getPort(), false))
                                .toList(),
                        true));
    }

    private static List<String> notes(List<ServerStatus> servers) {
        List<String> notes = new ArrayList<>();
        idsInViews(servers, "no vote yet")
                .forEach(id -> notes.add("Server " + id + " is listed, but has no vote until it has caught up."));
        idsInViews(servers, "guests")
                .forEach(id -> notes.add("Server " + id + " is a guest: it serves clients, but is not listed."));
        return notes;
    }

    private static List<Integer> idsInViews(List<ServerStatus> servers, String label) {
        return servers.stream()
                .flatMap(server -> server.idsInView(label))
                .distinct()
                .toList();
    }

    public List<String> table() {
        return withNotes(StatusTable.MODES);
    }

    public List<String> roleTable() {
        return withNotes(StatusTable.ROLES);
    }

    private List<String> withNotes(StatusTable table) {
        List<String> lines = new ArrayList<>(table.lines(servers));
        if (servers.stream().anyMatch(server -> server.field("Disk").startsWith("nearly full"))) {
            lines.add("A disk is nearly full: writes that add data are refused. Free some space, or delete znodes.");
        }
        lines.addAll(missingFiles());
        distinct("Feature level")
                .forEach(level -> lines.add("Feature level " + level + ": see docs/reference/releases.md."));
        distinct("Settings differ").forEach(text -> lines.add("Settings differ: " + text + "."));
        standbys().forEach((id, reason) -> lines.add("Server " + id + " is on standby: " + describe(reason) + "."));
        for (ServerStatus server : servers) {
            String name = Objects.toString(server.id(), server.address());
            server.role().filter(role -> !role.ready()).ifPresent(role -> lines.add(role.sentences("Server " + name)));
            if (!server.field(Shortage.FIELD).isEmpty()) {
                lines.add("Server " + name + " has run out of " + server.field(Shortage.FIELD)
                        + ", and cannot write checkpoints: see docs/tasks/troubleshooting.md#a-disk-is-full.");
            }
            if (!server.field(QuarantinedData.FIELD).isEmpty()) {
                lines.add("Server " + name + " has quarantined data that was damaged or differed from the ensemble's:"
                        + " run lockstep doctor on its host.");
            }
            if (!server.field(LateSnapshot.FIELD).isEmpty()) {
                lines.add(LateSnapshot.warning("Server " + name));
            }
            if (!server.field("Clock").isEmpty()) {
                lines.add("The clock of server " + name + " is " + server.field("Clock") + ": check NTP there.");
            }
        }
        if (isSplit(servers)) {
            lines.addAll(splitNotes());
        }
        lines.addAll(notes(servers));
        lines.addAll(pendingLists()); // not part of the last line, which the scripts of rolling restarts wait for
        if (!complete) {
            lines.add("The ensemble's servers could not be listed, so this table may lack some: " + warning());
        } else if (voters != 1) {
            lines.add(servingVoters() + " of " + voters + " voters are serving"
                    + (uncheckedVoters() > 0 ? ", and " + uncheckedVoters() + " could not be checked: " : ": ")
                    + (oneMayBeRestarted() ? "one server may be restarted." : warning()));
        }
        return lines;
    }

    /** {@code srvr} names no ensemble, so a wrong address looks the same as the other half of a split. */
    private List<String> splitNotes() {
        List<String> unlisted = servers.stream()
                .filter(this::isUnlisted)
                .map(ServerStatus::address)
                .toList();
        return List.of(
                (unlisted.isEmpty() ? "" : "Not in the membership: " + String.join(", ", unlisted) + ". ")
                        + "Check the addresses: these servers form two ensembles, which may be unrelated.",
                "If they were one ensemble before disks were restored, stop one of the two, because both take writes (docs/tasks/restore-disks.md).");
    }

    /** Only members of the view are sure to hear from every voter. */
    private List<String> pendingLists() {
        boolean anyMember = servers.stream().anyMatch(ServerStatus::isViewMember);
        return servers.stream()
                .filter(server -> server.isViewMember() || !anyMember)
                .map(server -> RoleText.field(server.response(), RoleText.PENDING_LIST))
                .filter(text -> !text.isEmpty())
                .distinct()
                .toList();
    }

    private String warning() {
        if (isSplit(servers)) {
            return "the servers above do not all share their data.";
        }
        if (servingVoters() > 0) {
            return "do not restart a running server, or writes may stop.";
        }
        return complete && uncheckedVoters() == 0
                ? "writes have stopped."
                : "no voter that was found accepts writes. Do not restart a running server, unless its advice says so.";
    }

    private Map<Integer, String> standbys() {
        Map<Integer, String> reasons = new TreeMap<>();
        servers.forEach(server -> reasons.putAll(server.standbys()));
        return reasons;
    }

    /** A reason that only a later release knows is shown as it is. */
    private static String describe(String label) {
        return Stream.of(StandbyReason.values())
                .filter(reason -> reason.label().equals(label))
                .map(StandbyReason::description)
                .findFirst()
                .orElse(label);
    }

    private Stream<String> distinct(String field) {
        return servers.stream()
                .map(server -> server.field(field))
                .filter(text -> !text.isEmpty())
                .distinct();
    }

    public List<String> json() {
        List<String> lines = new ArrayList<>(List.of("{\"servers\": ["));
        for (int i = 0; i < servers.size(); i++) {
            lines.add("  {" + json(servers.get(i)) + (i + 1 < servers.size() ? "}," : "}"));
        }
        String pending = String.join(" ", pendingLists());
        lines.add("], "
                + String.join(
                        ", ",
                        member("voters", voters),
                        member("in_place", servingVoters()),
                        member("one_may_be_restarted", oneMayBeRestarted()))
                + (pending.isEmpty() ? "" : ", " + member("pending_list", pending))
                + (complete ? "}" : ", " + member("complete", false) + "}"));
        return lines;
    }

    private String json(ServerStatus server) {
        String always = String.join(
                ", ",
                member("id", server.id()),
                member("address", server.address()),
                member("mode", server.mode()),
                member("zxid", server.field("Zxid")),
                member("connections", server.field("Connections")),
                member("outstanding", server.field("Outstanding")),
                member("latency_avg", server.latency().average()),
                member("latency_max", server.latency().max()),
                member("znodes", server.field("Node count")),
                member("view", server.field("View")));
        Long id = server.id();
        String standby = id == null ? null : standbys().get(ServerIds.internal(id));
        if (!server.field("Clock").isEmpty()) {
            always += ", " + member("clock", server.field("Clock"));
        }
        if (!server.field(QuarantinedData.FIELD).isEmpty()) {
            always += ", " + member("quarantined_directories", server.field(QuarantinedData.FIELD));
        }
        if (!server.field(LateSnapshot.FIELD).isEmpty()) {
            always += ", " + member("snapshot_overdue_seconds", server.field(LateSnapshot.FIELD));
        }
        for (Map.Entry<String, String> field :
                server.role().map(RoleText::fields).orElse(Map.of()).entrySet()) {
            always += ", " + member(field.getKey(), field.getValue());
        }
        return standby == null ? always : always + ", " + member("standby", standby);
    }

    /** Numbers and booleans stay unquoted, and a missing value is null. */
    private static String member(String name, @Nullable Object value) {
        String text = Objects.toString(value, "");
        if (text.isEmpty()) {
            text = "null";
        } else if (!JSON_LITERAL.matcher(text).matches()) {
            text = "\"" + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + "\"";
        }
        return "\"" + name + "\": " + text;
    }
}
