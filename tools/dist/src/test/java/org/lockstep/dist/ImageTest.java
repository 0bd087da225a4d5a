package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The image under Podman, and its scripts; needs root. */
@Tag("slow")
@Tag("install")
class ImageTest {
    @Tag("release")
    @Test
    @Tag("platform")
    void theImageHonoursTheOfficialOnesVariables() throws Exception {
        String output = Commands.withImage("container.sh");
        for (String line : List.of(
                "Created /hello",
                "world",
                "dataDir=/data/lockstep-3",
                "tickTime=1500",
                "maxSessionTimeout=50000",
                "fsyncPolicy=no-sync",
                "live: HTTP/1.1 200 OK",
                "ready: HTTP/1.1 200 OK",
                "without its log: exit code 3",
                "write",
                "Mode: leader",
                "server.2=127.0.0.1:2988:3988:participant;0.0.0.0:2181",
                "one voter cannot be left: 17")) {
            assertTrue(output.lines().anyMatch(line::equals), line + " is not in:\n" + output);
        }
    }

    @Test
    @Tag("root")
    void theContainersScriptsWorkWithGnuAndBusyBoxTools() throws Exception {
        String output = Commands.onScratchMachine(
                "container-scripts.sh",
                List.of(),
                Build.DIST.resolve("src/docker"),
                Build.DIST.resolve("src/helm/lockstep/files"));
        assertTrue(output.contains("passed with GNU\npassed with BusyBox\n"), output);
    }

    @Tag("release")
    @Test
    @Tag("platform")
    void theServerRunsOnHardenedHostsOrNamesTheRemedy() throws Exception {
        String output = Commands.withImage("hardened.sh");
        String nowhere =
                "cannot load the native library of LMDB: /tmp is mounted noexec, and /data/new is mounted noexec; run .*";
        for (String line : List.of(
                "Created /hello",
                "Mode: standalone",
                "ok +user +running as uid 54321",
                "ok +libraries +loaded LMDB, epoll, BoringSSL; they are installed in /lockstep/lib/native/.*",
                "warn +directories +/tmp is not writable; .*",
                "warn +directories +/logs is not writable by uid 54321; .*",
                "FAIL +disk +/data/new/lockstep-3/state.manifest is not writable by uid 54321; .*",
                "Error: uid 54321 can write zoo.cfg neither to /conf nor to /data/new. .*",
                "lockstep: " + nowhere,
                "exit code 3",
                "FAIL +libraries +" + nowhere,
                "/tmp is mounted noexec, so the native libraries were unpacked in /data/new",
                " +Data +\\d+ znodes.*")) {
            assertTrue(output.lines().anyMatch(each -> each.matches(line)), line + " is not in:\n" + output);
        }
    }
}
