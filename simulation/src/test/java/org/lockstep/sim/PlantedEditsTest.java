package org.lockstep.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.lockstep.ensemble.sim.SourceEdit;

/**
 * CI can leave out the tests that are tagged {@code planted}, so a change to the product could outdate their edits
 * unnoticed. This test runs each of them up to the point where it would compile its edits.
 */
@NullMarked
class PlantedEditsTest {
    @Test
    void everyPlantedEditMatchesItsSource() {
        LauncherDiscoveryRequest plantedTests = LauncherDiscoveryRequestBuilder.request()
                .selectors(selectPackage("org.lockstep"))
                .filters(includeClassNamePatterns(".*\\.sim\\..*Test"), TagFilter.includeTags("planted"))
                .enableImplicitConfigurationParameters(false)
                .build();
        LauncherConfig withoutReports = LauncherConfig.builder()
                .enableTestExecutionListenerAutoRegistration(false)
                .build();
        Results results = new Results();

        SourceEdit.dryRun(() -> LauncherFactory.create(withoutReports).execute(plantedTests, results));

        assertTrue(results.failures.isEmpty(), () -> String.join("\n", results.failures));
        for (String simulator : List.of(".ensemble.sim.", ".replica.sim.", ".log.sim.")) {
            assertTrue(
                    results.matched.stream().anyMatch(test -> test.contains(simulator)),
                    "found no planted bug in " + simulator);
        }
    }

    private static final class Results implements TestExecutionListener {
        final List<String> matched = new ArrayList<>();
        final List<String> failures = new ArrayList<>();

        @Override
        public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            List<Throwable> causes = Stream.iterate(
                            result.getThrowable().orElse(null), Objects::nonNull, Throwable::getCause)
                    .toList();
            String name = test.getUniqueId() + " " + test.getDisplayName();
            if (causes.stream().anyMatch(SourceEdit.EditsMatch.class::isInstance)) {
                matched.add(name);
            } else if (!causes.isEmpty()) {
                failures.add(name + ": " + causes.get(causes.size() - 1));
            } else if (test.isTest()) {
                failures.add(name + " is tagged planted, but compiles no edit");
            }
        }
    }
}
