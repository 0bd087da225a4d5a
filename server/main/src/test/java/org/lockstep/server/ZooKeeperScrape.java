package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares a scrape with the recorded ones of ZooKeeper 3.10.0. Only what the manual lists as missing may differ. */
final class ZooKeeperScrape {
    private static final Path RECORDED = Path.of("src", "test", "resources", "monitors", "zookeeper-3.10.txt");
    private static final Path MANUAL = Path.of("../..", "docs", "reference", "metrics.md");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*)\"");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    private ZooKeeperScrape() {}

    static void assertIsPartOf(String[] scrape, String mode) throws IOException {
        Set<String> missing = recorded(mode.equals("observer") ? "follower" : mode);
        assertTrue(missing.size() > 300, missing::toString);
        missing.removeAll(seriesOf(scrape));
        missing.removeIf(documentedGaps().asMatchPredicate());
        if (!Files.exists(Path.of("/proc/self/status"))) {
            missing.removeIf(series -> series.matches("process_.*_memory_bytes.*"));
        }
        assertEquals(Set.of(), missing, "ZooKeeper 3.10 has these on a " + mode);
    }

    /** Each is written as {@code name{key,quantile=0.5} type}. */
    private static Set<String> recorded(String mode) throws IOException {
        Set<String> series = new TreeSet<>();
        String[] section = {""};
        for (String line : Files.readAllLines(RECORDED)) {
            if (line.startsWith("[")) {
                section = line.substring(1, line.length() - 1).split("; ");
            } else if (!line.isEmpty() && section[0].contains(mode)) {
                for (String name : line.split(" ")) {
                    for (String labels : section[2].split(" ")) {
                        series.add(name + labels + " " + section[1]);
                    }
                }
            }
        }
        return series;
    }

    private static Set<String> seriesOf(String[] scrape) {
        Set<String> series = new HashSet<>();
        Set<String> families = new HashSet<>();
        String type = "";
        for (String line : scrape) {
            String[] words = line.split("[ {]");
            if (line.startsWith("# TYPE ")) {
                assertTrue(families.add(words[2]), "Prometheus refuses a second " + line);
                type = words[3];
            } else if (!line.startsWith("#")) {
                String labels = LABEL.matcher(line)
                        .results()
                        .map(label -> label.group(1).equals("quantile") ? "quantile=" + label.group(2) : label.group(1))
                        .sorted()
                        .collect(Collectors.joining(","));
                series.add(words[0] + "{" + labels + "} " + type);
            }
        }
        return series;
    }

    /** The names in the first column of the manual's table. A row about quantiles excuses only those. */
    private static Pattern documentedGaps() throws IOException {
        String text = Files.readString(MANUAL);
        List<String> cells = text.substring(text.indexOf("## Missing metrics"))
                .lines()
                .filter(line -> line.startsWith("| "))
                .map(row -> row.split("\\|")[1])
                .toList();
        return Pattern.compile(cells.stream()
                .flatMap(cell -> CODE.matcher(cell)
                        .results()
                        .map(name -> name.group(1).replace("*", "\\w*")
                                + (cell.contains("quantiles") ? "\\{.*quantile.*" : "(_total|_count|_sum)?\\{.*")))
                .collect(Collectors.joining("|")));
    }
}
