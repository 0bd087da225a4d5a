package org.lockstep.zkfiles;

/** Files of Apache ZooKeeper cannot be used. The message is one line that names the file and says what to do. */
public final class ZooKeeperDataException extends RuntimeException {
    public ZooKeeperDataException(String message) {
        super(message);
    }

    public ZooKeeperDataException(String message, Throwable cause) {
        super(message, cause);
    }
}
