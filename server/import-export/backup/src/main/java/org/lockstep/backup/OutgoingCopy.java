package org.lockstep.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import org.lockstep.state.acl.ReadAccess;

/** The state of a running server in some form, written while the server goes on. One thread; closed in any case. */
public interface OutgoingCopy extends AutoCloseable {
    /**
     * The first znode in it that {@code reader} may not read, or null. Parents come first, so the reader could find that path by
     * itself. To be called once, before anything else.
     *
     * @param reader null for one that may read everything
     */
    String firstUnreadable(ReadAccess reader);

    /** How many bytes it has; -1 when nobody can tell. To find out may take as long as to write it. */
    long length();

    /** What to tell about it beforehand, as headers of HTTP. */
    Map<String, String> headers();

    /** Writes it to {@code out}, once. */
    void writeTo(OutputStream out) throws IOException;

    @Override
    void close();
}
