package org.lockstep.server.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ServerConfig;

/** docs/metrics.md has the catalogue's tables; run with {@code -Dmetrics.doc=write} to have them written. */
class MetricsDocTest {
    private static final Path FILE = Path.of("..", "docs", "metrics.md");
    private static final String BEGIN = "| Name | Type, unit | Description |\n|---|---|---|\n";

    @Test
    void theDocumentHasTheCatalogue() throws IOException {
        String text = Files.readString(FILE);
        int begin = text.indexOf(BEGIN) + BEGIN.length();
        int end = text.indexOf("\n\n", begin) + 1;
        String rows = Figures.all().stream().map(MetricsDocTest::row).collect(Collectors.joining());
        if ("write".equals(System.getProperty("metrics.doc"))) {
            Files.writeString(FILE, text.substring(0, begin) + rows + text.substring(end));
        } else {
            assertEquals(rows, text.substring(begin, end));
        }
    }

    private static String row(Figure figure) {
        String kind = switch (figure.kind()) {
            case WORD -> "text";
            case GAUGE -> "gauge";
            case COUNTER -> "counter";
            case SUMMARY -> "summary";
            case DETAILED_SUMMARY -> "summary+";
            case DISTRIBUTION -> "distribution";
            case PER_NAMESPACE -> "per namespace";
        };
        String prometheus = figure.prometheusName().equals(figure.name()) ? "" : "<br>`" + figure.prometheusName() + "`";
        String unit = figure.unit().isEmpty() ? "" : ", " + figure.unit();
        return "| `" + figure.name() + "`" + prometheus + " | " + kind + unit + " | " + figure.meaning() + " |\n";
    }

    @Test
    void everyMeterOfAServerIsInTheCatalogue(@TempDir Path directory) throws Exception {
        Properties settings = new Properties();
        settings.putAll(Map.of("dataDir", directory.toString(), "clientPort", "0", "clientPortAddress", "127.0.0.1"));
        try (LockstepServer server = LockstepServer.start(ServerConfig.of(settings))) {
            Set<String> known = Figures.all().stream().map(Figure::metric).collect(Collectors.toSet());
            List<String> strange = server.metrics().getNames().stream().filter(name -> !known.contains(name)).toList();
            assertEquals(List.of(), strange, "add them to Figures");
            assertTrue(server.metrics().getNames().size() > 15);
        }
    }
}
