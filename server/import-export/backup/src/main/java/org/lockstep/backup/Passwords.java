package org.lockstep.backup;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.wire.ClientText;

/** A server accepts any password, and a wrong one only matches no ACL. So the tools name it as the cause. */
@NullMarked
public final class Passwords {
    private static final String REMEDY =
            "give the super user's password with --password-file or ZK_SUPER_PASSWORD_FILE";

    private Passwords() {}

    /**
     * Why a server has denied or hidden something, and the remedy. It denies nothing to the super user.
     *
     * @param user the {@code USER:PASSWORD} that was sent, or null
     */
    public static String explainDenial(@Nullable String user) {
        if (user == null) {
            return "no password was given; set ZK_AUTH=USER:PASSWORD, or " + REMEDY;
        }
        if (user.startsWith("super:")) {
            return "the super user's password is wrong, or the servers have no superDigest; check the password";
        }
        int colon = user.indexOf(':');
        String name = colon < 0 ? "in ZK_AUTH" : "of " + ClientText.shown(user.substring(0, colon));
        return "the password " + name + " is wrong, or that user lacks the permission; check it, or " + REMEDY;
    }
}
