package org.lockstep.ensemble.codec;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.SharedSettings;

/** The versions of the peer protocol that this build speaks. Version 10 adds the views of feature level 9. */
@NullMarked
public final class ProtocolVersions {
    public static final int OLDEST = 9;
    public static final int NEWEST = 10;
    /** From this version on, a server marks its pings and pongs, notices a stuck frame, and echoes a probe. */
    public static final int CHECKS_LINKS = 10;

    private ProtocolVersions() {}

    /** The oldest version in which a server can take part in an ensemble at this feature level. */
    public static int neededAt(int featureLevel) {
        return featureLevel >= SharedSettings.LEVEL_RANDOM_PASSWORDS ? NEWEST : OLDEST;
    }
}
