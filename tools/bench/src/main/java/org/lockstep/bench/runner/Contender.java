package org.lockstep.bench.runner;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Scoreboard;
import org.lockstep.bench.results.TableStyle;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.servers.ColumnOptions;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Jvm;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.servers.TlsPorts;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.compat.servers.ServerOptions;

/**
 * One side of a benchmark. It starts that side's servers and records its results.
 *
 * @param name begins its progress lines
 * @param policy the fsync policy of its servers
 */
@NullMarked
public record Contender(Runner runner, String name, Side side, String policy, boolean isBaseline, Scoreboard board) {
    public Contender withPolicy(String newPolicy) {
        return new Contender(runner, name, side, newPolicy, isBaseline, board);
    }

    public Contender withServers(int servers) {
        return new Contender(runner.with(options().withServers(servers)), name, side, policy, isBaseline, board);
    }

    public ComparisonOptions options() {
        return runner.options();
    }

    public ColumnOptions plan() {
        return options().scenarios().columns();
    }

    public Path directory() {
        return runner.directory();
    }

    public Jvm jvm() {
        return options().jvm(side);
    }

    /** Starts as many servers as the options say, with empty data directories. */
    public Service start() throws IOException {
        return start(jvm());
    }

    public Service start(Jvm jvm) throws IOException {
        return start(jvm, server -> {});
    }

    public Service start(Consumer<ServerOptions> settings) throws IOException {
        return start(jvm(), settings);
    }

    /** @param settings changes each server's options last */
    public Service start(Jvm jvm, Consumer<ServerOptions> settings) throws IOException {
        return new Service(this, jvm, Place.LOOPBACK, settings);
    }

    /** Starts an ensemble with each server in its own network namespace. Needs root. */
    public Service startOnSeparateHosts(Jvm jvm, Consumer<ServerOptions> settings) throws IOException {
        return new Service(this, jvm, Place.SEPARATE_HOSTS, settings);
    }

    /** Starts servers that also have {@link Service#tlsAddresses}. */
    public Service startWithTls() throws IOException {
        return start(jvm().with(new TlsPorts(directory())));
    }

    /** Records one round's value in a row without a target. */
    public void add(String label, String unit, double value) {
        add(board.row(label, unit, Target.none()), value);
    }

    /** Records one round's value, and prints it at once. */
    public void add(Score row, double value) {
        row.add(isBaseline, value);
        log("%s: %s %s", row.title(), TableStyle.PAGE.number(value), row.unit());
    }

    public void log(String format, Object... values) {
        runner.progress().println(name + ": " + String.format(Locale.ROOT, format, values));
    }
}
