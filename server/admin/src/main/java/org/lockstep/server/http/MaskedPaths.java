package org.lockstep.server.http;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.ErrorCode;

/** Hides the names below a znode that the caller may not list: {@code /vault/key} is shown as {@code /vault/***}. */
@NullMarked
final class MaskedPaths {
    /** Bounds how long one task occupies the main event loop. */
    private static final int PARENTS_PER_TASK = 256;

    private MaskedPaths() {}

    /** Returns a function that masks any of {@code paths}, or null if the server does not answer. */
    static @Nullable UnaryOperator<String> of(Facts facts, Query query, List<String> paths) {
        ServerConfig config = facts.ask(ServerFacts::config);
        if (config == null) {
            return null;
        }
        if (Admission.refusal(config, query) != null) {
            return path -> "/" + Secrets.MASK;
        }
        Identities reader = SignedIn.identitiesOf(query, config);
        if (reader.ids().contains(DigestAuth.SUPER)) {
            return UnaryOperator.identity();
        }
        Set<String> distinct = new HashSet<>();
        paths.forEach(path -> distinct.add(parentOf(path)));
        List<String> parents = List.copyOf(distinct);
        Map<String, String> masks = new HashMap<>();
        for (int from = 0; from < parents.size(); from += PARENTS_PER_TASK) {
            List<String> some = parents.subList(from, Math.min(parents.size(), from + PARENTS_PER_TASK));
            Map<String, String> found = facts.ask(server -> masksBelow(some, server, reader));
            if (found == null) {
                return null;
            }
            masks.putAll(found);
        }
        return path -> masks.getOrDefault(parentOf(path), path);
    }

    /** With its trailing slash; empty for the root, and for a watched path without a slash. */
    private static String parentOf(String path) {
        return path.equals("/") ? "" : path.substring(0, path.lastIndexOf('/') + 1);
    }

    private static Map<String, String> masksBelow(List<String> parents, ServerFacts server, Identities reader) {
        Map<String, String> masks = new HashMap<>();
        for (String parent : parents) {
            int err = ErrorCode.OK;
            for (int slash = parent.indexOf('/');
                    slash >= 0 && err == ErrorCode.OK;
                    slash = parent.indexOf('/', slash + 1)) {
                err = server.exists(parent.substring(0, Math.max(1, slash)), reader);
                if (err == ErrorCode.NO_AUTH) {
                    masks.put(parent, parent.substring(0, slash + 1) + Secrets.MASK);
                }
            }
        }
        return masks;
    }
}
