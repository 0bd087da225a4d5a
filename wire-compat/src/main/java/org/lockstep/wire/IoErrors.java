package org.lockstep.wire;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Describes I/O errors for operators. */
@NullMarked
public final class IoErrors {
    private IoErrors() {}

    /** Says what went wrong. Many of the JDK's I/O exceptions have no message, or only a file or host name. */
    public static String reason(IOException e) {
        String message = e.getMessage();
        if (e instanceof NoSuchFileException) {
            return "no such file or directory";
        } else if (e instanceof AccessDeniedException) {
            return "permission denied on " + message;
        } else if (e instanceof FileAlreadyExistsException exists && exists.getReason() == null) {
            return message + " already exists";
        } else if (e instanceof UnknownHostException || isUnresolved(e)) {
            return "unknown host";
        } else if (message != null) {
            return message;
        } else if (e instanceof ConnectException) {
            return "connection failed";
        }
        return e instanceof EOFException ? "unexpected end of data" : e.toString();
    }

    private static boolean isUnresolved(@Nullable Throwable e) {
        return e != null && (e instanceof UnresolvedAddressException || isUnresolved(e.getCause()));
    }
}
