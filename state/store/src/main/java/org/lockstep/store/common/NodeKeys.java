package org.lockstep.store.common;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import org.lockstep.state.Digest;

/**
 * The keys of znodes: 16 bytes of the SHA-256 of the parent's path, a tag, and the name in UTF-8, so that the children of one
 * parent lie side by side. A name that would make the key longer than 511 bytes is replaced by its first
 * {@value #PREFIX_BYTES} bytes and its whole SHA-256; the value then leads with the full name. Two parents share children only if
 * their hashes collide in 128 bits. Not thread-safe; hashes of recent parents are kept.
 */
public final class NodeKeys {
    public static final int KEY_BYTES_MAX = 511;
    public static final int HASH_BYTES = 16;
    private static final byte TAG_WHOLE = 0;
    private static final byte TAG_HASHED = 1;
    private static final int NAME_OFFSET = HASH_BYTES + 1;
    private static final int PREFIX_BYTES = 400;
    private static final int CACHE_SLOTS = 8192;
    /** Longer paths are hashed anew each time: a client chooses them, and may name any number that do not even exist. */
    private static final int CACHED_CHARS_MAX = 256;

    private final MessageDigest sha256 = Digest.sha256();
    private final String[] cachedPaths = new String[CACHE_SLOTS];
    private final long[] cachedHigh = new long[CACHE_SLOTS];
    private final long[] cachedLow = new long[CACHE_SLOTS];
    private final byte[] bytes = new byte[KEY_BYTES_MAX];
    private int length;
    private byte[] longName;

    /** Sets the key of the node at {@code path}. */
    public NodeKeys set(String path) {
        longName = null;
        if (path.length() == 1) {
            // Shorter than any other key.
            bytes[0] = TAG_WHOLE;
            length = 1;
            return this;
        }
        int slash = path.lastIndexOf('/');
        putParent(path, Math.max(slash, 1));
        putName(path, slash + 1);
        return this;
    }

    /** Sets the prefix shared by the keys of all children of {@code path}. */
    public NodeKeys setChildrenOf(String path) {
        longName = null;
        putParent(path, path.length());
        length = HASH_BYTES;
        return this;
    }

    private void putName(String path, int from) {
        int count = path.length() - from;
        if (count <= KEY_BYTES_MAX - NAME_OFFSET) {
            int i = 0;
            while (i < count && path.charAt(from + i) < 0x80) {
                bytes[NAME_OFFSET + i] = (byte) path.charAt(from + i);
                i++;
            }
            if (i == count) {
                bytes[HASH_BYTES] = TAG_WHOLE;
                length = NAME_OFFSET + count;
                return;
            }
        }
        byte[] name = path.substring(from).getBytes(StandardCharsets.UTF_8);
        if (name.length <= KEY_BYTES_MAX - NAME_OFFSET) {
            bytes[HASH_BYTES] = TAG_WHOLE;
            System.arraycopy(name, 0, bytes, NAME_OFFSET, name.length);
            length = NAME_OFFSET + name.length;
            return;
        }
        longName = name;
        bytes[HASH_BYTES] = TAG_HASHED;
        System.arraycopy(name, 0, bytes, NAME_OFFSET, PREFIX_BYTES);
        byte[] hash = sha256.digest(name);
        System.arraycopy(hash, 0, bytes, NAME_OFFSET + PREFIX_BYTES, hash.length);
        length = NAME_OFFSET + PREFIX_BYTES + hash.length;
    }

    /** Puts the hash of {@code path}'s first {@code end} characters. */
    private void putParent(String path, int end) {
        if (end > CACHED_CHARS_MAX) {
            System.arraycopy(hash(path.substring(0, end)), 0, bytes, 0, HASH_BYTES);
            return;
        }
        int mixed = 0;
        for (int i = 0; i < end; i++) {
            mixed = 31 * mixed + path.charAt(i);
        }
        int slot = (mixed ^ mixed >>> 16) & (CACHE_SLOTS - 1);
        String cached = cachedPaths[slot];
        if (cached == null || cached.length() != end || !path.startsWith(cached)) {
            String parent = path.substring(0, end);
            ByteBuffer hash = ByteBuffer.wrap(hash(parent));
            cachedPaths[slot] = parent;
            cachedHigh[slot] = hash.getLong();
            cachedLow[slot] = hash.getLong();
        }
        putLong(0, cachedHigh[slot]);
        putLong(8, cachedLow[slot]);
    }

    private byte[] hash(String path) {
        return sha256.digest(path.getBytes(StandardCharsets.UTF_8));
    }

    private void putLong(int offset, long value) {
        for (int i = 0; i < Long.BYTES; i++) {
            bytes[offset + i] = (byte) (value >>> 56 - 8 * i);
        }
    }

    /** The key as bytes; valid up to {@link #length} until the next call. */
    public byte[] bytes() {
        return bytes;
    }

    public int length() {
        return length;
    }

    /** How the key compares with {@code found} in the tables' order. */
    public int compareTo(byte[] found) {
        return Arrays.compareUnsigned(bytes, 0, length, found, 0, found.length);
    }

    /** Compares the names of two siblings in the order of their keys. This changes the current key. */
    public int compareNames(String one, String other) {
        byte[] otherKey = Arrays.copyOf(set("/" + other).bytes(), length);
        return set("/" + one).compareTo(otherKey);
    }

    /** The full name in UTF-8 when the key holds only its hash; else null. */
    public byte[] longName() {
        return longName;
    }

    public static boolean isHashed(ByteBuffer found) {
        return found.remaining() > HASH_BYTES && found.get(HASH_BYTES) == TAG_HASHED;
    }

    /** The name in a key that holds it whole. */
    public static String wholeName(ByteBuffer found) {
        byte[] name = new byte[found.remaining() - NAME_OFFSET];
        found.get(NAME_OFFSET, name);
        return new String(name, StandardCharsets.UTF_8);
    }
}
