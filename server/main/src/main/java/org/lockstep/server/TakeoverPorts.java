package org.lockstep.server;

import io.netty.channel.EventLoop;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.door.InheritedListeners;
import org.lockstep.wire.door.Reception;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ports for clients while a ZooKeeper on this machine still has them: waits until this ensemble has taken over, and the old
 * process is gone, and opens them within milliseconds.
 */
final class TakeoverPorts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TakeoverPorts.class);
    private static final int LOOK_MILLIS = 10;
    private static final int TRIES_PER_LINE = 1_000;
    private static final int END_MILLIS = 1_000;

    private final Supplier<ServerConfig> config;
    private final EventLoop loop;
    private final Reception desk;
    private final Thread.UncaughtExceptionHandler failed;
    private final InheritedListeners inherited;
    private final Consumer<ClientPorts> opened;
    private final Thread waiting;
    private ClientPorts ports;

    /**
     * Begins to wait.
     *
     * @param hasTakenOver may be asked by any thread
     * @param opened is given the ports once they are open; they are closed with this
     */
    TakeoverPorts(Supplier<ServerConfig> config, EventLoop loop, Reception desk, Thread.UncaughtExceptionHandler failed,
            InheritedListeners inherited, BooleanSupplier hasTakenOver,
            Consumer<ClientPorts> opened) {
        this.config = config;
        this.loop = loop;
        this.desk = desk;
        this.failed = failed;
        this.inherited = inherited;
        this.opened = opened;
        waiting = new Thread(() -> await(hasTakenOver), "lockstep-takeover");
        waiting.setDaemon(true);
        LOG.info("Listening for clients on port {}, and also on port {} once this ensemble has taken over from "
                + "the running ZooKeeper",
                config.get().clientPortUntilTakeover(), config.get().clientPort());
        waiting.start();
    }

    private void await(BooleanSupplier hasTakenOver) {
        try {
            while (!hasTakenOver.getAsBoolean()) {
                Thread.sleep(LOOK_MILLIS);
            }
            for (int tries = 1; !tryOpen(tries % TRIES_PER_LINE == 0); tries++) {
                Thread.sleep(LOOK_MILLIS);
            }
        } catch (InterruptedException e) {
            LOG.debug("Stopped waiting for the takeover");
        } catch (RuntimeException e) {
            failed.uncaughtException(waiting, e);
        }
    }

    private synchronized boolean tryOpen(boolean tells) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        try {
            ports = ClientPorts.open(config.get(), loop, desk, failed, inherited);
            opened.accept(ports);
            LOG.info("Takeover complete: listening for clients on {}", ports.address());
            return true;
        } catch (StartException e) {
            if (tells) {
                LOG.error("This ensemble has taken over, but cannot accept clients yet: {}", e.getMessage());
            }
            return false;
        }
    }

    @Override
    public void close() {
        waiting.interrupt();
        try {
            waiting.join(END_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        synchronized (this) {
            if (ports != null) {
                ports.close();
            }
        }
    }
}
