package org.lockstep.server;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DurableFiles;
import org.lockstep.node.host.MembershipFiles;
import org.lockstep.server.config.DynamicConfigFile;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.MembersFile;
import org.lockstep.server.config.MembersFile.Members;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.IoErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The members file and the dynamic configuration file. Writes in the background: they may be on any file system. */
@NullMarked
final class ConfigDirectory implements MembershipFiles, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigDirectory.class);
    private static final int CLOSE_SECONDS_MAX = 5;

    private final @Nullable DynamicConfigFile listFile;
    /** Only the newest version is worth writing. */
    private final ExecutorService listWriter = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(1),
            task -> new Thread(task, "lockstep-config-files"),
            new ThreadPoolExecutor.DiscardOldestPolicy());

    private volatile boolean warnedOfList;

    private final @Nullable MembersFile file;
    private @Nullable Members members;
    /** The file exists, but does not say what {@link #members} does. */
    private boolean stale;

    private CompletableFuture<Void> writes = CompletableFuture.completedFuture(null);
    private boolean warned;

    /** @param config as the operator wrote it */
    ConfigDirectory(ServerConfig config) {
        file = config.ensemble().membersFile();
        listFile = DynamicConfigFile.of(config, file == null ? null : file.zooCfg(), DurableFiles::syncDirectory);
        if (file != null && Files.exists(file.path())) {
            members = read(file);
            stale = members == null;
        }
    }

    private static @Nullable Members read(MembersFile file) {
        try {
            return file.read();
        } catch (IOException e) {
            LOG.warn("Ignoring {}: {}", file.path(), e.getMessage());
            return null;
        }
    }

    @Override
    public synchronized @Nullable Members remembered() {
        return members;
    }

    @Override
    public String rememberedIn() {
        return file == null ? "" : file.path().toString();
    }

    @Override
    public synchronized void remember(@Nullable Members next) {
        MembersFile target = file;
        if (target != null && (stale || !Objects.equals(next, members))) {
            members = next;
            stale = false;
            writes = writes.thenRunAsync(
                    () -> store(target, next), task -> new Thread(task, "lockstep-members").start());
        }
    }

    private void store(MembersFile target, @Nullable Members next) {
        try {
            if (next == null) {
                Files.deleteIfExists(target.path());
            } else {
                DurableFiles.write(target.path(), target.text(next));
            }
        } catch (IOException e) {
            if (!warned) {
                warned = true;
                LOG.warn(
                        "Cannot keep the member list in {} ({}). Keep the server.N lines"
                                + " up to date: they are all that this"
                                + " server has to find its ensemble if it loses its disk",
                        target.path(),
                        e.toString());
            }
        }
    }

    @Override
    public void writeServerList(List<EnsembleServer> servers, long version) {
        DynamicConfigFile target = listFile;
        if (target != null) {
            listWriter.execute(() -> storeList(target, servers, version));
        }
    }

    private void storeList(DynamicConfigFile target, List<EnsembleServer> servers, long version) {
        try {
            target.update(servers, version).ifPresent(written -> LOG.info("Wrote the membership to {}", written));
        } catch (IOException e) {
            if (!warnedOfList) {
                warnedOfList = true;
                LOG.warn(
                        "Cannot update dynamicConfigFile ({}). The membership is stored with the data, so the server"
                                + " does not need the file; make the configuration directory writable if your tools do",
                        IoErrors.reason(e));
            }
        }
    }

    /** Waits for the writes that have been started. */
    @Override
    public synchronized void close() {
        listWriter.shutdown();
        try {
            listWriter.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        writes.join();
    }
}
