package org.lockstep.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which servers are queried, the verdict on restarts, and the layouts that scripts read. */
class StatusReportTest {
    private static final String THREE = "clientPort=2181\nserver.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2\n";
    private static final String LEADER = "Mode: leader\n";
    private static final String FOLLOWER = "Mode: follower\n";
    private static final String DOWN = "";

    private static ServerList list(String config) throws Exception {
        Properties settings = new Properties();
        settings.load(new StringReader(config));
        return ServerList.of(settings, ServerList.ownPort(settings, false));
    }

    private static StatusReport report(String config, String... responses) throws Exception {
        ServerList list = list(config);
        List<ServerStatus> rows = new ArrayList<>();
        for (int i = 0; i < responses.length; i++) {
            ServerList.Server server = list.servers().get(i);
            rows.add(new ServerStatus(server.endpoints().get(0), responses[i]).as(server.id(), server.voter()));
        }
        return new StatusReport(rows, list.voters(), list.minView(), true);
    }

    @Test
    void twoViewsWithoutACommonMemberAreAnError() throws Exception {
        StatusReport report = report(
                THREE,
                "View: 7 (members 1,2; rank 0)\n" + LEADER,
                "View: 7 (members 1,2; rank 1)\n" + FOLLOWER,
                "View: 9 (members 3; rank 0)\n" + LEADER);

        assertFalse(report.allServing());
        assertFalse(report.oneMayBeRestarted());
        assertTrue(String.join("\n", report.table()).contains("form two ensembles"));
    }

    @Test
    void aRestartMustLeaveAMajorityAndMinView() throws Exception {
        assertTrue(report(THREE, LEADER, FOLLOWER, FOLLOWER).oneMayBeRestarted());
        assertFalse(report(THREE, LEADER, FOLLOWER, DOWN).oneMayBeRestarted());
        assertFalse(report(THREE + "minView=1", LEADER, FOLLOWER, DOWN).oneMayBeRestarted());
        assertFalse(report(THREE + "minView=3", LEADER, FOLLOWER, FOLLOWER).oneMayBeRestarted());
        assertFalse(report("server.1=a:1:2;2181", "Mode: standalone\n").oneMayBeRestarted());
    }

    @Test
    void noRestartIsSafeWhileAServerMissesFiles() throws Exception {
        StatusReport report = report(THREE, LEADER, FOLLOWER + "Missing files: 2\n", FOLLOWER);
        assertFalse(report.oneMayBeRestarted());
        String table = String.join("\n", report.table());
        assertTrue(table.contains("Server 2 has not restored its deleted files yet"), table);
        assertTrue(table.contains("do not restart a running server"), table);
    }

    @Test
    void serversWithoutAVoteAndGuestsAreNamed() throws Exception {
        String view = "View: 7 (members 1,2; rank 1; observers 5; no vote yet 3; guests 5)\n";
        String table = String.join(
                "\n", report(THREE, LEADER + view, FOLLOWER + view, DOWN).table());
        assertTrue(table.contains("Server 3 is listed, but has no vote until it has caught up.\nServer 5 is a guest"));
    }

    @Test
    void theColumnsGrowWithTheirLongestCell() throws Exception {
        String pod = "zk-lockstep-0.zk-lockstep-servers.some-namespace.svc.cluster.local";
        String view = "View: 7 (members 1,2,3)\n";
        String busy = "Zxid: 0x12345600000002\nLatency min/avg/max: 0/123.4567/12345\n";
        List<String> table = report(
                        THREE.replace("=a:", "=" + pod + ":"), LEADER + view, FOLLOWER + busy + view, FOLLOWER + view)
                .table();
        assertTrue(table.get(1).startsWith("1   " + pod + ":2181 leader "), table.get(1));
        for (String row : table.subList(2, 4)) {
            assertEquals(table.get(0).indexOf("mode"), row.indexOf("follower"), row);
        }
        for (String row : table.subList(1, 4)) {
            assertEquals(table.get(0).indexOf("view"), row.indexOf("7 (members"), row);
        }
    }

