package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.ExitCode;

/** The packages as an operator gets them, also under systemd; needs root. */
class PackagesTest {
    private static final long MAX_TARBALL_BYTES = 25_000_000;

    @Test
    @Tag("slow")
    @Tag("platform")
    void theDebianPackageServesAndLeavesNothing(@TempDir Path directory) throws Exception {
        String said = Commands.underSystemd("debian.sh", Build.DEB, Build.DIST.resolve("target/test-classes"),
                Files.copy(packageOfLastRelease(), directory.resolve("last-release.deb")));
        assertTrue(said.contains("Created /hello\nworld\nMode: standalone\n"), said);
        assertTrue(said.contains("== nothing is left"), said);
    }

    @Tag("release")
    @Test
    @Tag("slow")
    @Tag("platform")
    void anUpgradeDoesNotRestartTheServerOnTooOldAJava(@TempDir Path directory) throws Exception {
        String output = Commands.underSystemd("debian-old-java.sh", Build.DEB, Build.DIST.resolve("target/test-classes"),
                Files.copy(packageOfLastRelease(), directory.resolve("last-release.deb")));
        assertTrue(output.contains("== the data has survived"), output);
    }

    @Tag("release")
    @Test
    @Tag("slow")
    @Tag("platform")
    void theDebianPackageObeysPolicyAndSurvivesCleanupJobs() throws Exception {
        String said = Commands.underSystemd("automation.sh", Build.DEB, Build.DIST.resolve("target/test-classes"));
        assertTrue(said.contains("== the data has survived"), said);
    }

    @Tag("release")
    @Test
    @Tag("slow")
    @Tag("platform")
    void theBackupServiceSurvivesAFullDiskAndRestarts() throws Exception {
        String output = Commands.underSystemd("debian-backup.sh", Build.DEB);
        assertTrue(output.contains("== a purge keeps the backups"), output);
    }

    @Tag("release")
    @Test
    @Tag("slow")
    @Tag("platform")
    void theManualsRecipeReplacesDebiansZooKeeper(@TempDir Path directory) throws Exception {
        List<String> recipe = ManualPage.read("docs/tasks/migration.md").commands().stream()
                .filter(line -> line.section().equals("## Replace Debian's package")).map(ManualPage.Line::text).toList();
        List<String> download = Commands.succeed(List.of(Build.DIST.resolve("src/test/scripts/zookeeperd-packages.sh").toString()))
                .lines().toList();
        String output = Commands.underSystemd("zookeeperd.sh", Build.DEB, Path.of(download.get(download.size() - 1)),
                Files.write(directory.resolve("recipe"), recipe));
        assertTrue(output.contains("== the data has survived"), output);
    }

    private static Path packageOfLastRelease() throws Exception {
        String release = Commands.succeed(List.of(Build.ROOT.resolve(".ci/build-releases").toString())).strip();
        try (Stream<Path> files = Files.list(Path.of(release.split(" ", 2)[1], "tools/dist/target"))) {
            return files.filter(file -> file.toString().endsWith(".deb")).findFirst().orElseThrow();
        }
    }

    /** A member that stops on damaged data repairs itself at its next start. Only a wrong configuration needs an operator. */
    @Test
    void systemdRestartsTheServerAfterEveryFailureButAConfigurationError() throws IOException {
        Properties unit = new Properties();
        unit.load(new StringReader(Files.readString(Build.DIST.resolve("src/deb/lockstep.service"))));
        assertEquals("on-failure", unit.getProperty("Restart"));
        List<String> last = List.of((unit.get("RestartPreventExitStatus") + " " + unit.get("SuccessExitStatus")).split(" "));
        assertEquals(List.of(ExitCode.INVALID_INVOCATION),
                Stream.of(ExitCode.values()).filter(code -> last.contains(String.valueOf(code.value()))).toList());
    }

    @Test
    void theTarballIsSmall() throws IOException {
        long bytes = Files.size(Build.TARBALL);
        assertTrue(bytes <= MAX_TARBALL_BYTES, bytes + " bytes");
    }
}
