package org.lockstep.dist;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A newcomer's first steps with the tarball, on the hosts of three-hosts.sh. */
@Tag("slow")
@Tag("install")
@Tag("root")
class GettingStartedTest {
    @TempDir
    Path directory;

    private final ThreeHosts hosts = new ThreeHosts();

    @Tag("release")
    @Test
    void theGuidesCommandsPrintWhatItShows() throws Exception {
        hosts.follow(ThreeHosts.page("getting-started/three-hosts.md"));
        hosts.run(directory);
    }

    @Tag("release")
    @Test
    void commandsFindTheTrialEnsembleAndZooKeepersToolsReadItsBackups() throws Exception {
        hosts.step("mkdir lockstep && cd lockstep && tar -xzf ../lockstep-*.tar.gz --strip-components=1", "");
        hosts.step(
                "ZK_ENSEMBLE_PORTS_FROM=9000 bin/lockstep ensemble start -n 1 -p 2281 -s standaloneEnabled=false",
                ".* member .*");
        hosts.step("bin/lockstep members", "server.1=.*:2281.*");
        hosts.step("bin/lockstep doctor", ".*Using config: [^ ]*/ensemble-data/1/zoo.cfg.*");
        hosts.step("bin/lockstep backup --server 127.0.0.1:2281 --to before", "Saved .*");
        hosts.step("bin/lockstep cli create /app hello", "Created /app");
        hosts.step("bin/lockstep backup --server 127.0.0.1:2281 --to after", "Saved .*");
        hosts.step("bin/zkSnapShotToolkit.sh -d after/snapshot.*", ".*\n/app\n.*data = aGVsbG8=.*");
        hosts.step(
                "bin/zkSnapshotComparer.sh -l before/snapshot.* -r after/snapshot.* -b 0 -n 0",
                ".*Node /app found only in right tree.*");
        hosts.run(directory);
    }
}
