package org.lockstep.state.watches;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.state.AclList;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.AccessControl;
import org.lockstep.state.requests.Recorder;
import org.lockstep.wire.EventType;

/** Compares the watch tables with plain sets, while connections come and go and their ids are reused. */
class ManyWatchesTest {
    private final Watches watches = new Watches(new AccessControl());
    private final List<Client> clients = new ArrayList<>();
    private final Random random = new Random(1);

    private record Client(Recorder connection, Set<String> oneShot, Set<String> persistent) {
        Client() {
            this(new Recorder(), new HashSet<>(), new HashSet<>());
        }
    }

    @ParameterizedTest
    @CsvSource({"400, 3", "30, 30", "3, 2000"})
    void everyWatcherGetsExactlyItsEvents(int clientCount, int pathCount) {
        for (int i = 0; i < clientCount; i++) {
            clients.add(new Client());
        }
        List<Client> closed = new ArrayList<>();
        for (int round = 0; round < 100; round++) {
            for (int i = 0; i < 1500; i++) {
                changeWatch(clients.get(random.nextInt(clientCount)), "/" + random.nextInt(pathCount));
            }
            Client leaving = clients.set(random.nextInt(clientCount), new Client());
            watches.removeAll(leaving.connection);
            closed.add(leaving);
            for (int i = 0; i < pathCount / 3; i++) {
                fire("/" + random.nextInt(pathCount));
            }
        }
        closed.forEach(client -> assertEquals(List.of(), client.connection.take()));

        clients.forEach(client -> watches.removeAll(client.connection));
        assertTrue(watches.dropLeft(Turn.ENDLESS));
        assertEquals(0, watches.watchCount());
        assertEquals(0, watches.dataPathCount());
    }

    private void changeWatch(Client client, String path) {
        switch (random.nextInt(20)) {
            case 0 -> {
                assertTrue(watches.addPersistent(path, client.connection));
                client.persistent.add(path);
            }
            case 1, 2, 3, 4, 5, 6 ->
                assertEquals(
                        client.persistent.remove(path),
                        watches.remove(path, Watches.TYPE_PERSISTENT, client.connection));
            case 7 ->
                assertEquals(client.oneShot.remove(path), watches.remove(path, Watches.TYPE_DATA, client.connection));
            default -> {
                assertTrue(watches.addData(path, client.connection));
                client.oneShot.add(path);
            }
        }
    }

    private void fire(String path) {
        watches.dataChanged(path, AclList.OPEN, 1);
        List<String> event = List.of(EventType.NODE_DATA_CHANGED + " " + path + " 1");
        for (Client client : clients) {
            boolean watching = client.oneShot.remove(path) || client.persistent.contains(path);
            assertEquals(watching ? event : List.of(), client.connection.take());
        }
    }
}
