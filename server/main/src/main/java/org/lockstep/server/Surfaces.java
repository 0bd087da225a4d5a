package org.lockstep.server;

import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.lockstep.metrics.Events;
import org.lockstep.metrics.RecentEvents;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.Setting;
import org.lockstep.server.http.AdminServer;
import org.lockstep.server.jmx.JmxRegistry;
import org.lockstep.server.tls.ServerTls;
import org.lockstep.server.warmup.WarmUp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a server's process shows besides its client port. It is there before the server is, so that a long start can be told from
 * a dead process, and it is opened on a thread of its own, so that nobody waits for it. It ends with the process.
 */
final class Surfaces implements Facts {
    private static final Logger LOG = LoggerFactory.getLogger(Surfaces.class);

    private final List<ServerTls> httpsPorts = new CopyOnWriteArrayList<>();
    private final RecentEvents events = new RecentEvents(System::currentTimeMillis);
    private volatile LockstepServer server;
    private volatile BiConsumer<Integer, byte[]> noteListener = (serverId, note) -> { };

    Surfaces() {
        Events.setListener((tag, isWarning, text) -> {
            if (!WarmUp.isScratchThread()) {
                events.onEvent(tag, isWarning, text);
            }
        });
    }

    /**
     * @param awaitPorts returns when no earlier process has the ports any more
     * @return the admin server's port, when the ports are open or have turned out to be unusable
     */
    CompletableFuture<OptionalInt> openLater(ServerConfig config, Runnable awaitPorts) {
        return CompletableFuture.supplyAsync(() -> open(config, awaitPorts), task -> {
            Thread opening = new Thread(task, "lockstep-surfaces");
            opening.setDaemon(true);
            opening.start();
        });
    }

    private OptionalInt open(ServerConfig config, Runnable awaitPorts) {
        try {
            awaitPorts.run();
            return AdminServer.open(config.admin(), this, config.givenText());
        } catch (RuntimeException e) {
            LOG.warn("The admin server cannot start", e);
            return OptionalInt.empty();
        }
    }

    /** From here on, this is the server that is asked. The beans wait for it: to load them would delay its start. */
    void show(LockstepServer running) {
        running.setNoteListener((serverId, note) -> noteListener.accept(serverId, note));
        running.setHttpCertificates(() -> httpsPorts.stream().flatMap(port -> port.certificates().stream()).toList());
        server = running;
        new JmxRegistry(this, this::change).start();
    }

    private void change(Setting setting, int value) {
        LockstepServer current = server;
        if (current != null) {
            current.change(setting, value);
        }
    }

    @Override
    public <T> T ask(Function<ServerFacts, T> question) {
        LockstepServer current = server;
        return current == null ? null : current.ask(question);
    }

    @Override
    public long standsStillMillis() {
        LockstepServer current = server;
        return current == null ? 0 : current.standsStillMillis();
    }

    @Override
    public synchronized void onNote(BiConsumer<Integer, byte[]> listener) {
        noteListener = noteListener.andThen(listener);
    }

    @Override
    public RecentEvents events() {
        return events;
    }

    @Override
    public void watchExpiry(ServerTls port) {
        httpsPorts.add(port);
    }
}
