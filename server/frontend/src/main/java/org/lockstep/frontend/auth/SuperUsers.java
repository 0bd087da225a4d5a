package org.lockstep.frontend.auth;

import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.acl.NameAuth;
import org.lockstep.wire.Id;

/** The digest and SASL identities to which the configuration gives the super user's rights. */
@NullMarked
public final class SuperUsers {
    private SuperUsers() {}

    static boolean includes(FrontendOptions options, Id id) {
        return switch (id.scheme()) {
            case DigestAuth.SCHEME -> DigestAuth.isSuper(id.id(), options.superDigest());
            case NameAuth.SASL -> options.rules().superUsers().contains(id.id());
            default -> false;
        };
    }

    /** Whether a reload takes away what made this client a super user. */
    public static boolean isWithdrawn(Identities identities, FrontendOptions before, FrontendOptions after) {
        return identities.contains(DigestAuth.SUPER)
                && identities.ids().stream().anyMatch(id -> includes(before, id) && !includes(after, id));
    }
}
