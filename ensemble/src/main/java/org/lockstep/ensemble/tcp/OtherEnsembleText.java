package org.lockstep.ensemble.tcp;

import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.ForeignServer;

/**
 * The text of {@link Refusal#OTHER_ENSEMBLE}. It is all that servers of two ensembles tell each other, and the refused
 * server reads it, so its end must keep its form.
 */
@NullMarked
final class OtherEnsembleText {
    private static final String ORIGIN = ", which began with the data ";
    private static final Pattern END =
            Pattern.compile(" to ([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})(?:" + ORIGIN + "(\\S+))?$");

    private OtherEnsembleText() {}

    static String write(Hello refused, int ownId, UUID ownEnsembleId, @Nullable String origin) {
        return "server " + refused.member().serverId() + " belongs to ensemble " + refused.ensembleId() + ", server "
                + ownId + " to " + ownEnsembleId + (origin == null ? "" : ORIGIN + origin);
    }

    static ForeignServer read(int serverId, String text) {
        Matcher end = END.matcher(text);
        return end.find()
                ? new ForeignServer(serverId, UUID.fromString(end.group(1)), end.group(2))
                : new ForeignServer(serverId, null, null);
    }
}
