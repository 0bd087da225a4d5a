package org.lockstep.compat.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.lockstep.compat.clients.Texts.bytes;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreTableView;
import org.apache.pulsar.metadata.api.NotificationType;
import org.apache.pulsar.metadata.impl.ZKMetadataStore;
import org.apache.pulsar.metadata.tableview.impl.MetadataStoreTableViewImpl;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Transaction;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.lockstep.compat.servers.ServerProcess;

/** With eventReplay, unmodified clients get the events that their persistent watches missed while disconnected. */
@Tag("slow")
class EventReplayTest {
    private static final int JOURNAL_BYTES = 1 << 20;
    private static final String GAPS = "journal_gaps";

    @RegisterExtension
    static final EnsembleExtension ENSEMBLE = new EnsembleExtension(
            0,
            options -> InProcessServer.embed(options)
                    .set("eventReplay", "true")
                    .set("eventJournalBytes", Integer.toString(JOURNAL_BYTES))
                    .set("logKeptBytes", "64k"));

    private final Events events = new Events();
    /** Stays at server 0, which no test stops. */
    private ZooKeeper writer;
    /** Carries the connection of the client under test, at first to server 1. */
    private Relay relay;

    @BeforeEach
    void connect() throws Exception {
        writer = ENSEMBLE.client(0);
        relay = ENSEMBLE.closeLater(new Relay(ENSEMBLE.server(1)));
    }

    @Test
    void bothKindsOfWatchCatchUpAtTheSameServerAndAtAnother() throws Exception {
        ZooKeeper client = watching("/cut");
        Events parentEvents = new Events();
        create("/parent", "");
        catchUp(client);
        client.addWatch("/parent", parentEvents, AddWatchMode.PERSISTENT);
        for (int server : new int[] {1, 2}) {
            relay.cut();
            List<String> missed = change("/cut");
            change("/parent");
            writer.setData("/parent", bytes("new"), -1);
            reconnect(client, server);
            assertEquals(missed, events.drain());
            assertEquals(
                    List.of("NodeChildrenChanged /parent", "NodeChildrenChanged /parent", "NodeDataChanged /parent"),
                    parentEvents.drain());
        }
        List<String> live = change("/cut");
        catchUp(client);
        assertEquals(live, events.drain());
    }

    @Test
    void aServerThatHasJustRestartedReplaysWhatCameBeforeAndMeanwhile() throws Exception {
        ZooKeeper client = watching("/restart");
        relay.cut();
        List<String> missed = new ArrayList<>(change("/restart"));
        ENSEMBLE.server(2).stop();
        missed.addAll(change("/restart"));
        ENSEMBLE.server(2).start();
        reconnect(client, 2);
        assertEquals(missed, events.drain());
    }

    @Test
    void aServerThatCopiedItsStateReplaysWhatItNeverApplied() throws Exception {
        ZooKeeper client = watching("/copy");
        create("/ballast", "");
        relay.cut();
        List<String> missed = change("/copy");
        ServerProcess server = ENSEMBLE.server(2);
        int logged = server.log().length();
        // A blank server copies a state only once its peers have deleted the start of their logs.
        Await.until("a state is copied", () -> {
            server.stop();
            server.wipe();
            for (int i = 0; i < 200; i++) {
                writer.setData("/ballast", new byte[50_000], -1);
            }
            return server.start().log().indexOf("Copying the state of server", logged) >= 0;
        });
        reconnect(client, 2);
        assertEquals(missed, events.drain());
    }

