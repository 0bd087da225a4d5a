package org.lockstep.files;

import org.jspecify.annotations.NullMarked;

/**
 * One measurement of the free disk space, and how it is divided. Whoever needs space asks here how much it may take.
 *
 * <p>The invariant is {@code obsolete + claimed <= free}: whatever has been admitted can still be written, and
 * whatever it has made obsolete can still be reclaimed. Three rules keep it, and each measurement checks it:
 *
 * <ol>
 *   <li>Merges reclaim obsolete data long before that, from {@link #obsoleteBytesMax} on. Writers that get too far
 *       ahead of them wait.
 *   <li>Writes that add data are refused while less than the reserve is unclaimed ({@link #isLow}).
 *   <li>If merges then fall so far behind that the invariant fails, overwrites are refused too ({@link #isCritical}).
 * </ol>
 *
 * @param stateBytes the free bytes on the file system of the state
 * @param logBytes the same for the log, which may be on the same file system
 * @param reserveBytes {@code diskReserveBytes}, or its {@linkplain VolumeSizes#scaleReserve scaled} default
 * @param isLow whether writes that add data must be refused
 */
@NullMarked
public record DiskSpace(long stateBytes, long logBytes, long reserveBytes, Usage usage, boolean isLow) {
    /** For storage whose disk nobody watches. */
    public static final DiskSpace UNLIMITED = new DiskSpace(Long.MAX_VALUE, Long.MAX_VALUE);

    /** Merges and transfers always leave this much free. */
    public static final long MIN_MARGIN_BYTES = 2 << 20;

    /** Unwritten changes, and each kind of obsolete data, may always take one in this many free bytes. */
    private static final int SHARES = 8;

    private static final long MIN_CHANGE_BYTES = 256 << 10;
    private static final long MAX_MARGIN_BYTES = 256 << 20;
    private static final long MAX_RESERVE_FILE_BYTES = 128 << 20;

    /**
     * What the state reports about its files.
     *
     * @param claimedBytes needed by work that cannot be refused: ending sessions, deletes, and the next merges
     * @param obsoleteBytes outdated data that merges can reclaim
     * @param servers how many admit writes, observers included
     */
    public record Usage(long claimedBytes, long obsoleteBytes, int servers) {
        public static final Usage NONE = new Usage(0, 0, 1);
    }

    /** Free space without a reserve or claims. */
    public DiskSpace(long stateBytes, long logBytes) {
        this(stateBytes, logBytes, 0, Usage.NONE, false);
    }

    /** The next measurement. A low disk must regain more than the reserve, or each delete would admit a write. */
    public DiskSpace next(long stateBytes, long logBytes, long reserveBytes, Usage usage) {
        DiskSpace next = new DiskSpace(stateBytes, logBytes, reserveBytes, usage, isLow);
        return new DiskSpace(stateBytes, logBytes, reserveBytes, usage, next.unclaimedBytes() < next.wantedBytes());
    }

    /** This measurement, corrected by a newer figure for the state's disk if that is lower. */
    public DiskSpace atMost(long newerStateBytes) {
        return new DiskSpace(Math.min(stateBytes, newerStateBytes), logBytes, reserveBytes, usage, isLow);
    }

    private long wantedBytes() {
        return isLow ? recoveryBytes() : reserveBytes;
    }

    private long recoveryBytes() {
        return reserveBytes + reserveBytes / 4;
    }

    public long leastBytes() {
        return Math.min(stateBytes, logBytes);
    }

    /** The space beyond {@link #leastBytes} that znodes can use, but the log cannot. */
    public long stateOnlyBytes() {
        return stateBytes - leastBytes();
    }

    /** The space beyond {@link #leastBytes} that the log can use, but znodes cannot. */
    public long logOnlyBytes() {
        return logBytes - leastBytes();
    }

    /** The claims on the state's disk. */
    public long claimedBytes() {
        return usage.claimedBytes();
    }

    private long unclaimedStateBytes() {
        return Math.max(0, stateBytes - claimedBytes());
    }

    /** The free space that nothing has claimed, on the disk that has less of it. */
    public long unclaimedBytes() {
        return Math.min(unclaimedStateBytes(), logBytes);
    }

