package org.lockstep.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;

/** The state of a running server in some form, written while the server goes on. One thread; closed in any case. */
public interface OutgoingCopy extends AutoCloseable {
    /** How many bytes it has; -1 when nobody can tell. To find out may take as long as to write it. */
    long length();

    /** What to tell about it beforehand, as headers of HTTP. */
    Map<String, String> headers();

    /** Writes it to {@code out}, once. */
    void writeTo(OutputStream out) throws IOException;

    @Override
    void close();
}
