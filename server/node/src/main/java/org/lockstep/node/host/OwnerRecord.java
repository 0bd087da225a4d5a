package org.lockstep.node.host;

import java.io.IOException;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;

/** What a data directory records about the server that it belongs to. Failures that end the server are unchecked. */
@NullMarked
public interface OwnerRecord {
    /** Empty for a standalone server's directory. */
    OptionalInt serverId();

    void setServerId(int serverId) throws IOException;

    void clearServerId() throws IOException;

    /** Whether the server joined an ensemble while its configuration listed no other server. */
    boolean hasJoined();

    void setJoined(boolean joined);
}
