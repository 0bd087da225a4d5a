package org.lockstep.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerList;

/** Which configured lists an ensemble adopts, through sequences of edits, reconfigs and restarts. */
class ListSurveyTest {
    private final Map<Integer, ConfiguredList> files = new TreeMap<>();
    private List<Integer> voterIds = List.of(1, 2, 3);
    private ConfiguredList published;
    private long version = 1L << 32;
    private long reconfigVersion;
    private ListHistory history = ListHistory.EMPTY;

    private static ConfiguredList parse(String lines) throws ConfigException {
        return new ConfiguredList(ServerList.read(lines), 0);
    }

    private static ConfiguredList list(int... ids) throws ConfigException {
        return parse(IntStream.of(ids)
                .mapToObj(id -> "server." + id + "=zk" + id + ":2888:3888")
                .collect(Collectors.joining(",")));
    }

    private ListSurvey survey() {
        ListSurvey survey = new ListSurvey(voterIds, voterIds, files, published, reconfigVersion, history, false);
        history = ListHistory.decode(survey.history().encode());
        return survey;
    }

    /** Returns why the list is not adopted once these servers have been restarted with it. */
    private String restart(ConfiguredList list, int... ids) {
        IntStream.of(ids).forEach(id -> files.put(id, list));
        return survey().judge(list).obstacle();
    }

    private void adopt(ConfiguredList list) {
        published = new ConfiguredList(list.servers(), ++version);
        voterIds = list.voterIds();
        survey();
    }

    private void reconfig(ConfiguredList list) {
        reconfigVersion = version + 1;
        adopt(list);
    }

    private static void assertStale(String obstacle) {
        assertTrue(obstacle != null && obstacle.contains("older than"), obstacle);
    }

    @Test
    void differentSpellingsAreOneList() throws Exception {
        restart(list(1, 2, 3), 1, 2, 3);
        ConfiguredList first = parse("server.1=0.0.0.0:2888:3888;2181,server.2=zk2:2888:3888,server.4=zk4:2888:3888");
        assertTrue(restart(first, 1).startsWith("1 of the voters [1, 2, 3]"));
        restart(parse("server.4=ZK4:2888:1;2184,server.2=[::]:2888:3888;2182,server.1=zk1:2888:3888"), 2);

        ListSurvey.Verdict verdict = survey().judge(first);
        assertNull(verdict.obstacle());
        assertEquals(
                parse("server.1=zk1:2888:3888;2181,server.2=zk2:2888:3888;2182,server.4=zk4:2888:3888;2184"),
                verdict.list());
    }

    @Test
    void anEditIsPendingButAFileThatAReconfigOutdatedIsNot() throws Exception {
        restart(list(1, 2, 3), 1, 2, 3);
        assertEquals(Optional.empty(), survey().pending());
        reconfig(list(1, 2, 3, 4));
        assertEquals(Optional.empty(), survey().pending());
        assertTrue(restart(list(1, 2, 4), 2).endsWith("Restart servers [1, 4] with it"));
        assertEquals(Optional.of(list(1, 2, 4)), survey().pending());
    }

    /** Server {@code id} is listed at {@code address}, and the others by their names. */
    private static ConfiguredList listWith(int id, String address, int... ids) throws ConfigException {
        return parse(ServerList.write(list(ids).servers()).replace("zk" + id + ":2888", address));
    }

    @Test
    void aPrivateAddressIsPendingOnlyIfItIsAnEdit() throws Exception {
        files.put(3, listWith(3, "10.0.0.3:2888", 1, 2, 3));
        restart(list(1, 2, 3), 1, 2);
        assertEquals(Optional.empty(), survey().pending());
        assertTrue(survey().hasOwnAddresses(3));

        ConfiguredList moved = listWith(3, "new3:2888", 1, 2, 3);
        assertTrue(restart(moved, 3).contains("Restart servers [1, 2] with it"));
        assertEquals(Optional.of(moved), survey().pending());
        assertNull(restart(moved, 2));
        adopt(moved);
        assertEquals(Optional.of(list(1, 2, 3)), survey().pending(), "server 1 still has the old address");
    }

