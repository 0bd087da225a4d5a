package org.lockstep.wire.door;

import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A client's socket that belongs to no event loop, so that another process can take it over.
 *
 * @param input what has been read from it and not handled; it begins with a frame, and may end within one
 * @param output what must be written to it before anything else; it may begin within a frame
 * @param hungUpFrom null while the client is connected; otherwise its address, and the descriptor is closed
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // never compared
public record DetachedSocket(
        FileDescriptor descriptor,
        byte[] input,
        byte[] output,
        @Nullable InetSocketAddress hungUpFrom) {
    public DetachedSocket(FileDescriptor descriptor, byte[] input, byte[] output) {
        this(descriptor, input, output, null);
    }

    /** Closes a descriptor of this process. The socket stays open if another process has it too. */
    public static void close(FileDescriptor descriptor) {
        try {
            descriptor.close();
        } catch (IOException e) {
            LoggerFactory.getLogger(DetachedSocket.class).debug("Cannot close {}", descriptor, e);
        }
    }
}
