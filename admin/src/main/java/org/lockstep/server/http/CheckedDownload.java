package org.lockstep.server.http;

import java.io.IOException;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.OutgoingCopy;

/**
 * A response of the {@code snapshot} command that depends on a check of the whole tree. The check runs on the download
 * thread, before the status line is sent. If it fails, the response is only the error.
 */
@NullMarked
final class CheckedDownload implements Download {
    private final OutgoingCopy copy;
    private final Supplier<CommandPages.@Nullable Failure> check;
    private final Runnable onClose;
    private int status = 200;
    private byte @Nullable [] error;

    /** @param check returns null if {@code copy} may be sent */
    CheckedDownload(OutgoingCopy copy, Supplier<CommandPages.@Nullable Failure> check, Runnable onClose) {
        this.copy = copy;
        this.check = check;
        this.onClose = onClose;
    }

    @Override
    public long length() {
        CommandPages.Failure failure = check.get();
        if (failure == null) {
            return copy.length();
        }
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("error", failure.message());
        data.put("command", "snapshot");
        status = failure.status();
        error = Json.bytes(data);
        return error.length;
    }

    @Override
    public int status() {
        return status;
    }

    @Override
    public String type() {
        return error == null ? Download.super.type() : "application/json";
    }

    @Override
    public Map<String, String> headers() {
        return error == null ? copy.headers() : Map.of();
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        if (error == null) {
            copy.writeTo(out);
        } else {
            out.write(error);
        }
    }

    @Override
    public void close() {
        try {
            copy.close();
        } finally {
            onClose.run();
        }
    }
}
