package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.admin.ObservedEnsemble.SIZE;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SyncRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;

/**
 * Compares the content of the four-letter words and admin commands with ZooKeeper's, at every server of an ensemble of
 * three. Every line must be equal, apart from {@link #MEASUREMENTS} and the {@link #ACCEPTED} differences.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
@Tag("release")
class AdminContentTest {
    /** The differences that docs/reference/compatibility.md lists. Each must occur. */
    private static final List<Pattern> ACCEPTED = patterns(
            // Lockstep's own lines
            "lockstep (srvr|stat): (View: .*|Role: member)",
            "lockstep conf: (fsyncPolicy|reads|transport|minView|bootstrap\\.expect|heartbeatMillis|restartGrace)=.*",
            "lockstep conf: (\\w+Timeout|4lw\\..*|admin\\..*|nio\\..*|clientPortAddress)=.*",
            "\\w+ (conf|/configuration): data(Dir|LogDir|_dir|_log_dir)=\"?DIRECTORY/data/(version-2|lockstep-3)\"?",
            "\\w+ (srvr|stat|envi|mntr|/\\w+): (Zookeeper |zookeeper\\.|zk_)?version\\W+3\\.9\\.7-.*",
            // lines of ZooKeeper 3.10
            "lockstep (envi|/environment): jvm\\.memory\\.(free|max|total)=.*",
            // ZooKeeper counts the answer to a four-letter word as several packets
            "\\w+ (srvr|stat|/server_stats|/stats): (Sent: |server_stats\\.packets_sent=)\\d+",
            // ZooKeeper counts the data of /zookeeper/config
            "\\w+ (mntr|/monitor): (zk_)?approximate_data_size\\W\\d+",
            // ZooKeeper goes on listing a session that has no ephemerals left
            "zookeeper (dump|/dump): (\\w+\\.)?SESSION9(:|=\\[])?",
            "zookeeper dump: Sessions with Ephemerals \\(7\\):|lockstep dump: Sessions with Ephemerals \\(6\\):",
            // ZooKeeper's srst also resets the proposal sizes
            "zookeeper /server_stats: proposal_stats\\.\\w+=-1|lockstep /server_stats: proposal_stats\\.\\w+=#",
            // the placeholders of a connection without a session
            "\\w+ /connections: .*:SOCKET[468]\\.(last_cxid|last_operation|last_zxid|session_timeout)=.*",
            // Lockstep has no snapshots and no tracing
            "zookeeper /last_snapshot: zxid=\"\\w+\"|lockstep /last_snapshot: zxid=\"\\w+\"",
            "zookeeper /set_trace_mask\\?traceMask=2: tracemask=2|lockstep /set_trace_mask\\?traceMask=2: tracemask=306",
            // in an ensemble, ZooKeeper returns null
            "\\w+ /initial_configuration: initial_configuration=.*");

    /** Each pattern matches a value that depends on time or on the process, after a first group that is kept. */
    private static final List<Pattern> MEASUREMENTS = patterns(
            "(Latency min/avg/max: |Proposal sizes last/min/max: )\\d.*",
            "(,(?:est|lresp|llat|minlat|avglat|maxlat)=|(?:_latency|established|last_response_time|timestamp|uptime)=)[\\w.]+",
            "(proposal_stats\\.\\w+=|dir_size[=:] ?|data(?:Dir|Log)Size=|zab_epoch=|zab_counter=|exceed_count=)\\w+",
            "((?:host\\.name|java\\.class\\.path|os\\.memory\\.\\w+)=).*",
            "(127\\.0\\.0\\.1:)\\d+",
            "(Sets \\(|expiry_time_to_session_ids\\.)\\d+",
            "()\\d+ expire at .*: (?=>)");

    /** Which sessions share an expiry time depends on timing, and ZooKeeper keeps times that have become empty. */
    private static final Predicate<String> EXPIRY_HEADING = Pattern.compile(
                    "\\d+ expire at .*:|expiry_time_to_session_ids\\.\\d+=\\[]")
            .asMatchPredicate();

    /** Of the answers that mostly describe a server's internals, only these lines are compared. */
    private static final Predicate<String> SHARED_METRICS = Pattern.compile(
                    "HTTP .*|(zk_)?(version|server_state|peer_state|znode_count|ephemerals_count|watch_count|approximate_data_size"
                            + "|global_sessions|local_sessions|num_alive_connections|outstanding_requests|packets_received|quorum_size"
                            + "|learners|synced_followers|synced_non_voting_followers|pending_syncs|auth_failed_count"
                            + "|(last|min|max)_client_response_size|connection_request_count"
                            + "|(cnt|sum)_node_\\w+_watch_count|java\\.version|os\\.name|user\\.name)[=\\t].*")
            .asMatchPredicate();

    private static final Set<String> INTERNALS = Set.of("mntr", "/monitor", "/system_properties");
    private static final List<String> WORDS =
            List.of("ruok isro srvr stat cons conf dirs dump envi gtmk hash mntr wchs wchc wchp".split(" "));
    private static final List<String> RESETS = List.of("/connection_stat_reset", "/stat_reset", "crst", "srst");
    /** {@link AdminServerShapeTest} compares the first two. The last needs an argument. */
    private static final List<String> SPECIAL = List.of("/snapshot", "/restore", "/set_trace_mask");

    private static final int TIMEOUT_MILLIS = 600_000;
    private static final int TICK_MILLIS = 2_000;
    /** Enough for many parts and batches, and for most of the memory that one client's watches may take. */
    private static final int MANY = 24_000;

    private static ObservedEnsemble zookeeper;
    private static ObservedEnsemble lockstep;
    private static long populatedMillis;

    private final Set<Pattern> occurred = new HashSet<>();
    private final List<String> unexpected = new ArrayList<>();

    @BeforeAll
    static void startBoth(@TempDir Path directory) throws Exception {
        zookeeper = new ObservedEnsemble(Kind.APACHE, directory);
        lockstep = new ObservedEnsemble(Kind.LOCKSTEP, directory);
        zookeeper.awaitServing();
        lockstep.awaitServing();
        populatedMillis = System.currentTimeMillis();
        populate(zookeeper);
        populate(lockstep);
    }

    @AfterAll
    static void stopBoth() throws IOException {
        for (ObservedEnsemble ensemble : new ObservedEnsemble[] {zookeeper, lockstep}) {
            if (ensemble != null) {
                ensemble.close();
            }
        }
    }

    @Order(1)
    @Test
    void onlyTheAcceptedLinesDiffer() throws Exception {
        List<String> questions = new ArrayList<>(WORDS);
        Pattern.compile("href=\"/commands(/\\w+)\"")
                .matcher(AdminHttp.get(zookeeper.adminPort(0), "/commands").body())
                .results()
                .forEach(link -> questions.add(link.group(1)));
        assertTrue(questions.containsAll(SPECIAL) && questions.containsAll(RESETS.subList(0, 2)), questions::toString);
        questions.removeAll(SPECIAL);
        questions.removeAll(RESETS);
        Stream.of("", "?traceMask=x", "?traceMask=2").forEach(query -> questions.add("/set_trace_mask" + query));
        for (int rank = 0; rank < SIZE; rank++) {
            compare(rank, questions);
            compare(rank, rank == 1 ? RESETS.subList(0, 2) : RESETS.subList(2, 4));
            compare(rank, List.of("cons", "/connections", "/server_stats"));
        }
        assertEquals("", String.join("\n", unexpected));
        assertEquals(
                List.of(),
                ACCEPTED.stream().filter(each -> !occurred.contains(each)).toList(),
                "no longer differs");
    }

    @Order(2)
    @Test
    void theLeaderShowsAnExpiryTimeForSessionsOfEveryServer() throws Exception {
        String dump = String.join("\n", lockstep.ask(0, "/dump"));
        for (int rank = 0; rank < SIZE; rank++) {
            Matcher expiry = Pattern.compile("ids\\.(\\d+)\\[]=SESSION" + rank).matcher(dump);
            assertTrue(expiry.find(), dump);
            long heardMillis = Long.parseLong(expiry.group(1)) - TIMEOUT_MILLIS;
            assertTrue(
                    heardMillis >= populatedMillis && heardMillis < System.currentTimeMillis() + 2 * TICK_MILLIS, dump);
        }
    }

    @Order(3)
    @Test
    void longListingsAreCompleteAndMasked() throws Exception {
        List<String> paths =
                IntStream.range(0, MANY).mapToObj(i -> "/many/n" + i).toList();
        for (ObservedEnsemble ensemble : List.of(zookeeper, lockstep)) {
            create(ensemble.client(0), "/many", CreateMode.PERSISTENT);
            for (int from = 0; from < MANY; from += 1000) {
                List<Op> creates = paths.subList(from, from + 1000).stream()
                        .map(path -> Op.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL))
                        .toList();
                ensemble.client(from % SIZE).call(OpCode.multi, new MultiOperationRecord(creates));
            }
            ensemble.client(1).call(OpCode.sync, new SyncRequest("/"));
            ensemble.client(1).call(OpCode.setWatches, new SetWatches(Long.MAX_VALUE, paths, List.of(), List.of()));
        }
        compare(1, List.of("dump", "wchc", "wchp", "/dump", "/watches", "/watches_by_path"));
        assertEquals(List.of(), unexpected.stream().limit(10).toList());

        List<ACL> unlistable = Collections.singletonList(new ACL(ZooDefs.Perms.CREATE, ZooDefs.Ids.ANYONE_ID_UNSAFE));
        lockstep.client(1).call(OpCode.setACL, new SetACLRequest("/many", unlistable, -1));
        for (String command : List.of("/dump", "/watches", "/watches_by_path")) {
            List<String> lines = lockstep.ask(1, command);
            assertEquals(
                    MANY,
                    lines.stream().filter(line -> line.contains("/many/***")).count(),
                    command);
            assertEquals(
                    0, lines.stream().filter(line -> line.contains("/many/n")).count(), command);
        }
    }

    /**
     * Asks again while lines differ, because a server may not have noticed yet that an earlier connection has closed.
     */
    private void compare(int rank, List<String> questions) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        for (String question : questions) {
            List<String> found = unexpectedLines(rank, question);
            while (!found.isEmpty() && System.nanoTime() < deadline) {
                Thread.sleep(50);
                found = unexpectedLines(rank, question);
            }
            found.forEach(line -> unexpected.add("rank " + rank + ", " + line));
        }
    }

    private List<String> unexpectedLines(int rank, String question) throws Exception {
        Map<String, Integer> surplus = new TreeMap<>();
        comparable(zookeeper, rank, question).forEach(line -> surplus.merge(line, 1, Integer::sum));
        comparable(lockstep, rank, question).forEach(line -> surplus.merge(line, -1, Integer::sum));
        surplus.values().removeAll(Collections.singleton(0));
        List<String> found = new ArrayList<>();
        surplus.forEach((line, count) -> {
            String difference = (count > 0 ? "zookeeper " : "lockstep ") + question + ": " + line;
            ACCEPTED.stream()
                    .filter(accepted -> accepted.matcher(difference).matches())
                    .findFirst()
                    .ifPresentOrElse(occurred::add, () -> found.add(difference));
        });
        return found;
    }

    private static Stream<String> comparable(ObservedEnsemble ensemble, int rank, String question) throws Exception {
        return ensemble.ask(rank, question).stream()
                .filter(INTERNALS.contains(question) ? SHARED_METRICS : EXPIRY_HEADING.negate())
                .map(line -> line.contains("/many/") ? line : withoutMeasurements(line));
    }

    private static String withoutMeasurements(String line) {
        String text = line;
        for (Pattern measurement : MEASUREMENTS) {
            text = measurement.matcher(text).replaceAll("$1#");
        }
        return text;
    }

    private static List<Pattern> patterns(String... regexes) {
        return Stream.of(regexes).map(Pattern::compile).toList();
    }

    /**
     * Each server gets a client with ephemerals and every kind of watch, a session that has lost its connection, and a
     * connection without a session. Client 9, at the leader, has no ephemeral and no watch left.
     */
    private static void populate(ObservedEnsemble ensemble) throws Exception {
        for (int rank = 0; rank < SIZE; rank++) {
            ensemble.ask(rank, "/stat_reset"); // forgets the probes of the start
            ensemble.openSession(rank, TIMEOUT_MILLIS + rank);
        }
        create(ensemble.client(0), "/shared", CreateMode.PERSISTENT);
        for (int rank = 0; rank < SIZE; rank++) {
            RawClient client = ensemble.client(rank);
            String own = "/own" + rank;
            create(client, own, CreateMode.PERSISTENT);
            create(client, own + "/ephemeral", CreateMode.EPHEMERAL);
            create(client, own + "/container", CreateMode.CONTAINER);
            create(client, "/shared/lock-", CreateMode.EPHEMERAL_SEQUENTIAL);
            client.call(OpCode.getData, new GetDataRequest("/shared", true));
            client.call(
                    OpCode.exists, new ExistsRequest(own + "/absent", true), KeeperException.Code.NONODE.intValue());
            client.call(OpCode.getChildren, new GetChildrenRequest(own + "/container", true));
            client.call(OpCode.getData, new GetDataRequest(own, true));
            client.call(OpCode.addWatch, new AddWatchRequest(own, AddWatchMode.PERSISTENT.getMode()));
            client.call(OpCode.addWatch, new AddWatchRequest(own, AddWatchMode.PERSISTENT_RECURSIVE.getMode()));
            client.call(OpCode.addWatch, new AddWatchRequest(own + "/persistent", AddWatchMode.PERSISTENT.getMode()));
            client.call(
                    OpCode.addWatch,
                    new AddWatchRequest(own + "/recursive", AddWatchMode.PERSISTENT_RECURSIVE.getMode()));
            client.call(OpCode.getData, new GetDataRequest(own + "/ephemeral", true));
            client.call(OpCode.setData, new SetDataRequest(own + "/ephemeral", new byte[7], -1));

            RawClient gone = ensemble.openSession(rank, 700_000);
            create(gone, own + "/orphan", CreateMode.EPHEMERAL);
            gone.call(OpCode.getData, new GetDataRequest("/shared", true));
            ensemble.disconnect(gone);
            ensemble.connect(rank);
        }
        RawClient emptied = ensemble.openSession(0, TIMEOUT_MILLIS);
        create(emptied, "/brief", CreateMode.EPHEMERAL);
        emptied.call(OpCode.getData, new GetDataRequest("/brief", true));
        emptied.call(OpCode.delete, new DeleteRequest("/brief", -1));
        long zxid = create(ensemble.client(0), "/last", CreateMode.PERSISTENT);
        ensemble.name(zxid, "LAST_ZXID");
        for (RawClient client : List.of(ensemble.client(0), ensemble.client(1), ensemble.client(2), emptied)) {
            client.call(OpCode.sync, new SyncRequest("/"));
            client.call(OpCode.exists, new ExistsRequest("/last", false));
        }
    }

    private static long create(RawClient client, String path, CreateMode mode) throws IOException {
        return client.call(
                mode.isContainer() ? OpCode.createContainer : OpCode.create,
                new CreateRequest(path, new byte[3], ZooDefs.Ids.OPEN_ACL_UNSAFE, mode.toFlag()));
    }
}