    @Test
    void eachEventIsCheckedAgainstTheAclOfItsTime() throws Exception {
        ZooKeeper anonymous = watching("/acl");
        ZooKeeper bob = client();
        Events bobsEvents = new Events();
        bob.addAuthInfo("digest", bytes("bob:secret"));
        bob.addWatch("/acl", bobsEvents, AddWatchMode.PERSISTENT_RECURSIVE);
        Id bobsId = new Id("digest", DigestAuthenticationProvider.generateDigest("bob:secret"));
        List<ACL> onlyBobReads =
                Arrays.asList(new ACL(Perms.READ, bobsId), new ACL(Perms.ALL & ~Perms.READ, Ids.ANYONE_ID_UNSAFE));

        relay.cut();
        writer.create("/acl/deleted", bytes(""), onlyBobReads, CreateMode.PERSISTENT);
        writer.delete("/acl/deleted", -1);
        writer.create("/acl/opened", bytes(""), onlyBobReads, CreateMode.PERSISTENT);
        writer.setACL("/acl/opened", Ids.OPEN_ACL_UNSAFE, -1);
        writer.setData("/acl/opened", bytes("public"), -1);
        create("/acl/closed", "");
        writer.setACL("/acl/closed", onlyBobReads, -1);
        writer.setData("/acl/closed", bytes("private"), -1);
        reconnect(anonymous, 2);
        catchUp(bob);

        assertEquals(List.of("NodeDataChanged /acl/opened", "NodeCreated /acl/closed"), events.drain());
        assertEquals(
                List.of(
                        "NodeCreated /acl/deleted",
                        "NodeDeleted /acl/deleted",
                        "NodeCreated /acl/opened",
                        "NodeDataChanged /acl/opened",
                        "NodeCreated /acl/closed",
                        "NodeDataChanged /acl/closed"),
                bobsEvents.drain());
    }

    /** The client splits its watches into packets of 128 KiB. These need three. */
    @Test
    void watchesInSeveralPacketsAllCatchUp() throws Exception {
        List<String> paths = IntStream.range(0, 100)
                .mapToObj(i -> "/packets-" + i + "x".repeat(3_000))
                .toList();
        ZooKeeper client = client();
        for (String path : paths) {
            client.addWatch(path, events, AddWatchMode.PERSISTENT_RECURSIVE);
        }
        relay.cut();
        Transaction changes = writer.transaction();
        for (String path : paths) {
            changes.create(path, bytes(""), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)
                    .delete(path, -1);
        }
        changes.commit();
        reconnect(client, 2);

        // The order is promised only per watch.
        Map<String, List<String>> typesByPath = events.drain().stream()
                .map(event -> event.split(" "))
                .collect(Collectors.groupingBy(
                        event -> event[1], Collectors.mapping(event -> event[0], Collectors.toList())));
        assertEquals(
                Collections.nCopies(paths.size(), List.of("NodeCreated", "NodeDeleted")),
                paths.stream().map(typesByPath::get).toList());
    }

    @Test
    void aClientThatIsBeyondTheJournalGetsTheRestAndIsCounted() throws Exception {
        ZooKeeper client = watching("/gap");
        long gaps = Long.parseLong(ENSEMBLE.monitored(2, GAPS));
        relay.cut();
        create("/gap/forgotten", "");
        int pathChars = 20_000;
        for (int i = 0; i < 3 * JOURNAL_BYTES / pathChars; i++) {
            create("/" + i + "x".repeat(pathChars), "");
        }
        List<String> recent = change("/gap");
        reconnect(client, 2);
        assertEquals(recent, events.drain());
        assertEquals(gaps + 1, Long.parseLong(ENSEMBLE.monitored(2, GAPS)));
    }

    /** After a reconnect CuratorCache also reads the tree again, which races with the replayed events. */
    @Test
    void curatorCacheEqualsTheTreeAfterAMove() throws Exception {
        for (String name : List.of("", "/changed", "/deleted", "/recreated")) {
            create("/curator" + name, "old");
        }
        CuratorFramework curator =
                ENSEMBLE.closeLater(Curators.builder(relay.connectString(), EnsembleExtension.SESSION_TIMEOUT_MILLIS)
                        .ensembleTracker(false)
                        .build());
        curator.start();
        CuratorCache cache = ENSEMBLE.closeLater(CuratorCache.build(curator, "/curator"));
        CountDownLatch loaded = new CountDownLatch(1);
        List<String> deleted = new CopyOnWriteArrayList<>();
        cache.listenable()
                .addListener(CuratorCacheListener.builder()
                        .forInitialized(loaded::countDown)
                        .forDeletes(node -> deleted.add(node.getPath()))
                        .build());
        cache.start();
        Await.open("the cache is loaded", loaded);

        relay.cut();
        writer.setData("/curator/changed", bytes("new"), -1);
        writer.delete("/curator/deleted", -1);
        // Reading the tree again cannot reveal this deletion.
        writer.delete("/curator/recreated", -1);
        create("/curator/recreated", "new");
        create("/curator/created", "new");
        change("/curator");
        relay.joinTo(ENSEMBLE.server(2));

        Map<String, String> tree = Map.of(
                "/curator", "old", "/curator/changed", "new", "/curator/recreated", "new", "/curator/created", "new");
        Await.until(
                "the cache equals the tree",
                () -> cache.stream()
                        .collect(Collectors.toMap(node -> node.getPath(), node -> new String(node.getData(), UTF_8)))
                        .equals(tree));
        Await.until("the deletions", () -> deleted.containsAll(List.of("/curator/deleted", "/curator/recreated")));
    }

