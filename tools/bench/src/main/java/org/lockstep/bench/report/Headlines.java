package org.lockstep.bench.report;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.availability.Trial;
import org.lockstep.bench.illness.Illness;
import org.lockstep.bench.results.Table;
import org.lockstep.bench.results.TableStyle;
import org.lockstep.bench.small.SmallInstallation;
import org.lockstep.bench.support.Choice;

/** Picks the results that the README shows from the tables of the performance page. */
@NullMarked
final class Headlines {
    /** A result of both systems. The values are spelled as on the page. */
    record Headline(String label, String zooKeeper, String lockstep, String unit) {
        /** How many times better Lockstep is; below 1 if it is worse. Only rates are better when they are higher. */
        double advantage() {
            double ratio = parse(lockstep) / parse(zooKeeper);
            return unit.equals("ops/s") ? ratio : 1 / ratio;
        }

        String verdict() {
            if (Math.abs(advantage() - 1) < NOISE) {
                return "the same";
            }
            return advantage() > 1 ? "better" : "**worse**";
        }
    }

    /**
     * @param row the start of a row
     * @param zooKeeperColumn a pattern for the heading of ZooKeeper's value
     */
    record Source(String label, Choice topic, String row, String zooKeeperColumn) {
        Source(String label, Choice topic, String row) {
            this(label, topic, row, "Apache ZooKeeper|ZooKeeper, writes");
        }

        /** Empty if the table lacks a value, as after a failed measurement. */
        Optional<Headline> find(Map<String, String> tables) {
            List<List<String>> rows = tables.getOrDefault(topic.word(), "")
                    .lines()
                    .filter(line -> line.startsWith("| "))
                    .map(Table::cells)
                    .toList();
            return rows.stream()
                    .filter(cells -> cells.get(0).startsWith(row))
                    .map(cells -> new Headline(
                            label,
                            median(cell(rows.get(0), cells, zooKeeperColumn)),
                            median(cell(rows.get(0), cells, LOCKSTEP_COLUMN)),
                            cells.get(0).replaceFirst(".*\\((.*)\\)", "$1")))
                    .filter(headline -> isPositive(headline.zooKeeper()) && isPositive(headline.lockstep()))
                    .findFirst();
        }
    }

    private static final double NOISE = 0.1;
    private static final String LOCKSTEP_COLUMN = "Lockstep(, writes|: p99)?";
    private static final String LIGHT_LOAD = "200 requests a second: p50 of ";

    static final List<Source> TYPICAL = List.of(
            new Source("Throughput, 90 % reads", ReportTopic.THREE_SERVERS, "90 % get"),
            new Source("Throughput, creates", ReportTopic.THREE_SERVERS, "create, durable ("),
            new Source("Median write, 200 requests a second after a start", ColumnTopic.SMALL, LIGHT_LOAD + "writes"),
            new Source(
                    "Median write, 200 requests a second when warm",
                    ColumnTopic.SMALL,
                    "warm, " + LIGHT_LOAD + "writes"),
            gap("Write pause, leader killed", ReportTopic.FAULTS, Trial.LEADER_KILL),
            gap("Write pause, follower killed", ReportTopic.FAULTS, Trial.MEMBER_KILL),
            packetLoss("leader"),
            packetLoss("follower"));

    /** The worst of these is the last row. */
    static final List<Source> LOSSES = List.of(
            new Source("Idle CPU per server", ColumnTopic.SMALL, SmallInstallation.IDLE + ": CPU"),
            new Source("Start of three servers", ColumnTopic.SMALL, SmallInstallation.START),
            gap("Write pause, follower frozen", ReportTopic.FAULTS, Trial.MEMBER_FREEZE),
            gap("Write pause, follower stopped", ReportTopic.FAULTS, Trial.MEMBER_STOP));

    private Headlines() {}

    /**
     * The README's table. Its last column says how Lockstep compares.
     *
     * @param tables the page's sections, by topic
     */
    static String table(Map<String, String> tables) {
        Table table = new Table(TableStyle.PAGE, "Three servers", List.of("ZooKeeper", "Lockstep", ""));
        Optional<Headline> worst = find(LOSSES, tables).min(Comparator.comparingDouble(Headline::advantage));
        Stream.concat(find(TYPICAL, tables), worst.stream())
                .forEach(headline -> table.add(
                        headline.label() + " (" + headline.unit() + ")",
                        List.of(headline.zooKeeper(), headline.lockstep(), headline.verdict())));
        return table.markdown();
    }

    private static Stream<Headline> find(List<Source> sources, Map<String, String> tables) {
        return sources.stream().flatMap(source -> source.find(tables).stream());
    }

    private static Source gap(String label, ReportTopic topic, Trial trial) {
        return new Source(label, topic, "`" + trial.word() + "`: " + trial.description());
    }

    private static Source packetLoss(String role) {
        return new Source(
                "p99 of writes, " + role + " loses 2 % of its packets",
                ReportTopic.ILLNESSES,
                Illness.PACKET_LOSS.title(),
                "ZooKeeper, sick " + role + ": p99");
    }

    /** Empty if no heading matches, because {@code --sides} has given the table other columns. */
    private static String cell(List<String> header, List<String> cells, String heading) {
        return IntStream.range(0, Math.min(header.size(), cells.size()))
                .filter(column -> header.get(column).matches(heading))
                .mapToObj(cells::get)
                .findFirst()
                .orElse("");
    }

    /** A cell without its range. */
    private static String median(String cell) {
        return cell.replaceFirst(" .*", "");
    }

    private static boolean isPositive(String number) {
        return number.matches("\\d[\\d,]*(\\.\\d+)?") && parse(number) > 0;
    }

    private static double parse(String number) {
        return Double.parseDouble(number.replace(",", ""));
    }
}