    @Test
    void peopleSeeRolesAndLatenciesWithAUnit() throws Exception {
        String busy = LEADER + "Role: member\nLatency min/avg/max: 0/5.9952/241\n";
        StatusReport report = report(THREE, busy, FOLLOWER + "Role: standby\n", "Role: waiting\n");
        assertEquals(
                List.of("1 a:2181 member 6.0 ms 241 ms", "2 b:2181 standby", "3 c:2181 waiting"), roleRows(report));
        assertTrue(report.table().get(1).endsWith(" 0/6.0/241"));
        assertTrue(report.json().get(1).contains("\"latency_avg\": 5.9952,"));
    }

    @Test
    void theModeIsShownForZooKeeperAndForAMemberThatCannotServe() throws Exception {
        assertEquals(
                List.of("1 a:2181 leader", "2 b:2181 not serving", "3 c:2181 down"),
                roleRows(report(THREE, LEADER, "Role: member\nCause: no write can commit\n", DOWN)));
    }

    private static List<String> roleRows(StatusReport report) {
        return report.roleTable().subList(1, 4).stream()
                .map(row -> row.replaceAll(" +", " "))
                .toList();
    }

    @Test
    void aWrongClockIsNamed() throws Exception {
        String skew = "120.0 s behind the ensemble's time";
        StatusReport report = report(THREE, LEADER, FOLLOWER + "Clock: " + skew + "\n", FOLLOWER);
        assertTrue(report.allServing());
        assertTrue(report.table().contains("The clock of server 2 is " + skew + ": check NTP there."));
        assertTrue(report.json().get(2).contains("\"clock\": \"" + skew + "\""));
    }

    @Test
    void aStandbyIsServingAndItsReasonIsShown() throws Exception {
        String view = "View: 7 (members 1,2; rank 1; standby 3 pinned, 4 newer_reason; observers 5)\n";
        StatusReport report = report(THREE, LEADER + view, FOLLOWER + view, FOLLOWER);
        assertTrue(report.allServing());
        assertEquals(
                List.of(
                        "Server 3 is on standby: its configuration has standby=true.",
                        "Server 4 is on standby: newer_reason.",
                        "3 of 3 voters are serving: one server may be restarted."),
                report.table().subList(4, 7));
        assertFalse(report.json().get(2).contains("\"standby\""));
        assertTrue(report.json().get(3).endsWith(", \"standby\": \"pinned\"}"));
    }

    @Test
    void noRestartWhileAnotherServerIsStopping() throws Exception {
        String view = "View: 7 (members 1,2; rank 1; standby 3 stopping)\n";
        assertFalse(report(THREE, LEADER + view, FOLLOWER + view, FOLLOWER).oneMayBeRestarted());
    }

    @Test
    void noRestartWhileTheOnlySpareHasABrokenLink() throws Exception {
        String view = "View: 7 (members 1,2; rank 0; standby 3 unreachable)\n";
        StatusReport report = report(THREE, LEADER + view, FOLLOWER, FOLLOWER);
        assertTrue(report.allServing());
        assertFalse(report.oneMayBeRestarted());
    }

    @Test
    void observersDoNotCount() throws Exception {
        String config = THREE + "server.4=d:1:2:observer";
        assertFalse(report(config, LEADER, FOLLOWER, DOWN, "Mode: observer\n").oneMayBeRestarted());
        StatusReport observerDown = report(config, LEADER, FOLLOWER, FOLLOWER, DOWN);
        assertTrue(observerDown.oneMayBeRestarted());
        assertFalse(observerDown.allServing());
    }

