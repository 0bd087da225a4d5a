package org.lockstep.state;

import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.ClientText;

/** The state contradicts itself: for example, a znode has fewer children than its count says. */
@NullMarked
public final class InconsistentStateException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    public InconsistentStateException(String what) {
        super("damaged state: " + ClientText.inOneLine(what));
    }
}