    /** Whether the invariant fails on a low disk, so that overwrites must be refused until merges have caught up. */
    public boolean isCritical() {
        long negligibleBytes = Math.min(floorBytes(), stateBytes) / 4; // merges never reclaim the last bit
        return isLow && usage.obsoleteBytes() > Math.max(unclaimedStateBytes(), negligibleBytes);
    }

    /** Whether most of the reserve is used up, so that no log can be kept for other servers. */
    public boolean isExhausted() {
        return unclaimedBytes() < floorBytes();
    }

    private long floorBytes() {
        return reserveBytes / 4;
    }

    /** Whether the state's disk is low or nearly so, and this many more free bytes would end that. */
    public boolean recoversWith(long bytes) {
        long missingBytes = recoveryBytes() - unclaimedStateBytes();
        return missingBytes > 0 && bytes >= missingBytes;
    }

    /** How much of the state's disk can be used without any risk of refusing a write. */
    public long spareBytes() {
        return spareOf(unclaimedStateBytes());
    }

    private long spareOf(long unclaimedBytes) {
        return Math.max(0, unclaimedBytes - comfortableBytes());
    }

    /** With this much unclaimed space, a disk is safely above low. */
    public long comfortableBytes() {
        return reserveBytes + reserveBytes / 2;
    }

    /** Claimed space is not shared out. But if the claims no longer fit, deletes must still get something. */
    private long shareBytes() {
        return Math.max(unclaimedStateBytes(), Math.min(stateBytes, reserveBytes)) / SHARES;
    }

    /** How much the changes that no checkpoint has written yet may need. Checkpoints shrink as the disk fills. */
    public long changeBytesMax() {
        return Math.max(MIN_CHANGE_BYTES, Math.min(shareBytes(), logBytes / SHARES));
    }

    /** The same for another server whose disk is low. It reports no figures, so we assume our own reserve. */
    public long lowPeerChangeBytesMax() {
        return reserveBytes == 0 ? Long.MAX_VALUE : Math.max(MIN_CHANGE_BYTES, reserveBytes / SHARES);
    }

    /** How much a single request may need. It cannot be split between checkpoints, and each server may admit one. */
    public long requestBytesMax() {
        return stateBytes / 2 / usage.servers();
    }

    /** How much obsolete data of one kind is tolerated: large values, overwritten znodes or deleted ones. */
    public long obsoleteBytesMax() {
        return Math.max(unclaimedStateBytes() / SHARES, spareBytes() / 2);
    }

    /** What a merge that starts now must leave free for checkpoints and the log. */
    public long mergeMarginBytes() {
        return Math.max(MIN_MARGIN_BYTES, Math.min(MAX_MARGIN_BYTES, shareBytes()));
    }

    /** How much a merge may write before it frees anything. */
    public long mergeBytesMax() {
        return stateBytes - mergeMarginBytes();
    }

    /** How much of the state's disk may go to a copy that is merely useful: a reader's old files, or combined runs. */
    public long extraStateBytesMax() {
        return Math.max(shareBytes() * 2, spareBytes());
    }

    /** The same for the log that is kept for other servers. Its file never shrinks, so it may not make a disk low. */
    public long extraLogBytesMax() {
        long untilLow = unclaimedBytes() < reserveBytes ? Long.MAX_VALUE : unclaimedBytes() - reserveBytes;
        return Math.max(Math.min(changeBytesMax() * 2, untilLow), spareOf(unclaimedBytes()));
    }

    /** The free space that must be left beside another server's state while it is received. */
    public long transferMarginBytes() {
        return Math.max(MIN_MARGIN_BYTES, floorBytes());
    }

    /**
     * The same for a state that would fit only in place of this server's own. It is more, because the copy that is
     * offered after the deletion is a newer one, and may be larger.
     */
    public long replacementMarginBytes() {
        return 2 * transferMarginBytes();
    }

    /** The size of the {@link ReserveFile} on a large disk. */
    static long reserveFileBytes(long reserveBytes) {
        return Math.min(2 * reserveBytes, MAX_RESERVE_FILE_BYTES);
    }

    /** What a start on a full disk takes of that file. The next needs less, because the other files have grown. */
    static long startBytes(long reserveFileBytes) {
        return reserveFileBytes - reserveFileBytes / 4;
    }
}
