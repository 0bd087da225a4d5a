package org.lockstep.server.config;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.Paths;

/** Reads {@code barrierPaths}. */
@NullMarked
final class BarrierPaths {
    /** Every view record carries the paths of all voters. */
    private static final int PATHS_MAX = 64;

    private static final int CHARACTERS_MAX = 2048;

    private BarrierPaths() {}

    static List<String> read(ConfigSource source) throws ConfigException {
        String key = Setting.BARRIER_PATHS.key;
        String value = source.text(key);
        if (value == null) {
            return List.of();
        }
        List<String> paths = new ArrayList<>();
        for (String item : value.split(",", -1)) {
            String path = item.strip();
            if (path.isEmpty()) {
                continue;
            }
            path = path.length() > 1 && path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
            if (!Paths.isValid(path)) {
                throw source.bad(
                        key,
                        value,
                        "has the invalid znode path " + path,
                        "write absolute paths, such as /locks,/config");
            }
            if (path.contains("*")) {
                source.warnings()
                        .add(source.place(key) + ": " + key + " has no wildcards, so " + path + " is taken literally;"
                                + " a path covers everything below it");
            }
            paths.add(path);
        }
        if (paths.size() > PATHS_MAX || value.length() > CHARACTERS_MAX) {
            throw source.bad(
                    key,
                    value,
                    "has more than " + PATHS_MAX + " paths or " + CHARACTERS_MAX + " characters",
                    "name their common parents instead");
        }
        return List.copyOf(paths);
    }
}
