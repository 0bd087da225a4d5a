package org.lockstep.zkfiles;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.AclList;

/**
 * Numbers the ACLs of a snapshot in bounded memory. When that is full it forgets them all, and an ACL that comes again
 * gets a second number, which ZooKeeper accepts. The same sequence of ACLs always gets the same numbers.
 */
@NullMarked
final class AclNumbers {
    private static final int MAX_BYTES = 8 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 150;

    private final Map<ByteBuffer, Long> known = new LinkedHashMap<>();
    private final ObjLongConsumer<byte[]> onNew;
    private long knownBytes;
    private long count;

    /** @param onNew receives the encoded ACL for each new number */
    AclNumbers(ObjLongConsumer<byte[]> onNew) {
        this.onNew = onNew;
    }

    long numberOf(AclList acl) {
        if (acl == AclList.OPEN) {
            return SnapshotFile.OPEN_ACL;
        }
        byte[] encoded = acl.encoded();
        Long number = known.get(ByteBuffer.wrap(encoded));
        if (number != null) {
            return number;
        }
        if (knownBytes > MAX_BYTES) {
            known.clear();
            knownBytes = 0;
        }
        known.put(ByteBuffer.wrap(encoded), ++count);
        knownBytes += encoded.length + ENTRY_OVERHEAD_BYTES;
        onNew.accept(encoded, count);
        return count;
    }

    long count() {
        return count;
    }

    /** Whether no ACL has been forgotten. */
    boolean isComplete() {
        return known.size() == count;
    }

    void forEachKnown(ObjLongConsumer<byte[]> visitor) {
        known.forEach((encoded, number) -> visitor.accept(encoded.array(), number));
    }
}
