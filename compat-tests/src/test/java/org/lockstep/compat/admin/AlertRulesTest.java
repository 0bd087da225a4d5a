package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every rule of conf/alerts.yml fires when it should, and stays silent otherwise. */
class AlertRulesTest {
    private static final Path RULES = Path.of("..", "conf", "alerts.yml");
    private static final Path CASES = Path.of("src", "test", "resources", "alerts-test.yml");

    @Tag("release")
    @Test
    @Tag("slow")
    void promtoolPassesEveryCase() throws Exception {
        Process promtool = new ProcessBuilder("promtool", "test", "rules", CASES.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, promtool.waitFor(), output);
    }

    @Test
    void everyRuleHasAFiringCaseAndASilentCase() throws IOException {
        Set<String> alerts = namesIn(RULES, "- alert: (\\w+)");
        assertFalse(alerts.isEmpty());
        assertEquals(alerts, namesIn(CASES, "alertname: (\\w+)\\s+exp_alerts:\\s+- "), "alerts that a case fires");
        assertEquals(alerts, namesIn(CASES, "alertname: (\\w+),?\\s+exp_alerts: \\[]"), "alerts with a silent case");
    }

    private static Set<String> namesIn(Path file, String regex) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
