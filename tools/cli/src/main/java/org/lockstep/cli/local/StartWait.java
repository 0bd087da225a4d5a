package org.lockstep.cli.local;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ConfigOutline;
import org.lockstep.server.config.ConfigOutline.ClientAddress;
import org.lockstep.server.config.Setting;
import org.lockstep.server.process.RunningServer;

/**
 * The wait in {@code zkServer.sh start}. It ends when the new process exits or listens for clients, by which time the
 * configuration, the data and the ports have been checked. It does not wait for absent servers, because the caller may
 * start those next. If the server is not serving by then, the reason is printed.
 */
@NullMarked
public final class StartWait {
    private static final int POLL_MILLIS_MIN = 100;
    private static final int POLL_MILLIS_MAX = 1_000;
    private static final int LIMIT_MILLIS = 30_000;
    /** ZooKeeper's rule, for a process whose ports are unknown: it counts as started if it lives this long. */
    private static final int BLIND_MILLIS = 1_000;
    /** How long a server gets for its next step once it has opened its peer port or client port, or has warmed up. */
    private static final int STEP_MILLIS = 2_000;

    private static final String STILL_STARTING = "The server is running, but is not listening for clients yet."
            + " It may be loading its data or waiting to take over from ZooKeeper; see its log.";

    private final long pid;
    private final long startedMillis = now();

    private StartWait(long pid) {
        this.pid = pid;
    }

    /** Takes the path of zoo.cfg and the server's pid. The caller checks afterwards whether that process lives. */
    public static void main(String[] arguments) throws InterruptedException {
        new StartWait(Long.parseLong(arguments[1])).await(arguments[0]).ifPresent(System.out::println);
    }

    private Optional<String> await(String zooCfg) throws InterruptedException {
        try {
            ConfigOutline config = ConfigOutline.read(zooCfg);
            Optional<ClientAddress> address = config.clientAddress();
            return address.isPresent() ? awaitListening(config, address.get()) : awaitExit(LIMIT_MILLIS);
        } catch (ConfigException theServerWillReportIt) {
            return awaitExit(LIMIT_MILLIS);
        } catch (IOException portsUnknown) {
            return awaitExit(BLIND_MILLIS);
        }
    }

    private Optional<String> awaitListening(ConfigOutline config, ClientAddress address)
            throws IOException, InterruptedException {
        if (address.port() == 0) {
            return awaitExit(BLIND_MILLIS);
        }
        int temporaryPort = config.number(Setting.CLIENT_PORT_UNTIL_TAKEOVER).orElse(0);
        int peerPort = config.self().map(self -> self.address().quorumPort()).orElse(0);
        long deadline = startedMillis + LIMIT_MILLIS;
        while (pauseUntil(deadline)) {
            // The process's own sockets, because another server may be answering on the same port.
            Set<Integer> ports = RunningServer.listeningPorts(pid);
            if (ports.contains(address.port())) {
                return awaitServing(config, address);
            } else if (ports.contains(temporaryPort)) {
                return Optional.empty();
            } else if (ports.contains(peerPort)) {
                // A takeover of ZooKeeper's files waits here for all other servers.
                deadline = Math.min(deadline, now() + STEP_MILLIS);
            }
        }
        return Optional.of(STILL_STARTING);
    }

    private Optional<String> awaitServing(ConfigOutline config, ClientAddress address) throws InterruptedException {
        MissingVoters missing = MissingVoters.find(config);
        if (address.tls()) {
            // There may be no trust store to ask with.
            return missing.servers().size() * 2 >= Math.max(1, config.voters().size())
                    ? Optional.of(missing.explain())
                    : Optional.empty();
        }
        long deadline = now() + (missing.servers().isEmpty() ? STEP_MILLIS : 0);
        List<String> reply = ClientPort.srvr(address);
        while (!ClientPort.isServing(reply)) {
            if (ClientPort.isWarmingUp(reply)) {
                deadline = Math.min(now() + STEP_MILLIS, startedMillis + LIMIT_MILLIS);
            }
            if (!pauseUntil(deadline)) {
                break;
            }
            reply = ClientPort.srvr(address);
        }
        return ClientPort.isWaiting(reply) ? Optional.of(missing.explain(reply)) : Optional.empty();
    }

    private Optional<String> awaitExit(int millis) throws InterruptedException {
        boolean waiting = true;
        while (waiting) {
            waiting = pauseUntil(startedMillis + millis);
        }
        return Optional.empty();
    }

    /**
     * Sleeps briefly. Returns false instead if the deadline has passed or the server has exited. The pauses grow,
     * because a slow start is usually short of CPU time, and each check takes some.
     */
    private boolean pauseUntil(long deadline) throws InterruptedException {
        if (now() >= deadline || ProcessHandle.of(pid).isEmpty()) {
            return false;
        }
        Thread.sleep(Math.min(POLL_MILLIS_MAX, Math.max(POLL_MILLIS_MIN, (now() - startedMillis) / 4)));
        return true;
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
