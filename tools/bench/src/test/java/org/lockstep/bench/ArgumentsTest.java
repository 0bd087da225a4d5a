package org.lockstep.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.report.Report;
import org.lockstep.bench.servers.Column;
import org.lockstep.bench.servers.ColumnOptions;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Phase;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.support.UsageException;
import org.lockstep.server.admin.Version;
import org.lockstep.wire.door.FreePorts;

/** The generator's command line: what is wrong is named in one line, and never measured as something else. */
class ArgumentsTest {
    @ParameterizedTest
    @ValueSource(strings = {
        "--op fly", "--op", "--connections 0", "--connections many", "--depth -1", "--size -1", "--keys 0", "--seconds 0",
        "--warmup -1", "--read-percent 101", "--batch 0", "--count 0", "--servers nowhere", "--servers 127.0.0.1:0",
        "--servers 127.0.0.1:70000", "--servers 127.0.0.1:2181,", "--prefix bench", "--prefix /", "--prefix /a/", "--no-such 1",
        "stray", "--pid x", "--compare --rounds 0", "--compare --only nothing", "--compare --policies sometimes",
        "--compare --sides apache", "--compare --sides before,lockstep", "--compare --before /no/such/build",
        "--compare --dir /no/such/directory", "--compare --op set", "--tls --op connect", "--seconds soon",
        "--seconds NaN", "--op --json", "@options", "--compare --report /no/such/directory", "--compare --report . --json",
        "--compare --only get --report .", "--rate 0", "--rate 10 --op connect", "--compare --sides lockstep",
        "--compare --only sick-pause", "--compare --turns 4", "--compare --only saturated --servers 3",
        "--compare --overload-seconds 0", "--compare --only sick-kill", "--compare --only sick-pause --servers 5",
        "--compare --phases nap=1", "--compare --phases kill", "--compare --phases kill=-1", "--compare --lockstep-set tickTime",
        "--compare --sides local --only cloud", "--compare --sides before --only queue", "--compare --json --only locks",
        "--compare --report . --sides lockstep", "--compare --tree-znodes 1", "--compare --only one-server --servers 3",
        "--compare --rows low-disk", "--compare --rows low-disk --only fleets", "--compare --rows low-disk --only illnesses --report ."})
    void wrongCommandLineGivesOneLineAndCode2(String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = ZkBench.run(List.of(line.split(" ")), new PrintStream(out), new PrintStream(err));
        String message = err.toString(StandardCharsets.UTF_8);
        assertEquals(ZkBench.EXIT_USAGE, code, message);
        assertEquals(0, out.size());
        assertEquals(1, message.lines().count(), message);
        String culprit = line.replace("--compare ", "").split(" ")[0];
        assertTrue(message.startsWith("zkBench: " + culprit), message);
    }

    @Test
    void optionsTakeTheirValues() throws UsageException {
        BenchOptions options = CommandLines.load(List.of("--servers", "127.0.0.1:1,127.0.0.1:2", "--op", "mix",
                "--connections", "3", "--depth", "4", "--size", "0", "--keys", "6", "--seconds", "0.5", "--warmup", "0",
                "--count", "7", "--read-percent", "0", "--batch", "8", "--prefix", "/p/q", "--json", "--heap", "--pid",
                "9", "--quiet", "--tls"));
        assertEquals(List.of(1, 2), options.servers().stream().map(server -> server.getPort()).toList());
        assertEquals(BenchOptions.of(options.servers(), Op.MIX).withShape(3, 4).withKeys(6, 0).withTimes(0.5, 0).withCount(7),
                new BenchOptions(options.servers(), options.op(), options.connections(), options.depth(), options.sizeBytes(),
                        options.keys(), options.seconds(), options.warmupSeconds(), options.count(), 80, 10, "/zkbench", false,
                        false, 0, false, false, 0));
        assertEquals(0, options.readPercent());
        assertEquals(8, options.batch());
        assertEquals("/p/q", options.prefix());
        assertTrue(options.json() && options.heap() && options.quiet() && options.tls());
        assertEquals(9, options.heapPid());
    }

    @Test
    void anotherBuildIsFoundWhereItsJarIs(@TempDir Path build) throws IOException, UsageException {
        Path jar = Files.createFile(Files.createDirectories(build.resolve("server/target")).resolve("lockstep-server.jar"));
        ComparisonOptions options = CommandLines.comparison(List.of("--before", build.toString()));
        assertEquals(List.of(Side.BEFORE, Side.LOCKSTEP), List.of(options.baseline(), options.candidate()));
        assertEquals(jar.toString(), options.jvm(Side.BEFORE).jars());
        assertNull(options.jvm(Side.LOCKSTEP).jars());
    }

