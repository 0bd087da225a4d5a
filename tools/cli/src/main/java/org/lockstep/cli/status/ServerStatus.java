package org.lockstep.cli.status;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.server.admin.RoleText;

/**
 * What one server reports about itself.
 *
 * @param id the N of its {@code server.N} line; null if unknown
 * @param voter false if its line makes it an observer
 * @param endpoint null if its client address is not known
 * @param response to {@code srvr}; empty if there was none
 * @param doubt why the server may be running although there was no response; otherwise empty
 * @param timedOut whether its port accepted the connection, but sent no response in time
 */
@NullMarked
record ServerStatus(
        @Nullable Long id,
        boolean voter,
        @Nullable Endpoint endpoint,
        String response,
        String doubt,
        boolean timedOut) {
    private static final RoleReport NOT_ANSWERING = new RoleReport(
            "not answering",
            "its port accepts connections, but nothing answers",
            "Its process may be frozen: run lockstep doctor on its host.",
            false);
    private static final Pattern STANDBYS = Pattern.compile("; standby ([^;)]+)");
    private static final Pattern STANDBY = Pattern.compile("([0-9]{1,10}) ([a-z_]+)");

    ServerStatus(@Nullable Endpoint endpoint, String response) {
        this(null, true, endpoint, response, "", false);
    }

    static ServerStatus timedOutAt(Endpoint endpoint) {
        return new ServerStatus(null, true, endpoint, "", "", true);
    }

    ServerStatus as(long serverId, boolean votes) {
        return new ServerStatus(serverId, votes, endpoint, response, doubt, timedOut);
    }

    ServerStatus unchecked(String reason) {
        return new ServerStatus(id, voter, endpoint, response, reason, timedOut);
    }

    /** The endpoint of a status that a probe has returned. */
    Endpoint reached() {
        return Objects.requireNonNull(endpoint);
    }

    /** Empty if it is not known. */
    String address() {
        return endpoint == null ? "" : endpoint.address();
    }

    boolean hasAddressOf(ServerStatus other) {
        return endpoint != null && other.endpoint != null && endpoint.key().equals(other.endpoint.key());
    }

    boolean responded() {
        return !response.isBlank();
    }

    boolean isUnchecked() {
        return !doubt.isEmpty();
    }

    /** A server that its peers still hear from is only unchecked: the fault may lie on the way to it. */
    private boolean isHung() {
        return timedOut && !isUnchecked();
    }

    /** The text after {@code "name: "}; empty if there is no such line. */
    String field(String name) {
        return RoleText.field(response, name + ": ");
    }

    String mode() {
        String mode = field("Mode");
        if (!mode.isEmpty()) {
            return mode;
        }
        return responded() || isHung() ? "not serving" : isUnchecked() ? "unchecked" : "down";
    }

    /** The role, or the mode of a server that reports none. */
    String shownRole() {
        return role().map(report -> isHung() ? report.role() : RoleText.shownRole(report.role(), mode()))
                .orElse(mode());
    }

    /** The least, average and greatest latency in milliseconds, as the server gave them; empty if it did not. */
    Latency latency() {
        String[] parts = (field("Latency min/avg/max") + "//").split("/", -1);
        return new Latency(parts[0], parts[1], parts[2]);
    }

    record Latency(String min, String average, String max) {
        String roundedAverage() {
            try {
                return String.format(Locale.ROOT, "%.1f", Double.parseDouble(average));
            } catch (NumberFormatException e) {
                return average;
            }
        }
    }

    Optional<RoleReport> role() {
        return isHung() ? Optional.of(NOT_ANSWERING) : RoleText.parse(response);
    }

    boolean isStandalone() {
        return mode().equals("standalone");
    }

    boolean isInEnsemble() {
        return !field("Mode").isEmpty() && !isStandalone();
    }

    boolean isServingVoter() {
        return Set.of("leader", "follower", "standalone").contains(mode());
    }

    boolean isServing() {
        return isServingVoter() || mode().equals("observer");
    }

    boolean isViewMember() {
        return idsInView("rank").findAny().isPresent();
    }

    /** Only for a member of the view. */
    long viewId() {
        return Long.parseLong(field("View").split(" ")[0]);
    }

    /** The server's internal id, if its view gives it away: it has a rank, or it is the only standby. */
    Optional<Integer> ownId() {
        if (isViewMember()) {
            return idsInView("rank")
                    .flatMap(rank -> idsInView("members").skip(rank))
                    .findFirst();
        }
        Set<Integer> standbys = standbys().keySet();
        return isServingVoter() && standbys.size() == 1 ? standbys.stream().findFirst() : Optional.empty();
    }

    Stream<Integer> votersInView() {
        return Stream.concat(idsInView("members"), standbys().keySet().stream());
    }

    /** Whether this server's view shows that the other one is running. */
    boolean isInContactWith(int serverId) {
        Stream<Integer> running = Stream.of(
                        votersInView(), idsInView("catching up"), idsInView("disk full"), idsInView("observers"))
                .flatMap(ids -> ids);
        return running.anyMatch(each -> each == serverId)
                && idsInView("suspected").noneMatch(each -> each == serverId);
    }

    /** The reason for each id in a line such as {@code View: 7 (members 1,2,3; standby 4 stalled, 5 pinned)}. */
    Map<Integer, String> standbys() {
        Map<Integer, String> reasons = new TreeMap<>();
        Matcher list = STANDBYS.matcher(field("View"));
        if (list.find()) {
            STANDBY.matcher(list.group(1))
                    .results()
                    .forEach(each -> reasons.put(Integer.valueOf(each.group(1)), each.group(2)));
        }
        return reasons;
    }

    /** The ids after {@code label} in a line such as {@code View: 7 (members 1,2,3; rank 0; suspected 3)}. */
    Stream<Integer> idsInView(String label) {
        Matcher ids = Pattern.compile(label + " ([0-9]{1,10}(,[0-9]{1,10})*)").matcher(field("View"));
        return ids.find() ? Arrays.stream(ids.group(1).split(",")).map(Integer::valueOf) : Stream.empty();
    }
}
