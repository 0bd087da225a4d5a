package org.lockstep.bench.greedy;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.lockstep.bench.support.Sleep;

/**
 * Ten greedy clients in a process of the lowest priority: in truth they are on other machines. It says whether they got ready,
 * answers each byte of its input with their {@link Tally}, and ends with its input.
 */
final class GreedyProcess implements AutoCloseable {
    static final int CLIENTS = 10;
    private static final long READY_NANOS_MAX = 180_000_000_000L;
    private static final int LOOK_MILLIS = 20;

    private final Process process;
    private final BufferedReader lines;

    /** Client i goes to server i modulo their number; the measurement will take {@code millis}. */
    GreedyProcess(Greed greed, List<InetSocketAddress> servers, int millis) throws IOException {
        List<String> command = new ArrayList<>(List.of("nice", "-n", "19",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:+UseSerialGC", "-Xmx512m",
                "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-cp", System.getProperty("java.class.path"),
                GreedyProcess.class.getName(), greed.name(), Integer.toString(millis), servers.get(0).getHostString()));
        servers.forEach(server -> command.add(Integer.toString(server.getPort())));
        process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        lines = process.inputReader();
    }

    /** False when the server did not let them prepare. */
    boolean awaitReady() throws IOException {
        return Boolean.parseBoolean(line());
    }

    /** Operations offered, served and refused since the last call. The first call starts the measurement. */
    long[] counts() throws IOException {
        process.getOutputStream().write(0);
        process.getOutputStream().flush();
        return Stream.of(line().split(" ")).mapToLong(Long::parseLong).toArray();
    }

    private String line() throws IOException {
        String line = lines.readLine();
        if (line == null) {
            throw new IOException("the process of the greedy clients has ended");
        }
        return line;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    /** Arguments: kind, milliseconds of the measurement, host, ports. */
    public static void main(String[] args) throws IOException {
        List<InetSocketAddress> servers =
                Stream.of(args).skip(3).map(port -> new InetSocketAddress(args[2], Integer.parseInt(port))).toList();
        Tally tally = new Tally();
        List<GreedyClient> clients = IntStream.range(0, CLIENTS).mapToObj(i -> new GreedyClient(Greed.valueOf(args[0]),
                servers.get(i % servers.size()), i, tally, i * Integer.parseInt(args[1]) / CLIENTS)).toList();
        System.out.println(start(clients, tally));
        while (System.in.read() >= 0) {
            System.out.println(tally.take());
            clients.forEach(GreedyClient::measurementBegins);
        }
        System.exit(0);
    }

    private static boolean start(List<GreedyClient> clients, Tally tally) throws IOException {
        List<Thread> threads = clients.stream().map(client -> new Thread(client, "greedy")).toList();
        threads.forEach(Thread::start);
        long begin = System.nanoTime();
        while (!clients.stream().allMatch(GreedyClient::isReady) || tally.offered().sum() + tally.refused().sum() < CLIENTS) {
            if (System.nanoTime() - begin > READY_NANOS_MAX || !threads.stream().allMatch(Thread::isAlive)) {
                return false;
            }
            Sleep.millis(LOOK_MILLIS);
        }
        return true;
    }
}
