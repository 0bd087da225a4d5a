package org.lockstep.server.config;

import java.util.List;

/**
 * What reading a configuration again comes to.
 *
 * @param config what holds from now on
 * @param lines for the log: one for each setting that has changed, and one for each new warning
 */
public record ConfigChange(ServerConfig config, List<String> lines) {
    public ConfigChange {
        lines = List.copyOf(lines);
    }
}
