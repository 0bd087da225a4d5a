package org.lockstep.node.host;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.EnsembleConfig;

/**
 * The part of a server's configuration that its node needs.
 *
 * @param configured the ensemble as zoo.cfg lists it
 * @param dataDir for messages
 * @param clientPort the configured one; not positive if there is none
 */
@NullMarked
public record NodeOptions(
        EnsembleConfig configured, Path dataDir, int clientPort, boolean reconfigEnabled, boolean standaloneEnabled) {}
