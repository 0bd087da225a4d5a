package org.lockstep.testing;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.lockstep.wire.door.FreePorts;

/**
 * Several servers in this process that are one ensemble. Servers can be killed and started again, and the links between them cut;
 * clients reach every server at all times.
 *
 * <pre>{@code
 * try (LockstepEnsemble ensemble = LockstepEnsemble.start(3)) {
 *     ensemble.kill(1);
 *     ensemble.restart(1);
 *     ensemble.isolate(2);
 *     ensemble.heal();
 * }
 * }</pre>
 *
 * Servers are numbered from 1 on. Not thread-safe.
 */
public final class LockstepEnsemble implements AutoCloseable {
    private static final long FORM_MILLIS = 60_000;

    private final Path directory = Node.newDirectory();
    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Node> nodes = new ArrayList<>();
    /** From server i + 1 to server j + 1; null from one to itself. */
    private final Relay[][] links;

    /**
     * An ensemble that does not run yet.
     *
     * @param clientPorts one for each server; 0 is any free one, known when it runs
     * @param settings for every server, as in zoo.cfg
     */
    public LockstepEnsemble(List<Integer> clientPorts, Properties settings) {
        int size = clientPorts.size();
        links = new Relay[size][size];
        List<Integer> ports = IntStream.range(0, size).mapToObj(i -> FreePorts.next()).toList();
        for (int from = 0; from < size; from++) {
            Properties own = new Properties();
            own.setProperty("bootstrap.wait", "0"); // the ports are new, so no older ensemble can connect
            own.setProperty("lagTimeout", "off"); // a busy machine must not change the view under a test
            own.putAll(settings);
            for (int to = 0; to < size; to++) {
                if (to != from) {
                    links[from][to] = new Relay(group.next(), ports.get(to));
                }
                int port = to == from ? ports.get(to) : links[from][to].port();
                own.setProperty("server." + (to + 1), Node.HOST + ":" + port + ":1");
            }
            nodes.add(new Node(directoryOf(from + 1), clientPorts.get(from), own));
        }
    }

    private Path directoryOf(int id) {
        try {
            Path own = Files.createDirectory(directory.resolve("server" + id));
            Files.writeString(own.resolve("myid"), String.valueOf(id));
            return own;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts {@code size} servers, and returns when all of them serve. */
    public static LockstepEnsemble start(int size) {
        return start(size, new Properties());
    }

    /** As {@link #start(int)}, with settings for every server as in zoo.cfg. */
    public static LockstepEnsemble start(int size, Properties settings) {
        LockstepEnsemble ensemble = new LockstepEnsemble(Collections.nCopies(size, 0), settings);
        try {
            ensemble.startAll();
            return ensemble;
        } catch (RuntimeException e) {
            ensemble.close();
            throw e;
        }
    }

    /** Starts every server that does not run, and returns when all of them serve. */
    public void startAll() {
        nodes.forEach(Node::start);
        awaitServing();
    }

    /** What clients connect to: all servers. */
    public String connectString() {
        return nodes.stream().map(node -> Node.HOST + ":" + node.clientPort()).collect(Collectors.joining(","));
    }

    /** One server alone. */
    public String connectString(int id) {
        return Node.HOST + ":" + nodes.get(id - 1).clientPort();
    }

    public int size() {
        return nodes.size();
    }

    /** Ends a server without a word to the others. What it has acknowledged is on its disk, as after {@code kill -9}. */
    public void kill(int id) {
        List<Relay> whole = linksOf(id).stream().filter(link -> !link.isCut()).toList();
        whole.forEach(link -> link.setCut(true));
        nodes.get(id - 1).stop();
        linksOf(id).forEach(Relay::reset);
        whole.forEach(link -> link.setCut(false));
    }

    /** Starts a server that was killed; returns when it serves again, or at once when it reaches no majority to serve with. */
    public void restart(int id) {
        nodes.get(id - 1).start();
        if (IntStream.rangeClosed(1, size()).filter(other -> reaches(id, other)).count() > size() / 2) {
            awaitServing(id);
        }
    }

    private boolean reaches(int from, int to) {
        return nodes.get(to - 1).runs() && (from == to || !links[from - 1][to - 1].isCut());
    }

    /** Cuts the links between {@code ids} and all other servers, in both directions; those between {@code ids} stay. */
    public void isolate(int... ids) {
        Set<Integer> apart = IntStream.of(ids).boxed().collect(Collectors.toSet());
        for (int from = 1; from <= size(); from++) {
            for (int to = 1; to <= size(); to++) {
                if (apart.contains(from) != apart.contains(to)) {
                    links[from - 1][to - 1].setCut(true);
                }
            }
        }
    }

    /** Mends all links. */
    public void heal() {
        allLinks().forEach(link -> link.setCut(false));
    }

    /** Waits until every server that runs is in a view with all others that run. */
    public void awaitServing() {
        awaitServing(IntStream.rangeClosed(1, size()).filter(id -> nodes.get(id - 1).runs()).toArray());
    }

    /** Waits until the servers {@code ids} are in one view together, and nobody with them who is dead or cut off. */
    public void awaitServing(int... ids) {
        Set<Integer> wanted = IntStream.of(ids).boxed().collect(Collectors.toSet());
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FORM_MILLIS);
        while (!wanted.stream().allMatch(id -> servesWith(id, wanted))) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("Servers " + wanted + " did not form a quorum within " + FORM_MILLIS
                        + " ms; check that a majority is running and not isolated", new TimeoutException());
            }
            pause();
        }
    }

    private boolean servesWith(int id, Set<Integer> wanted) {
        List<Integer> members = nodes.get(id - 1).memberIds();
        return members.containsAll(wanted) && members.stream().allMatch(member -> reaches(id, member));
    }

    private static void pause() {
        try {
            Thread.sleep(5);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting for the servers to form a quorum", e);
        }
    }

    private List<Relay> linksOf(int id) {
        List<Relay> own = new ArrayList<>();
        for (int other = 0; other < size(); other++) {
            if (other != id - 1) {
                own.add(links[id - 1][other]);
                own.add(links[other][id - 1]);
            }
        }
        return own;
    }

    private List<Relay> allLinks() {
        return IntStream.rangeClosed(1, size()).boxed().flatMap(id -> linksOf(id).stream()).distinct().toList();
    }

    @Override
    public void close() {
        if (group.isShuttingDown()) {
            return;
        }
        nodes.forEach(Node::stop);
        allLinks().forEach(Relay::close);
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        Node.delete(directory);
    }
}