    @Test
    void listsWithLocalPortsArePendingOnlyIfTheyChangeTheServers() throws Exception {
        for (String port : List.of(":2001", ":2002")) {
            for (int id = 1; id <= 3; id++) {
                files.put(id, listWith(id % 3 + 1, "localhost" + port, 1, 2, 3));
            }
            assertEquals(Optional.empty(), survey().pending());
        }
        restart(listWith(2, "localhost:2002", 1, 2, 3, 4), 1);
        assertTrue(restart(listWith(3, "localhost:2002", 1, 2, 3, 4), 2).contains("let each host resolve them"));
        assertTrue(survey().pending().isPresent());
    }

    @Test
    void aListThatNewServersHadBeforeTheyVotedIsPending() throws Exception {
        restart(list(1, 2, 3), 1, 2, 3);
        restart(list(4, 5, 6), 4, 5, 6);
        assertNull(restart(list(1, 2, 3, 4, 5, 6), 1, 2, 3));
        adopt(list(1, 2, 3, 4, 5, 6));
        assertEquals(Optional.of(list(4, 5, 6)), survey().pending());
    }

    @Test
    void theStepBetweenTwoListsPrefersRunningServers() throws Exception {
        voterIds = List.of(1, 2, 3, 4, 5, 6);
        restart(list(1, 2, 3, 4, 5, 6), 3, 4, 5, 6);
        assertTrue(restart(list(4, 5, 6), 4, 5, 6).contains("Restart servers [3, 4, 5, 6] one by one"));
        assertTrue(restart(list(4), 4).endsWith("use reconfig or zkServer.sh recover"));
    }

    @Test
    void aWildcardHostIsNeverAdopted() throws Exception {
        voterIds = List.of(1);
        ConfiguredList own = parse("server.1=0.0.0.0:2888:3888,server.2=zk2:2888:3888");
        assertEquals("no reachable server lists the host of server 1", restart(own, 1));
        files.put(2, list(1, 2));
        assertEquals(list(1, 2), survey().judge(own).list());
    }

    @Test
    void oneEditDoesNotReviveTheStaleFilesOfOthers() throws Exception {
        restart(list(1, 2, 3), 1, 2, 3);
        reconfig(list(1, 2, 3, 4));
        assertStale(restart(list(1, 2, 3), 1, 2, 3));
        restart(list(1, 2, 3, 4), 1);
        assertTrue(restart(list(1, 2, 3), 1).contains("the files of [2, 3] are older"));

        restart(list(1, 2, 3, 4), 2, 3);
        assertNull(restart(list(1, 2, 3), 2, 3), "all three have now been edited");
    }

    @Test
    void filesFirstSeenAfterAReconfigAreStale() throws Exception {
        reconfig(list(1, 2, 4));
        assertStale(restart(list(1, 2, 3), 1, 2));
    }

    @Test
    void filesEditedBeforeTheUpgradeCountIfThereWasNoReconfig() throws Exception {
        assertNull(restart(list(1, 2, 4), 1, 2));
        assertTrue(survey().differs(list(1, 2, 4)));
    }

    @Test
    void theOldListDoesNotReturnWhenItsHoldersBecomeTheMajority() throws Exception {
        voterIds = List.of(1, 2, 3, 4, 5);
        restart(list(1, 2, 3, 4, 5), 1, 2, 3, 4, 5);
        assertNull(restart(list(1, 2, 3), 3, 4, 5));
        adopt(list(1, 2, 3));
        assertStale(restart(list(1, 2, 3, 4, 5), 1, 2));
    }

    @Test
    void anAbortedRolloutCountsTheServerThatWasNeverEdited() throws Exception {
        restart(list(1, 2, 3), 1, 2, 3);
        assertNull(restart(list(1, 2, 3, 4, 5), 2, 3));
        adopt(list(1, 2, 3, 4, 5));
        assertNull(restart(list(1, 2, 3), 2, 3));
    }

    @Test
    void filesThatServersWroteAreNoEdits() throws Exception {
        restart(list(1, 2, 3), 1, 2, 3);
        reconfig(list(1, 2, 3, 4));
        ConfiguredList older = published;
        reconfig(list(1, 2, 3, 4, 5));
        assertStale(restart(older, 1, 2, 3));
        restart(published, 1, 2, 3);
        assertFalse(survey().isEdited(1));
        assertStale(restart(list(1, 2, 3), 1, 2, 3)); // the containers are made anew from their template

        assertNull(restart(new ConfiguredList(list(1, 2, 4).servers(), version), 1, 2, 4), "the newest file is edited");
        assertTrue(survey().isEdited(1));
    }
}
