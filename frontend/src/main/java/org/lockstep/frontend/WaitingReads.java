package org.lockstep.frontend;

/**
 * The records of reads that wait for their turn behind writes of the same client, which may be long when the order stands still.
 * What a connection leaves behind when it ends is let go at once, though its turns are still to come. Belongs to the event loop.
 */
final class WaitingReads {
    private static final int SHARE_OF_MEMORY = 16;

    private final long bytesMax;
    private long bytes;

    /** @param bytesMax with so many waiting, no connection adds more than one record to those it has waiting */
    WaitingReads(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The bound that suits this JVM, in bytes. */
    static long bytesMaxOfThisJvm() {
        return Runtime.getRuntime().maxMemory() / SHARE_OF_MEMORY;
    }

    /** {@code record} is the caller's no more. */
    void add(DeskConnection connection, byte[] record) {
        connection.waitingReads.add(record);
        connection.waitingBytes += record.length;
        bytes += record.length;
    }

    /** The record of the connection's next read, whose turn has come; null when the connection has ended. */
    byte[] take(DeskConnection connection) {
        byte[] record = connection.waitingReads.poll();
        if (record != null) {
            connection.waitingBytes -= record.length;
            bytes -= record.length;
        }
        return record;
    }

    void gone(DeskConnection connection) {
        while (take(connection) != null) {
            continue; // each is taken out of the sum
        }
    }

    boolean isFull() {
        return bytes >= bytesMax;
    }
}
