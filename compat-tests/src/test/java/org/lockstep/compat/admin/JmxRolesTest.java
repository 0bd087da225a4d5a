package org.lockstep.compat.admin;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.wire.door.FreePorts;

/** The beans of an observer and of a read-only server. {@link AdminOfEnsembleTest} compares the other states. */
@NullMarked
@Tag("slow")
@Tag("release")
class JmxRolesTest {
    private static final int OBSERVER_ID = 3;

    @Test
    void sameBeansAsAnObserverAndWhenReadOnly(@TempDir Path directory) throws Exception {
        int apachePort = FreePorts.next();
        int lockstepPort = FreePorts.next();
        try (EnsembleProcesses apache = prepare(Kind.APACHE, directory, apachePort);
                EnsembleProcesses lockstep = prepare(Kind.LOCKSTEP, directory, lockstepPort)) {
            apache.start();
            lockstep.start();
            try (Jmx expected = new Jmx(apachePort);
                    Jmx own = new Jmx(lockstepPort)) {
                for (String role : List.of("Observer", "ReadOnlyServer")) {
                    String tree = "name2=" + role + ",name3=InMemoryDataTree";
                    expected.await(apache.server(OBSERVER_ID - 1), tree);
                    own.await(lockstep.server(OBSERVER_ID - 1), tree);
                    JmxComparison.assertSame(expected, OBSERVER_ID, own, OBSERVER_ID);
                    for (EnsembleProcesses ensemble : List.of(apache, lockstep)) {
                        ensemble.server(0).kill();
                        ensemble.server(1).kill();
                    }
                }
            }
        }
    }

    private static EnsembleProcesses prepare(Kind kind, Path directory, int jmxPort) throws Exception {
        Path own = Files.createDirectory(directory.resolve(kind.name()));
        return new EnsembleProcesses(kind, OBSERVER_ID, 1, Place.LOOPBACK, own, options -> {
            options.heapMegabytes(128).jvmFlag("-Dreadonlymode.enabled=true");
            if (options.serverId() == OBSERVER_ID) {
                Jmx.flags(jmxPort).forEach(options::jvmFlag);
            }
        });
    }
}
