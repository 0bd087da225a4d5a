package org.lockstep.server.http;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.Base64Text;
import org.lockstep.wire.Id;

/** Who asks, as ACLs know clients: by address, and by a user and password if the {@code Authorization} header gives them. */
record SignedIn(Identities identities) {
    private static final int PROOF_BYTES_MAX = 1024;

    /**
     * Takes ZooKeeper's {@code digest user:password} and, for browsers, HTTP's {@code Basic}. Without a header it is the address
     * alone.
     *
     * @return null when the header cannot be taken
     */
    static SignedIn of(Query query, ServerConfig config) {
        List<Id> ids = new ArrayList<>();
        ids.add(new Id("ip", query.from().address().getHostAddress()));
        if (query.authorization() != null) {
            byte[] proof = proof(query.authorization());
            if (proof == null || proof.length > PROOF_BYTES_MAX || !config.digestAuthEnabled()) {
                return null;
            }
            String digest = DigestAuth.idOf(proof, config.digestAlgorithm());
            if (DigestAuth.isSuper(digest, config.superDigest())) {
                ids.add(DigestAuth.SUPER);
            }
            ids.add(new Id(DigestAuth.SCHEME, digest));
        }
        return new SignedIn(new Identities(ids));
    }

    /** What the user and password of {@code query} prove; nothing if the header cannot be taken. */
    static Identities identitiesOf(Query query, ServerConfig config) {
        SignedIn who = of(query, config);
        return who == null ? Identities.NONE : who.withoutAddress();
    }

    /** The {@code user:password} that {@code query} comes with; null when there is none. */
    static String userAndPassword(Query query) {
        byte[] proof = query.authorization() == null ? null : proof(query.authorization());
        return proof == null ? null : new String(proof, StandardCharsets.UTF_8);
    }

    boolean isSuper() {
        return identities.ids().contains(DigestAuth.SUPER);
    }

    /** {@code user:password}; null when there is none. */
    private static byte[] proof(String authorization) {
        String[] words = authorization.trim().split("\\s+", 2);
        if (words.length < 2) {
            return null;
        }
        byte[] proof;
        switch (words[0].toLowerCase(Locale.ROOT)) {
            case DigestAuth.SCHEME -> proof = words[1].getBytes(StandardCharsets.UTF_8);
            case "basic" -> proof = Base64Text.decode(words[1]);
            default -> {
                return null;
            }
        }
        return proof != null && new String(proof, StandardCharsets.UTF_8).indexOf(':') > 0 ? proof : null;
    }

    /** What the user and password prove alone. */
    Identities withoutAddress() {
        return new Identities(identities.ids().stream().filter(id -> !id.scheme().equals("ip")).toList());
    }
}
