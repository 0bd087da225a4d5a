package org.lockstep.bench.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** A kind of server that takes part in a comparison, with what is left as its makers ship it. */
public enum Side {
    APACHE("Apache ZooKeeper", EnsembleProcesses.Kind.APACHE),
    LOCKSTEP("Lockstep", EnsembleProcesses.Kind.LOCKSTEP),
    /** With reads that wait for no write of another server: shows what it costs that they do. */
    LOCAL("Lockstep, reads=local", EnsembleProcesses.Kind.LOCKSTEP),
    /** With {@link #BARRIER_PATH} as a barrier path. */
    BARRIERS("Lockstep, barrierPaths", EnsembleProcesses.Kind.LOCKSTEP),
    /** Another build of Lockstep, for those who have changed it. */
    BEFORE("Lockstep before", EnsembleProcesses.Kind.LOCKSTEP);

    public static final String BARRIER_PATH = "/zkbench-barrier";

    private final String title;
    private final EnsembleProcesses.Kind kind;

    Side(String title, EnsembleProcesses.Kind kind) {
        this.title = title;
        this.kind = kind;
    }

    public String title() {
        return title;
    }

    /** The keys of zoo.cfg that make up this side and its fsync policy. */
    public Map<String, String> settings(String policy) {
        return switch (this) {
            case APACHE -> policy.equals("durable") ? Map.of() : Map.of("forceSync", "no");
            case LOCAL -> Map.of("fsyncPolicy", policy, "reads", "local");
            case BARRIERS -> Map.of("fsyncPolicy", policy, "barrierPaths", BARRIER_PATH);
            case LOCKSTEP, BEFORE -> Map.of("fsyncPolicy", policy);
        };
    }

    /** A server with an empty data directory below {@code parent} that is yet to be started. */
    public ServerProcess stopped(Path parent, String policy, Jvm jvm) throws IOException {
        return stopped(parent, 1, Place.LOOPBACK, policy, jvm, options -> {}).server(0);
    }

    /** Likewise a standalone server, or an ensemble with ZooKeeper's timings. {@code more} changes each server's options last. */
    public EnsembleProcesses stopped(Path parent, int servers, Place place, String policy, Jvm jvm, Consumer<ServerOptions> more)
            throws IOException {
        Path directory = Files.createTempDirectory(parent, name().toLowerCase(Locale.ROOT));
        Consumer<ServerOptions> all = options -> {
            jvm.apply(options);
            settings(policy).forEach(options::set);
            more.accept(options);
        };
        return place == Place.LOOPBACK ? EnsembleProcesses.standaloneOrEnsemble(kind, servers, directory, all)
                : new EnsembleProcesses(kind, servers, place, directory, all);
    }
}