    @ParameterizedTest
    @ValueSource(strings = {"suspected 3", "catching up 4,5"})
    void noRestartWhileTheViewIsAboutToChange(String note) throws Exception {
        String view = "View: 7 (members 1,2,3; rank 1; " + note + ")\n";
        assertFalse(report(THREE, LEADER, FOLLOWER + view, FOLLOWER).oneMayBeRestarted());
    }

    @Test
    void clientAddressesComeFromTheServerLines() throws Exception {
        ServerList list = list("""
                clientPort=2181
                server.1000=[::1]:1:2
                server.1=a:1:2:participant;0.0.0.0:2182
                server.2=b:1:2|b2:1:2;client-b:2183;2283
                """);
        assertEquals(
                List.of(
                        List.of(new Endpoint("a", 2182, false)),
                        List.of(new Endpoint("client-b", 2183, false), new Endpoint("b", 2283, true)),
                        List.of(new Endpoint("::1", 2181, false))),
                list.servers().stream().map(list::unambiguous).toList());
        assertEquals("[::1]:2181", Endpoint.parse("[::1]:2181").address());
        assertEquals(
                List.of(new Endpoint("a", 2281, true)),
                list("secureClientPort=2281\nserver.1=a:1:2").servers().get(0).endpoints());
        ServerList oneHost = list("clientPort=2181\nserver.1=localhost:1:2\nserver.2=127.0.0.1:3:4");
        assertEquals(List.of(), oneHost.unambiguous(oneHost.servers().get(0)));
    }

    @Test
    void aViewNamesItsServerAndThoseThatAreRunning() {
        ServerStatus member = new ServerStatus(
                null, FOLLOWER + "View: 7 (members 3,1,2; rank 1; suspected 2; standby 4 busy; observers 5)\n");
        assertEquals(Optional.of(1), member.ownId());
        assertEquals(
                List.of(1, 3, 4, 5),
                IntStream.rangeClosed(1, 6)
                        .filter(member::isInContactWith)
                        .boxed()
                        .toList());
        String outside = "View: 7 (members 3,1; follows 3; standby 4 busy)\n";
        assertEquals(Optional.of(4), new ServerStatus(null, FOLLOWER + outside).ownId());
        assertEquals(Optional.empty(), new ServerStatus(null, "Mode: observer\n" + outside).ownId());
    }

    @Test
    @SuppressWarnings("checkstyle:LineLength")
    void theLayoutsStayAsScriptsExpectThem() throws Exception {
        String leader = """
                Latency min/avg/max: 0/0.5/12
                Connections: 3
                Outstanding: 0
                Zxid: 0x100000002
                Mode: leader
                Node count: 5
                View: 1 (members 1,2; rank 0)
                """;
        StatusReport report =
                report(THREE, leader, "This ZooKeeper instance is not currently serving requests\n", DOWN);
        assertEquals("""
                id  address                  mode         zxid          clients  waiting latency ms     view
                1   a:2181                   leader       0x100000002         3        0 0/0.5/12       1 (members 1,2; rank 0)
                2   b:2181                   not serving
                3   c:2181                   down
                1 of 3 voters are serving: do not restart a running server, or writes may stop.""", String.join("\n", report.table()));
        assertEquals("""
                {"servers": [
                  {"id": 1, "address": "a:2181", "mode": "leader", "zxid": "0x100000002", "connections": 3, "outstanding": 0, "latency_avg": 0.5, "latency_max": 12, "znodes": 5, "view": "1 (members 1,2; rank 0)"},
                  {"id": 2, "address": "b:2181", "mode": "not serving", "zxid": null, "connections": null, "outstanding": null, "latency_avg": null, "latency_max": null, "znodes": null, "view": null},
                  {"id": 3, "address": "c:2181", "mode": "down", "zxid": null, "connections": null, "outstanding": null, "latency_avg": null, "latency_max": null, "znodes": null, "view": null}
                ], "voters": 3, "in_place": 1, "one_may_be_restarted": false}""", String.join("\n", report.json()));
    }
}
