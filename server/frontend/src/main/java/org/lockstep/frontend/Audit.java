package org.lockstep.frontend;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.audit.AuditLog;
import org.lockstep.frontend.audit.AuditedRequest;
import org.lockstep.frontend.connection.Request;
import org.lockstep.wire.JuteWriter;

/** Reports writes to the audit log, if one is enabled. */
@NullMarked
final class Audit {
    private @Nullable AuditLog log;

    void setLog(AuditLog value) {
        log = value;
    }

    long usedPercent() {
        return log == null ? 0 : log.usedPercent();
    }

    /** Notes what the log needs from a write's body, before that is discarded. */
    void begin(Request write) {
        if (log != null) {
            write.audited = AuditedRequest.of(
                    log,
                    write.connection.sessionId(),
                    write.identities,
                    write.opcode(),
                    write.buffer(),
                    write.offset(),
                    write.length());
        }
    }

    /** The write is refused without being submitted. */
    void refused(Request write) {
        begin(write);
        abandoned(write);
    }

    static void abandoned(Request write) {
        if (write.audited != null) {
            write.audited.refused();
            write.audited = null;
        }
    }

    static void answered(Request write, int error, @Nullable JuteWriter body) {
        if (write.audited != null) {
            write.audited.answered(error, body);
        }
    }
}
