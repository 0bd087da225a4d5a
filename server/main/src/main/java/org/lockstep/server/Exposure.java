package org.lockstep.server;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.wire.Acl;

/** What a server allows to whoever reaches its port, and its operator may not have meant. */
final class Exposure {
    /** In manuals, examples and everybody's first guesses. */
    private static final List<String> GUESSED_PASSWORDS =
            List.of("super", "superpw", "admin", "password", "secret", "zookeeper", "zk", "test", "changeit", "123456", "");
    private static final int CREATE_OR_DELETE = 4 | 8;

    private Exposure() {}

    /** Clauses for one warning; none when only this machine can connect, or nothing is wide open. */
    static List<String> of(ServerConfig config, List<Acl> aclOfRoot) {
        List<String> open = new ArrayList<>();
        if (Stream.of(config.bindAddress(), config.secureBindAddress())
                .allMatch(port -> port == null || port.getAddress().isLoopbackAddress())) {
            return open;
        }
        if (config.skipAcl()) {
            open.add("every znode can be changed (skipACL)");
        } else if (aclOfRoot.stream().anyMatch(entry -> "world".equals(entry.id().scheme()) && (entry.perms() & CREATE_OR_DELETE) != 0)) {
            open.add("znodes can be created and deleted under / (its ACL)");
        }
        if (config.fourLetterWordEnabled("wchc")) {
            open.add("four-letter words that are slow or reveal other clients are enabled (4lw.commands.whitelist)");
        }
        if (hasGuessedPassword(config)) {
            open.add("the super user's password is easy to guess (DigestAuthenticationProvider.superDigest): CHANGE IT");
        }
        return open;
    }

    private static boolean hasGuessedPassword(ServerConfig config) {
        for (String password : GUESSED_PASSWORDS) {
            byte[] proof = ("super:" + password).getBytes(StandardCharsets.UTF_8);
            if (DigestAuth.isSuper(DigestAuth.idOf(proof, config.digestAlgorithm()), config.superDigest())) {
                return true;
            }
        }
        return false;
    }
}
