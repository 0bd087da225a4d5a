package org.lockstep.fsync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class FsyncPolicyTest {
    private static final Path DOCUMENT = Path.of("..", "docs", "reference", "fsync-policy.md");

    @Test
    void everyPolicyIsFoundByItsKey() {
        for (FsyncPolicy policy : FsyncPolicy.values()) {
            assertSame(policy, FsyncPolicy.ofKey(policy.key()));
        }
        assertNull(FsyncPolicy.ofKey("sometimes"));
        assertEquals("durable", FsyncPolicy.DURABLE.key());
    }

    @Test
    void onlyDurableRepliesAfterTheFlush() {
        assertFalse(FsyncPolicy.DURABLE.isLazy());
        assertTrue(FsyncPolicy.NO_SYNC.isLazy());
        assertTrue(FsyncPolicy.WRITE_BARRIER.isLazy());
        assertFalse(FsyncPolicy.DURABLE.isFlushDue(Long.MAX_VALUE, 1));
        assertTrue(FsyncPolicy.NO_SYNC.isFlushDue(1, 1));
    }

    /** Its table has a column for each, in this order, and the banner's row its number. */
    @Test
    void everyPolicyIsInTheDocument() throws IOException {
        String text = Files.readString(DOCUMENT);
        String heads = Arrays.stream(FsyncPolicy.values()).map(policy -> "`" + policy.key() + "`").collect(Collectors.joining(" | "));
        assertTrue(text.contains("| Failure | " + heads + " |"), heads);
        for (FsyncPolicy policy : FsyncPolicy.values()) {
            assertTrue(text.contains("`zk_fsync_policy " + policy.number() + "`"), policy.key());
        }
    }
}
