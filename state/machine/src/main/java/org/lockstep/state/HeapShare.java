package org.lockstep.state;

/**
 * How much heap may go to something that clients make and that must stay in memory, by a rough count: watches, or the paths of
 * ephemerals. Each server has its own heap and so its own limits: they are no part of the replicated state.
 *
 * <p>The last eighth of the room is for those who have little: who took the rest has to do without more, not who comes last. As
 * there can be any number of clients, a little is the less, the less is left.
 *
 * @param ofOneBytesMax for one client
 * @param ofAllBytesMax for all together
 */
public record HeapShare(long ofOneBytesMax, long ofAllBytesMax) {
    public static final HeapShare UNLIMITED = new HeapShare(Long.MAX_VALUE, Long.MAX_VALUE);

    private static final int LITTLE_BYTES_MAX = 64 * 1024;
    /** Nobody gets a larger part of what is left in the last eighth. */
    private static final int LITTLE_PARTS = 64;
    private static final int PATH_COST_BYTES = 200;
    private static final int SHORT_PATH = 200;

    /** What an entry for {@code path} counts for: its own cost, and a byte or two for each character, as the JVM keeps text. */
    public static long costBytes(String path) {
        boolean wide = path.length() > SHORT_PATH && isWide(path);
        return costBytes(wide ? 2 * path.length() : path.length());
    }

    private static boolean isWide(String path) {
        for (int i = 0; i < path.length(); i++) {
            if (path.charAt(i) > 0xff) {
                return true;
            }
        }
        return false;
    }

    /** The same for a path of which only its size is known. */
    public static long costBytes(int pathBytes) {
        return PATH_COST_BYTES + (long) pathBytes;
    }

    /** Whether {@code cost} more fits for a client that has {@code ofOne}, when all together have {@code ofAll}. */
    public boolean haveRoom(long cost, long ofOne, long ofAll) {
        long little = Math.min(LITTLE_BYTES_MAX, (ofAllBytesMax - ofAll) / LITTLE_PARTS);
        return ofOne + cost <= ofOneBytesMax && (ofAll + cost <= ofAllBytesMax - ofAllBytesMax / 8 || ofOne + cost <= little);
    }
}
