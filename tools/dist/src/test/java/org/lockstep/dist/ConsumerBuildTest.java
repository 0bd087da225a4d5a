package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows testing.md: installs lockstep-testing, and uses it in src/test/consumer, outside the reactor. */
@Tag("slow")
@Tag("root")
@Tag("release")
class ConsumerBuildTest {
    /** The profiles of the consumer's POM, and how many tests each one runs. */
    private static final Map<String, Integer> PROFILES = Map.of("zookeeper", 6, "curator", 7, "netty-bom", 6);

    @Test
    void worksBesideZooKeeperCuratorAndANettyBom(@TempDir Path directory) throws Exception {
        ManualPage page = ManualPage.read("docs/getting-started/testing.md");
        Path project = directory.resolve("consumer");
        Commands.succeed(
                List.of("cp", "-r", Build.DIST.resolve("src/test/consumer").toString(), project.toString()));
        Path pom = project.resolve("pom.xml");
        Files.writeString(pom, Files.readString(pom).replace("<!-- lockstep-testing -->", page.code("xml")));

        List<String> script = new ArrayList<>(List.of(Commands.changeDirectory(Build.ROOT)));
        assertEquals(1, page.commands().size(), "the page should have one command, which installs the library");
        script.add(page.commands().get(0).text());
        script.add(Commands.changeDirectory(project));
        PROFILES.keySet().forEach(profile -> script.add("mvn -B --no-transfer-progress test -P " + profile));
        String output = Commands.onOverlay(String.join("\n", script));

        for (Map.Entry<String, Integer> profile : PROFILES.entrySet()) {
            int start = output.indexOf("Building consumer with " + profile.getKey());
            String build = output.substring(start, output.indexOf("BUILD SUCCESS", start));
            String summary = "Tests run: " + profile.getValue() + ", Failures: 0, Errors: 0, Skipped: 0\n";
            assertTrue(build.contains(summary), build);
        }
    }
}
