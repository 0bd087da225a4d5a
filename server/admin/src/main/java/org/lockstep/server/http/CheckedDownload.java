package org.lockstep.server.http;

import java.io.IOException;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.OutgoingCopy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A response of the {@code snapshot} command that depends on reading the whole tree. That happens on the download
 * thread, before the status line is sent, so the response can still be JSON instead of the copy.
 */
@NullMarked
final class CheckedDownload implements Download {
    private static final Logger LOG = LoggerFactory.getLogger(CheckedDownload.class);

    private final OutgoingCopy copy;
    private final Supplier<@Nullable Reply> check;
    private final Runnable onClose;
    private @Nullable Reply reply;

    /** A response in JSON. */
    record Reply(int status, Map<String, String> headers, byte[] body) {
        /** @param error null for success */
        static Reply of(int status, Map<String, String> headers, Map<String, String> fields, @Nullable String error) {
            Map<String, Object> data = new LinkedHashMap<>(fields);
            data.put("error", error);
            data.put("command", "snapshot");
            return new Reply(status, headers, Json.bytes(data));
        }

        static @Nullable Reply of(CommandPages.@Nullable Failure failure) {
            return failure == null ? null : of(failure.status(), Map.of(), Map.of(), failure.message());
        }
    }

    /** @param check returns what to send instead of {@code copy}, or null */
    CheckedDownload(OutgoingCopy copy, Supplier<@Nullable Reply> check, Runnable onClose) {
        this.copy = copy;
        this.check = check;
        this.onClose = onClose;
    }

    @Override
    public long length() {
        try {
            reply = check.get();
            return reply == null ? copy.length() : reply.body().length;
        } catch (IllegalStateException e) { // the store has aborted the copy
            LOG.warn("Cannot send a snapshot: {}", e.getMessage());
            reply = Reply.of(503, Map.of(), Map.of(), e.getMessage());
            return reply.body().length;
        }
    }

    @Override
    public int status() {
        return reply == null ? Download.super.status() : reply.status();
    }

    @Override
    public String type() {
        return reply == null ? Download.super.type() : "application/json";
    }

    @Override
    public Map<String, String> headers() {
        return reply == null ? copy.headers() : reply.headers();
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        if (reply == null) {
            copy.writeTo(out);
        } else {
            out.write(reply.body());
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