    @Test
    void pulsarsListenersAndTableViewSeeWhatChangedDuringACut() throws Exception {
        create("/pulsar", "");
        create("/pulsar/changed", "1");
        create("/pulsar/deleted", "1");
        MetadataStoreConfig config = MetadataStoreConfig.builder()
                .sessionTimeoutMillis(EnsembleExtension.SESSION_TIMEOUT_MILLIS)
                .build();
        MetadataStore store = ENSEMBLE.closeLater(new ZKMetadataStore(relay.connectString(), config, true));
        List<String> heard = new CopyOnWriteArrayList<>();
        store.registerListener(notification -> {
            if (notification.getType() != NotificationType.ChildrenChanged) {
                heard.add(notification.getType() + " " + notification.getPath());
            }
        });
        MetadataStoreTableView<Integer> table = MetadataStoreTableViewImpl.<Integer>builder()
                .clazz(Integer.class)
                .name("table")
                .store(store)
                .pathPrefix("/pulsar")
                .listenPathValidator(path -> path.startsWith("/pulsar/"))
                .conflictResolver((before, after) -> true)
                .timeoutInMillis(Await.LIMIT.toMillis())
                .build();
        table.start();
        assertEquals(Map.of("changed", 1, "deleted", 1).entrySet(), table.entrySet());

        relay.cut();
        create("/pulsar/created", "2");
        writer.setData("/pulsar/changed", bytes("2"), -1);
        writer.delete("/pulsar/deleted", -1);
        relay.joinTo(ENSEMBLE.server(2));

        Await.until("three notifications", () -> heard.size() >= 3);
        assertEquals(
                List.of("Created /pulsar/created", "Modified /pulsar/changed", "Deleted /pulsar/deleted"),
                List.copyOf(heard).subList(0, 3));
        Await.until(
                "the table view equals the tree",
                () -> Map.of("changed", 2, "created", 2).entrySet().equals(table.entrySet()));
    }

    private void create(String path, String data) throws Exception {
        writer.create(path, bytes(data), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    /** Makes changes that leave no trace in the tree, and returns the events of a recursive watch. */
    private List<String> change(String parent) throws Exception {
        String path = writer.create(parent + "/n", bytes(""), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
        writer.setData(path, bytes("new"), -1);
        writer.delete(path, -1);
        return List.of("NodeCreated " + path, "NodeDataChanged " + path, "NodeDeleted " + path);
    }

    private ZooKeeper client() throws Exception {
        ZooKeeper client = ENSEMBLE.closeLater(
                new ZooKeeper(relay.connectString(), EnsembleExtension.SESSION_TIMEOUT_MILLIS, event -> {}));
        catchUp(client);
        return client;
    }

    /** Creates {@code path}, and returns a client whose recursive watch on it reports to {@link #events}. */
    private ZooKeeper watching(String path) throws Exception {
        create(path, "");
        ZooKeeper client = client();
        client.addWatch(path, events, AddWatchMode.PERSISTENT_RECURSIVE);
        return client;
    }

    private void reconnect(ZooKeeper client, int server) throws Exception {
        relay.joinTo(ENSEMBLE.server(server));
        catchUp(client);
    }

    /** Returns when the client is connected, and its watchers have received the events of all writes so far. */
    private static void catchUp(ZooKeeper client) throws Exception {
        Await.until("a sync succeeds", () -> {
            CompletableFuture<Code> reply = new CompletableFuture<>();
            client.sync("/", (code, path, context) -> reply.complete(Code.get(code)), null);
            return Await.value(reply) == Code.OK;
        });
    }
}
