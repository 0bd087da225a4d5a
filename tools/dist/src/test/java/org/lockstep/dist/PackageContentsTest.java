package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarInputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What the tarball and the Debian package contain. The image is built from the tarball. */
class PackageContentsTest {
    /** These scripts take files or nothing, so they need no completion of their own. */
    private static final Set<String> WITHOUT_OPTIONS =
            Set.of("zkCleanup.sh", "zkSnapShotToolkit.sh", "zkSnapshotComparer.sh", "zkTxnLogToolkit.sh");

    private static final String BRIDGE =
            "linux-" + System.getProperty("os.arch").replace("amd64", "x86_64") + "/liblockstep-rdma.so";

    private static Archive tarball;
    private static Archive deb;

    @BeforeAll
    static void read() throws IOException {
        tarball = Archive.ofTarball(Build.TARBALL).below("lockstep-" + Build.VERSION + "/");
        deb = Archive.ofDeb(Build.DEB);
    }

    private static List<Archive> installations() {
        return List.of(tarball, deb.below("usr/share/lockstep/"));
    }

    @Test
    void everyJarIsListedWithItsLicence() throws IOException {
        for (Archive installation : installations()) {
            Notices.parse(installation.text("THIRD-PARTY-NOTICES.txt")).assertCovers(installation.jars());
        }
    }

    @Test
    void nativeCodeAndNoticeFilesAreCovered() {
        Notices notices = Notices.parse(tarball.text("THIRD-PARTY-NOTICES.txt"));
        assertTrue(notices.textsOf("native-").contains("The OpenLDAP Public License"));
        assertTrue(notices.textsOf("netty-tcnative-boringssl").contains("This product contains code from boringssl"));
        assertTrue(notices.textsOf("jffi-").contains("libffi"));
        assertTrue(notices.textsOf("commons-io-").contains("Apache Commons IO"));
    }

    @Test
    void nettyComesWithoutProtocolsThatLockstepDoesNotSpeak() {
        for (Archive installation : installations()) {
            List<String> extras = installation.jars().keySet().stream()
                    .filter(jar -> jar.matches("netty-(codec|handler|resolver)-\\D.*"))
                    .map(jar -> jar.replaceFirst("-\\d.*", ""))
                    .toList();
            assertEquals(List.of("netty-codec-base", "netty-codec-compression", "netty-codec-http"), extras);
        }
    }

    @Test
    void theChangelogIsShipped() throws IOException {
        for (Archive installation : installations()) {
            assertEquals(Files.readString(Build.ROOT.resolve("CHANGELOG.md")), installation.text("CHANGELOG.md"));
        }
    }

    @Test
    void thePackagesNameTheirVersionAndCommit() throws IOException {
        for (Archive installation : installations()) {
            assertEquals(
                    "Lockstep " + Build.VERSION + " (commit " + Build.COMMIT + ")\n", installation.text("VERSION"));
            Node chart =
                    Node.parse(installation.text("helm/lockstep/Chart.yaml")).get(0);
            assertEquals(Build.COMMIT, chart.text("annotations/commit"));
            Archive server = Archive.ofJar(installation.jars().get("lockstep-server.jar"));
            assertEquals("lockstep.commit=" + Build.COMMIT, server.text("org/lockstep/commit.properties"));
        }
        String control = Archive.ofDeb(Build.DEB, "control.tar.gz").text("control");
        assertTrue(control.contains("\nVersion: " + Build.VERSION + "\n"), control);
        assertTrue(control.contains("Built from commit " + Build.COMMIT + "."), control);
        String dockerfile = Files.readString(Build.DIST.resolve("src/docker/Dockerfile"));
        assertTrue(dockerfile.contains(" org.opencontainers.image.version=" + Build.VERSION + " "), dockerfile);
    }

    /** The quick tier must pass without a compiler, so the bridge may be absent here. */
    @Test
    void thePackagesCarryTheRdmaBridgeIfItWasBuilt() throws IOException {
        Path built = Build.ROOT.resolve("rdma/native/build").resolve(BRIDGE);
        byte[] expected = Files.exists(built) ? Files.readAllBytes(built) : null;
        for (Archive installation : installations()) {
            assertArrayEquals(expected, bridgeIn(installation));
            assertTrue(installation.text("systemd/rdma.conf").contains("\nLimitMEMLOCK=infinity\n"));
        }
    }

    private static byte[] bridgeIn(Archive installation) throws IOException {
        Archive jar = Archive.ofJar(installation.jars().get("rdma-" + Build.VERSION + ".jar"));
        return jar.below("org/lockstep/rdma/native/").files().get(BRIDGE);
    }

    @Test
    void libHoldsExactlyTheServersJars() throws IOException {
        Set<String> expected = new TreeSet<>(Set.of("lockstep-server.jar"));
        byte[] server = tarball.jars().get("lockstep-server.jar");
        try (JarInputStream jar = new JarInputStream(new ByteArrayInputStream(server))) {
            Stream.of(jar.getManifest()
                            .getMainAttributes()
                            .getValue("Class-Path")
                            .split(" "))
                    .filter(name -> !name.contains("-osx-") && !name.startsWith("lib/"))
                    .forEach(expected::add);
        }
        assertEquals(expected, serverJars());
    }

    @Test
    void libCliHoldsOnlyWhatLibLacks() {
        Set<String> cli = tarball.below("lib/cli/").files().keySet();
        assertTrue(cli.contains("lockstep-cli.jar"), cli.toString());
        assertTrue(cli.stream().anyMatch(name -> name.matches("zookeeper-\\d.*")), cli.toString());
        for (String name : cli) {
            assertFalse(serverJars().contains(name), name);
        }
    }

    @Test
    void theDebPutsEveryCommandOnThePathWithCompletion() {
        Set<String> commands = new TreeSet<>(tarball.below("bin/").files().keySet());
        commands.removeAll(Set.of(
                "zkEnv.sh",
                "common.bash",
                "completion.bash",
                "restart.bash",
                "snapshots.bash",
                "jvm.bash",
                "cgroup.bash"));
        assertTrue(commands.contains("lockstep"), commands.toString());
        for (String command : commands) {
            assertEquals("/usr/share/lockstep/bin/" + command, deb.links().get("usr/bin/" + command));
        }
        commands.removeAll(WITHOUT_OPTIONS);
        for (String command : commands) {
            assertEquals(
                    "/usr/share/lockstep/bin/completion.bash",
                    deb.links().get("usr/share/bash-completion/completions/" + command),
                    command);
        }
        deb.links()
                .forEach((link, target) -> assertTrue(
                        deb.files().keySet().stream().anyMatch(file -> ("/" + file).startsWith(target)), link));
    }

    private static Set<String> serverJars() {
        return tarball.below("lib/").files().keySet().stream()
                .filter(name -> !name.startsWith("cli/"))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
