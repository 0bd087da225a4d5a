package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the README and the install page on scratch machines, where the default ports are free. */
@Tag("slow")
class DocumentedCommandsTest {
    /** CI has run this already. */
    private static final String TEST_COMMAND = "mvn -B verify";

    /** Commands that need systemd, a Docker engine or a cluster, each with the test that covers it instead. */
    private static final Map<String, String> CANNOT_RUN = Map.of(
            "systemctl enable --now lockstep", "PackagesTest#theDebianPackageServesAndLeavesNothing",
            "docker build -t lockstep -t lockstep:0.9.0 --build-arg COMMIT=$(.mvn/commit.sh) -f tools/dist/src/docker/Dockerfile tools/dist",
                    "ImageTest#theImageHonoursTheOfficialOnesVariables",
            "docker run -d -p 2181:2181 lockstep", "ImageTest#theImageHonoursTheOfficialOnesVariables",
            "docker compose -f tools/dist/src/docker/compose.yaml up", "ManifestsTest#composeNamesThreeServers",
            "kubectl apply -f tools/dist/src/kubernetes/lockstep.yaml", "ManifestsTest#kubernetesKnowsEveryField");

    @TempDir
    Path directory;

    @Tag("release")
    @Test
    @Tag("root")
    @Tag("install")
    void theReadmeWorksInAFreshClone() throws Exception {
        Path clone = directory.resolve("clone");
        Commands.succeed(List.of("git", "clone", "-q", "--depth=1", "file://" + Build.ROOT, clone.toString()));
        String output = run("README.md", Set.of(TEST_COMMAND), Path.of("/tmp/given/clone"), clone);
        assertServedZkCli(output);
        assertTrue(output.contains("leader"), output);
        assertTrue(output.contains("-XX:AOTCache="), "the build has written no AOT cache: " + output);
    }

    /**
     * The page unpacks the tarball in the home directory, which run-commands.sh gives a non-ASCII name. It also asks
     * for a package of Java, which this machine may lack.
     */
    @Tag("release")
    @Test
    @Tag("root")
    void theInstallPageWorks() throws Exception {
        Path java = directory.resolve("java.deb");
        Commands.succeed(List.of(Commands.script("java-package.sh"), java.toString()));
        String output = run("docs/getting-started/install.md", CANNOT_RUN.keySet(), Build.ROOT, java);
        assertServedZkCli(output);
        assertTrue(output.contains("Lockstep is installed"), output);
    }

    @Test
    void ciRunsTheTestCommandsOfTheReadme() throws Exception {
        List<String> script = Files.readAllLines(Build.ROOT.resolve(".ci/run"));
        assertTrue(commandsOf("README.md").contains(TEST_COMMAND), "The README lacks " + TEST_COMMAND);
        assertTrue(script.stream().map(String::strip).anyMatch(TEST_COMMAND::equals), ".ci/run lacks " + TEST_COMMAND);
    }

    @Test
    void anotherTestCoversEachCommandThatCannotRun() throws Exception {
        for (Map.Entry<String, String> entry : CANNOT_RUN.entrySet()) {
            assertTrue(
                    commandsOf("docs/getting-started/install.md").contains(entry.getKey()),
                    "The page lacks " + entry.getKey());
            String[] test = entry.getValue().split("#");
            Class<?> type = Class.forName(getClass().getPackageName() + "." + test[0]);
            assertTrue(
                    Stream.of(type.getDeclaredMethods())
                            .anyMatch(method ->
                                    method.getName().equals(test[1]) && method.isAnnotationPresent(Test.class)),
                    entry.getValue());
        }
    }

    private static void assertServedZkCli(String output) {
        List<String> results = List.of("Created /hello", "world");
        assertEquals(results, output.lines().filter(results::contains).toList(), output);
    }

    /**
     * Runs all commands of the page but the excluded ones. Each section begins in the root of the checkout. In this
     * build's own checkout, Maven only packages the classes again.
     */
    private String run(String page, Collection<String> excluded, Path checkout, Path... files) throws Exception {
        List<String> script = new ArrayList<>();
        if (checkout.equals(Build.ROOT)) {
            script.add("export MAVEN_OPTS=\"$MAVEN_OPTS -Dlockstep.precompiled=true -Dlockstep.noArchives=true\"");
        }
        String section = null;
        for (ManualPage.Line command : ManualPage.read(page).commands()) {
            if (excluded.contains(withoutSudo(command))) {
                continue;
            }
            if (!command.section().equals(section)) {
                section = command.section();
                script.add(Commands.changeDirectory(checkout));
            }
            script.add(command.text());
        }
        if (!checkout.equals(Build.ROOT)) {
            script.add("bin/zkServer.sh print-cmd");
        }
        List<Path> given = new ArrayList<>(List.of(files));
        given.add(Files.write(directory.resolve("commands"), script));
        return Commands.onScratchMachine(
                "run-commands.sh", List.of(Build.ROOT, Build.LOCAL_REPOSITORY), given.toArray(Path[]::new));
    }

    private static List<String> commandsOf(String page) throws Exception {
        return ManualPage.read(page).commands().stream()
                .map(DocumentedCommandsTest::withoutSudo)
                .toList();
    }

    private static String withoutSudo(ManualPage.Line command) {
        return command.text().replaceFirst("^sudo ", "");
    }
}
