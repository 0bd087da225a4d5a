package org.lockstep.server.http;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;

/** An answer that is too large for memory. It is made while it is sent, by one thread, and closed in any case. */
interface Download extends AutoCloseable {
    /** Where a command puts it into its answer, which it then is; so are bytes that a command puts there. */
    String FIELD = "download";

    /** Whether anybody may ask for it. Such listings have their own thread, so that they cannot delay a backup. */
    default boolean isListing() {
        return false;
    }

    /** The HTTP status; asked after {@link #length}. */
    default int status() {
        return 200;
    }

    /** The content type. */
    default String type() {
        return "application/octet-stream";
    }

    /** How many bytes it has; -1 when nobody can tell. To find out may take a while. */
    long length();

    /** Headers besides those that every answer has. */
    Map<String, String> headers();

    /** Writes it. The stream waits for the client. */
    void writeTo(OutputStream out) throws IOException;

    @Override
    void close();
}
