package org.lockstep.server.takeover;

import java.util.Comparator;

/**
 * How far ZooKeeper had come on one of the servers that took part in its votes.
 *
 * @param serverId its number, which is the same in both
 * @param currentEpoch of the last leader whose history it took on
 * @param lastZxid of its last transaction
 * @param highestEpoch that it has heard of
 * @param nonce drawn for this takeover: two from the same files, as of one backup, must not make the same ids
 */
record Legacy(int serverId, long currentEpoch, long lastZxid, long highestEpoch, long nonce) {
    /** As in ZooKeeper's elections: whoever is the last of a majority has every transaction that was acknowledged. */
    static final Comparator<Legacy> PROGRESS = Comparator.comparingLong(Legacy::currentEpoch).thenComparingLong(Legacy::lastZxid)
            .thenComparingInt(Legacy::serverId);
    private static final int FIELDS = 5;

    /** @throws IllegalArgumentException when {@code text} is not what {@link #toString} makes */
    static Legacy parse(String text) {
        String[] fields = text.split(":", -1);
        if (fields.length != FIELDS && fields.length != FIELDS - 1) { // older notes lack the last
            throw new IllegalArgumentException("invalid takeover progress of a server: " + text);
        }
        return new Legacy(Integer.parseInt(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]),
                Long.parseLong(fields[3]), fields.length == FIELDS ? Long.parseLong(fields[4]) : 0);
    }

    boolean isAsFarAs(Legacy other) {
        return PROGRESS.compare(this, other) == 0 && highestEpoch == other.highestEpoch;
    }

    @Override
    public String toString() {
        return serverId + ":" + currentEpoch + ":" + lastZxid + ":" + highestEpoch + (nonce == 0 ? "" : ":" + nonce);
    }
}
