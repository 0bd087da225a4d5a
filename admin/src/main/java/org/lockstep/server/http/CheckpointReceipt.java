package org.lockstep.server.http;

import java.io.IOException;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.lockstep.backup.OutgoingCopy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The response to {@code snapshot?streaming=false}: the headers of a snapshot, without its content. */
@NullMarked
final class CheckpointReceipt implements Download {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointReceipt.class);
    private static final String WARNING = "the state is on disk, but no snapshot file was written to version-2;"
            + " for a backup, omit streaming=false or run lockstep backup";

    private final OutgoingCopy copy;
    private final Runnable onClose;
    private Map<String, String> headers = Map.of();
    private byte[] body = {};

    CheckpointReceipt(OutgoingCopy copy, Runnable onClose) {
        this.copy = copy;
        this.onClose = onClose;
    }

    @Override
    public long length() {
        headers = copy.headers();
        LOG.warn("The snapshot command was called with streaming=false: {}", WARNING);
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("last_zxid", headers.get("last_zxid"));
        data.put("warning", WARNING);
        data.put("command", "snapshot");
        data.put("error", null);
        body = Json.bytes(data);
        return body.length;
    }

    @Override
    public String type() {
        return "application/json";
    }

    @Override
    public Map<String, String> headers() {
        return headers;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        out.write(body);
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
