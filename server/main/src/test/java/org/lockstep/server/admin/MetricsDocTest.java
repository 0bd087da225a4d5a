package org.lockstep.server.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.serving.TestServer;

/** docs/reference/metrics.md has the catalogue's tables; run with {@code -Dmetrics.doc=write} to have them written. */
class MetricsDocTest {
    private static final Path FILE = Path.of("../..", "docs", "reference", "metrics.md");
    private static final String BEGIN = "| Name | Type, unit | Description |\n|---|---|---|\n";

    @Test
    void theDocumentHasTheCatalogue() throws IOException {
        String text = Files.readString(FILE);
        int begin = text.indexOf(BEGIN) + BEGIN.length();
        int end = text.indexOf("\n\n", begin) + 1;
        String rows = rows();
        if ("write".equals(System.getProperty("metrics.doc"))) {
            Files.writeString(FILE, text.substring(0, begin) + rows + text.substring(end));
        } else {
            assertEquals(rows, text.substring(begin, end));
        }
    }

    /** Metrics of the same type and description share a row. */
    private static String rows() {
        Map<String, String> namesByCells = Figures.all().stream().collect(Collectors.groupingBy(
                figure -> type(figure) + " | " + description(figure),
                LinkedHashMap::new,
                Collectors.mapping(MetricsDocTest::names, Collectors.joining(", "))));
        return namesByCells.entrySet().stream()
                .map(row -> "| " + row.getValue() + " | " + row.getKey() + " |\n")
                .collect(Collectors.joining());
    }

    private static String names(Figure figure) {
        String prometheus = figure.prometheusName().equals(figure.name()) ? "" : "<br>`" + figure.prometheusName() + "`";
        return "`" + figure.name() + "`" + prometheus;
    }

    /** An alias refers to Lockstep's own name for the measurement, if there is one. */
    private static String description(Figure figure) {
        return Figures.all().stream()
                .filter(own -> figure.isAlias() && !own.isAlias() && figure.metric().equals(own.metric()))
                .map(own -> "See `" + own.name() + "`")
                .findFirst()
                .orElse(figure.meaning());
    }

    /** The unit is left out if the name or the description has it. */
    private static String type(Figure figure) {
        String kind = switch (figure.kind()) {
            case WORD -> "text";
            case GAUGE -> "gauge";
            case COUNTER -> "counter";
            case SUMMARY -> "summary";
            case DETAILED_SUMMARY -> "summary+";
            case DISTRIBUTION -> "distribution";
            case PER_NAMESPACE -> "per namespace";
        };
        String words = (figure.name() + " " + description(figure).replaceAll("`.*?`", "")).toLowerCase(Locale.ROOT);
        boolean isStated = List.of(words.split("[^a-z]+")).contains(figure.unit().replace('µ', 'u'));
        return figure.unit().isEmpty() || isStated ? kind : kind + ", " + figure.unit();
    }

    @Test
    void everyMeterOfAServerIsInTheCatalogue(@TempDir Path directory) throws Exception {
        try (LockstepServer server = LockstepServer.start(TestServer.config(directory))) {
            Set<String> known = Figures.all().stream().map(Figure::metric).collect(Collectors.toSet());
            List<String> strange = server.metrics().getNames().stream().filter(name -> !known.contains(name)).toList();
            assertEquals(List.of(), strange, "add them to Figures");
            assertTrue(server.metrics().getNames().size() > 15);
        }
    }
}