    @Test
    void laterPhaseLengthsOverrideEarlierOnesAndExtraSettingsReachOnlyThisBuild() throws UsageException {
        ComparisonOptions options = CommandLines.comparison(List.of("--report", ".", "--only", "cloud", "--sides",
                "apache-no-sync,write-barrier,lockstep", "--phases", "all=0,sets=1.5", "--lockstep-set", "a=b=c"));
        ColumnOptions plan = options.scenarios().columns();
        assertEquals(List.of(Column.APACHE_NO_SYNC, Column.WRITE_BARRIER, Column.LOCKSTEP), plan.columns());
        assertEquals(List.of(0.0, 1.5), List.of(plan.seconds(Phase.KILL), plan.seconds(Phase.SETS)));
        assertEquals(Map.of("a", "b=c"), options.jvm(Side.LOCKSTEP).settings());
        assertEquals(Map.of(), options.jvm(Side.BEFORE).settings());
    }

    @Test
    void theBarrierBenchmarkComparesLockstepWithItselfAndRunsAlone() throws UsageException {
        ComparisonOptions options = CommandLines.comparison(List.of("--only", "barrier-paths"));
        assertEquals(List.of(Side.LOCKSTEP, Side.BARRIERS), List.of(options.baseline(), options.candidate()));
        assertThrows(UsageException.class, () -> CommandLines.comparison(List.of("--only", "barrier-paths,get")));
    }

    @Test
    void aReportMeasuresATopicThatThePageLacksOnlyWhenItIsNamed() throws UsageException {
        assertEquals(Set.copyOf(Report.PUBLISHED),
                CommandLines.comparison(List.of("--report", ".", "--skip", "tls")).only());
        assertEquals(Set.of("tls"), CommandLines.comparison(List.of("--report", ".", "--only", "tls")).only());
    }

    @Test
    void scenariosCanBeChosenOrSkipped() throws UsageException {
        assertEquals(Set.of("sick-kill", "sick-freeze"),
                CommandLines.comparison(List.of("--servers", "5", "--only", "sick-kill,sick-freeze")).only());
        assertEquals(Set.of("sick-server"), CommandLines.comparison(List.of("--report", ".", "--only", "sick-server")).only());
        Set<String> rest = CommandLines.comparison(List.of("--servers", "3", "--skip", "sick-kill")).only();
        assertTrue(rest.contains("sick-freeze") && !rest.contains("sick-kill"), rest.toString());
    }

    @Test
    void helpNamesEveryOpAndSaysWhatAClosedLoopHides() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertEquals(ZkBench.EXIT_OK, ZkBench.run(List.of("--help"), new PrintStream(out), System.err));
        String help = out.toString(StandardCharsets.UTF_8);
        for (Op op : Op.values()) {
            assertTrue(help.contains(op.word() + " "), op.word());
        }
        assertTrue(help.contains("closed loop"), help);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "-h", "--compare --help", "--version", "--compare --version"})
    void helpAndVersionGoToStandardOutput(String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        assertEquals(ZkBench.EXIT_OK, ZkBench.run(List.of(line.split(" ")), new PrintStream(out), new PrintStream(err)));
        String text = out.toString(StandardCharsets.UTF_8);
        assertTrue(text.contains(line.endsWith("--version") ? "Lockstep " + Version.lockstep() : "Exit codes: "), text);
        assertEquals(0, err.size());
    }

    @Test
    void aTypoGetsASuggestion() {
        assertEquals("--warmpu: unknown option. Did you mean --warmup?",
                assertThrows(UsageException.class, () -> CommandLines.load(List.of("--warmpu", "1"))).getMessage());
    }

    @Test
    void jvmFlagsMayLookLikeOptionsAndTheLastValueWins() throws UsageException {
        ComparisonOptions options = CommandLines.comparison(
                List.of("--apache-jvm", "-Xms1g -verbose:gc", "--lockstep-jvm", "--enable-preview", "--rounds", "2", "--rounds", "4"));
        assertEquals(List.of("-Xms1g", "-verbose:gc"), options.apacheJvm());
        assertEquals(List.of("--enable-preview"), options.lockstepJvm());
        assertEquals(4, options.rounds());
    }

    @Test
    void serverThatDoesNotListenIsAFailureNotAMeasurement() {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int port = FreePorts.next();
        int code = ZkBench.run(List.of("--servers", "127.0.0.1:" + port, "--op", "get", "--seconds", "1"), System.out,
                new PrintStream(err));
        assertEquals(ZkBench.EXIT_FAILED, code);
        assertEquals("zkBench: no session at 127.0.0.1:" + port + ": Connection refused",
                err.toString(StandardCharsets.UTF_8).strip());
    }
}
