package org.lockstep.log.order;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.files.Damage;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.HeldFiles;
import org.lockstep.files.LmdbEnv;

/**
 * Says where a large slot is stored in one of the {@link Segments}. Inside the log, it takes the place of the slot's
 * payload.
 *
 * <p>The encoding is 12 bytes of 0xff, "SEG", a version (1 byte), and the four fields (4 bytes each). No batch of
 * requests begins like that, because its count would be negative.
 *
 * @param offset where the slot's record begins; a large slot has a record to itself
 * @param checksum that record's CRC32C
 */
@NullMarked
record SlotReference(int segment, int offset, int payloadBytes, int checksum) {
    private static final int BYTES = 32;
    private static final byte[] PREFIX = HexFormat.of().parseHex("ff".repeat(12) + "534547");
    private static final int PREFIX_BYTES = PREFIX.length;
    private static final byte VERSION = 1;

    /** The reference that {@code slot} holds, or null if it has its real payload. */
    static @Nullable SlotReference of(Slot slot) {
        byte[] payload = slot.payload();
        if (payload.length != BYTES || !Arrays.equals(payload, 0, PREFIX_BYTES, PREFIX, 0, PREFIX_BYTES)) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(payload).position(PREFIX_BYTES + 1);
        return new SlotReference(in.getInt(), in.getInt(), in.getInt(), in.getInt());
    }

    /** The length of the slot's real payload. */
    static int payloadBytesOf(Slot slot) {
        SlotReference reference = of(slot);
        return reference == null ? slot.payload().length : reference.payloadBytes;
    }

    /**
     * Returns {@code slot} with its real payload. Any thread.
     *
     * @throws LogDamagedException if the segment does not have it
     */
    static Slot resolve(Path logDirectory, Slot slot) {
        return resolve(logDirectory, slot, HeldFiles.none());
    }

    /** As {@link #resolve(Path, Slot)}, but a segment that was deleted is read from {@code heldFiles}. */
    static Slot resolve(Path logDirectory, Slot slot, HeldFiles heldFiles) {
        SlotReference reference = of(slot);
        if (reference == null) {
            return slot;
        }
        Path file = SegmentFiles.path(logDirectory, reference.segment);
        byte version = slot.payload()[PREFIX_BYTES];
        if (version != VERSION) {
            throw DirectoryFormat.otherVersion(
                    file, "the reference to slot " + slot.position() + " has format " + version);
        }
        return new Slot(slot.position(), reference.read(file, slot.position(), heldFiles));
    }

    private byte[] read(Path file, Position position, HeldFiles heldFiles) {
        try {
            byte[] payload = readPayload(file, heldFiles);
            if (payload == null) {
                throw Damage.ofLog(file, "slot " + position + " at byte " + offset + " is corrupt or cut off");
            }
            return payload;
        } catch (NoSuchFileException e) {
            throw Damage.ofLog(file, "it is missing, and held slot " + position);
        } catch (IOException e) {
            throw LmdbEnv.failed(file, "read", e);
        }
    }

    private byte @Nullable [] readPayload(Path file, HeldFiles heldFiles) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            return TailFile.readSinglePayload(channel, offset, payloadBytes, checksum);
        } catch (NoSuchFileException e) {
            FileChannel held = heldFiles.channelOf(file);
            if (held == null) {
                throw e;
            }
            return TailFile.readSinglePayload(held, offset, payloadBytes, checksum);
        }
    }

    /** The slot that stands in for the real one at {@code position}. */
    Slot at(Position position) {
        byte[] payload = new byte[BYTES];
        ByteBuffer.wrap(payload)
                .put(PREFIX)
                .put(VERSION)
                .putInt(segment)
                .putInt(offset)
                .putInt(payloadBytes)
                .putInt(checksum);
        return new Slot(position, payload);
    }
}
