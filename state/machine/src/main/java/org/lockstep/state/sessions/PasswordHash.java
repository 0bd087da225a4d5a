package org.lockstep.state.sessions;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Digest;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * The first half of the SHA-256 of a session's random password. Only this is replicated and stored, so neither a disk
 * nor a backup gives a password away.
 */
@NullMarked
public record PasswordHash(long high, long low) {
    public static PasswordHash of(byte[] password) {
        ByteBuffer hash = ByteBuffer.wrap(Digest.sha256().digest(password));
        return new PasswordHash(hash.getLong(), hash.getLong());
    }

    public JuteWriter writeTo(JuteWriter out) {
        return out.writeLong(high).writeLong(low);
    }

    /** Reads the hash that ends a record. Null if the session has none, because its password follows from its id. */
    public static @Nullable PasswordHash readIfPresent(JuteReader in) throws MalformedRecordException {
        return in.remaining() == 0 ? null : new PasswordHash(in.readLong(), in.readLong());
    }
}
