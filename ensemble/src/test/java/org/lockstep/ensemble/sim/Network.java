package org.lockstep.ensemble.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;

/**
 * The connections between the servers. In each direction of a pair messages arrive in order, each after a random delay; a broken
 * connection loses what is under way; a cut holds it back until it heals, or until the connection breaks.
 */
final class Network {
    /** The transport closes a connection that is blocked, or whose queue is full, after this long. */
    private static final long GIVE_UP_NANOS = 3 * SimConfig.SECOND;

    private final Simulation simulation;
    private final Link[][] links;
    private final long delayNanos;
    private final boolean overtakes;
    private final boolean[][] connected;
    private long rows;
    private ObjIntConsumer<Message> watcher = (message, from) -> { };

    /** One direction of a pair. */
    private static final class Link {
        long epoch;
        long lastArrival;
        long rowsStallUntil;
        boolean cut;
        boolean lasting;
        long extraNanos;
        LinkQuality quality = LinkQuality.GOOD;
        boolean blocked;
        final List<Message> held = new ArrayList<>();
    }

    Network(Simulation simulation, SimConfig config) {
        this.simulation = simulation;
        delayNanos = config.machines().delayNanos();
        overtakes = config.trouble().overtakes();
        int n = config.servers() + 1;
        links = new Link[n][n];
        connected = new boolean[n][n];
        for (int a = 1; a < n; a++) {
            for (int b = 1; b < n; b++) {
                links[a][b] = new Link();
            }
        }
    }

    private long delay() {
        return 1000 + simulation.random().nextLong(delayNanos) + (simulation.random().nextInt(50) == 0 ? 10 * delayNanos : 0);
    }

    /** How many rows have been sent. */
    long rows() {
        return rows;
    }

    /** From now on, {@code next} sees each message and its sender. */
    void watch(ObjIntConsumer<Message> next) {
        watcher = next;
    }

    void send(int from, int to, Message message) {
        watcher.accept(message, from);
        rows += message instanceof Message.RowUpdate ? 1 : 0;
        if (from == to) {
            deliverAt(from, to, simulation.now() + 1000, message, links[from][to].epoch);
            return;
        }
        if (!connected[from][to]) {
            return;
        }
        Link link = links[from][to];
        if (link.cut) {
            link.held.add(message);
            return;
        }
        if (link.blocked || link.quality.blocks(message) || link.lastArrival - simulation.now() > GIVE_UP_NANOS) {
            block(from, to);
            return;
        }
        long at = simulation.now() + delay() + link.extraNanos + link.quality.retransmissionNanos(simulation.random());
        if ((overtakes || link.rowsStallUntil > at) && message instanceof Message.RowUpdate) {
            if (simulation.random().nextInt(100) == 0) {
                link.rowsStallUntil = simulation.now() + simulation.random().nextLong(100 * SimConfig.MILLI);
            }
            at = Math.max(at, link.rowsStallUntil);
        } else {
            at = Math.max(at, link.lastArrival + 1) + link.quality.transmissionNanos(message);
            link.lastArrival = at;
        }
        deliverAt(from, to, at, message, link.epoch);
    }

    private void block(int from, int to) {
        Link link = links[from][to];
        long epoch = link.epoch;
        if (!link.blocked) {
            link.blocked = true;
            simulation.after(GIVE_UP_NANOS, () -> {
                if (link.epoch == epoch) {
                    link.lastArrival = simulation.now();
                    breakLink(from, to);
                }
            });
        }
    }

    /** For this long, other messages in this direction overtake the rows. */
    void stallRows(int from, int to, long nanos) {
        links[from][to].rowsStallUntil = simulation.now() + nanos;
    }

    void setQuality(int from, int to, LinkQuality quality) {
        links[from][to].quality = quality;
    }

    private void deliverAt(int from, int to, long at, Message message, long epoch) {
        SimNode sender = simulation.node(from);
        MemberId member = sender.self();
        simulation.at(at, () -> {
            if (links[from][to].epoch == epoch) {
                simulation.node(to).receive(member, message);
            }
        });
    }

