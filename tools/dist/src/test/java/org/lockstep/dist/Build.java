package org.lockstep.dist;

import java.nio.file.Path;

/** Where the build that runs these tests keeps its sources and results. */
final class Build {
    static final String VERSION = System.getProperty("lockstep.version");
    static final String COMMIT = System.getProperty("lockstep.commit");
    static final Path LOCAL_REPOSITORY = Path.of(System.getProperty("lockstep.localRepository"));
    static final Path DIST = Path.of(System.getProperty("basedir"));
    static final Path ROOT = DIST.getParent().getParent();
    static final Path TARBALL = DIST.resolve("target/lockstep-" + VERSION + ".tar.gz");
    static final Path DEB =
            DIST.resolve("target/lockstep_" + VERSION + "_" + System.getProperty("deb.architecture") + ".deb");
    static final Path SHADED_JAR = ROOT.resolve("testing/target/lockstep-testing-" + VERSION + ".jar");
    static final Path OLDEST_SLF4J = DIST.resolve("target/oldest/slf4j-api.jar");

    private Build() {}
}