    /** The connection breaks; both sides notice and connect anew. */
    void breakLink(int a, int b) {
        if (!connected[a][b]) {
            return;
        }
        drop(a, b);
        drop(b, a);
        connected[a][b] = false;
        connected[b][a] = false;
        simulation.node(a).connection(b, false);
        simulation.node(b).connection(a, false);
        simulation.after(delay() + simulation.random().nextLong(100 * SimConfig.MILLI), () -> connect(a, b));
    }

    private void drop(int from, int to) {
        links[from][to].epoch++;
        links[from][to].held.clear();
        links[from][to].blocked = false;
    }

    /** The process at {@code a} is dead: what it was sent is lost; what it has sent may still arrive. */
    void died(int a) {
        for (int b = 1; b < links.length; b++) {
            if (b == a) {
                links[a][a].epoch++;
                continue;
            }
            drop(b, a);
            if (simulation.random().nextBoolean()) {
                drop(a, b);
            }
            if (connected[a][b]) {
                connected[a][b] = false;
                connected[b][a] = false;
                int peer = b;
                simulation.at(links[a][b].lastArrival + 1000, () -> simulation.node(peer).connection(a, false));
                if (simulation.random().nextBoolean()) {
                    // The machine answers, and refuses: nobody listens there any more.
                    MemberId dead = simulation.node(a).self();
                    simulation.at(links[a][b].lastArrival + delay(), () -> simulation.node(peer).processGone(dead));
                }
            }
        }
    }

    void started(int a) {
        for (int b = 1; b < links.length; b++) {
            if (b != a) {
                int peer = b;
                long after = Math.max(links[a][b].lastArrival, simulation.now()) + 2000 + delay();
                simulation.at(after, () -> connect(a, peer));
            }
        }
    }

    private void connect(int a, int b) {
        if (connected[a][b] || !simulation.node(a).isUp() || !simulation.node(b).isUp()) {
            return;
        }
        if (links[a][b].cut || links[b][a].cut) {
            simulation.after(100 * SimConfig.MILLI, () -> connect(a, b));
            return;
        }
        // Whatever an earlier connection still had under way is lost with it.
        drop(a, b);
        drop(b, a);
        connected[a][b] = true;
        connected[b][a] = true;
        simulation.settings().rollout().connected(a, b);
        simulation.node(a).connection(b, true);
        simulation.node(b).connection(a, true);
    }

    void cut(int from, int to) {
        links[from][to].cut = true;
    }

    /** Nothing passes in this direction any more. */
    void cutForGood(int from, int to) {
        links[from][to].cut = true;
        links[from][to].lasting = true;
    }

    /** What goes in this direction takes so much longer. */
    void slowDown(int from, int to, long nanos) {
        links[from][to].extraNanos = nanos;
    }

    /** The two hear each other again. */
    void mend(int a, int b) {
        for (int[] way : new int[][] {{a, b}, {b, a}}) {
            links[way[0]][way[1]].extraNanos = 0;
            if (links[way[0]][way[1]].cut) {
                heal(way[0], way[1]);
            }
        }
    }

    /** All cuts heal; connections that were cut either go on or break. */
    void heal() {
        for (int a = 1; a < links.length; a++) {
            for (int b = 1; b < links.length; b++) {
                if (a != b && links[a][b].cut && !links[a][b].lasting) {
                    heal(a, b);
                }
            }
        }
    }

    private void heal(int a, int b) {
        Link link = links[a][b];
        link.cut = false;
        if (simulation.random().nextBoolean()) {
            breakLink(a, b);
            return;
        }
        List<Message> held = new ArrayList<>(link.held);
        link.held.clear();
        held.forEach(message -> send(a, b, message));
    }

    /** Connects whoever is up and not connected. */
    void connectAll() {
        for (int a = 1; a < links.length; a++) {
            for (int b = a + 1; b < links.length; b++) {
                connect(a, b);
            }
        }
    }
}
