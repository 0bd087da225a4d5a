package org.lockstep.wire;

/**
 * The numbers that stand for a {@link RequestType} on the wire and in the log, and for the parts of multis and transactions.
 *
 * <p>Numbers are ZooKeeper's ({@code ZooDefs.OpCode}); the internal ones lie far below any of them and are never accepted from
 * a client, but for {@link #MIGRATE}.
 */
public final class OpCode {
    public static final int NOTIFICATION = 0;
    public static final int CREATE = 1;
    public static final int DELETE = 2;
    public static final int EXISTS = 3;
    public static final int GET_DATA = 4;
    public static final int SET_DATA = 5;
    public static final int GET_ACL = 6;
    public static final int SET_ACL = 7;
    public static final int GET_CHILDREN = 8;
    public static final int SYNC = 9;
    public static final int PING = 11;
    public static final int GET_CHILDREN2 = 12;
    public static final int CHECK = 13;
    public static final int MULTI = 14;
    public static final int CREATE2 = 15;
    public static final int RECONFIG = 16;
    public static final int CHECK_WATCHES = 17;
    public static final int REMOVE_WATCHES = 18;
    public static final int CREATE_CONTAINER = 19;
    public static final int DELETE_CONTAINER = 20;
    public static final int CREATE_TTL = 21;
    public static final int MULTI_READ = 22;
    public static final int AUTH = 100;
    public static final int SET_WATCHES = 101;
    public static final int SASL = 102;
    public static final int GET_EPHEMERALS = 103;
    public static final int GET_ALL_CHILDREN_NUMBER = 104;
    public static final int SET_WATCHES2 = 105;
    public static final int ADD_WATCH = 106;
    public static final int WHO_AM_I = 107;
    // ClickHouse Keeper's extensions.
    public static final int FILTERED_LIST = 500;
    public static final int CHECK_NOT_EXISTS = 501;
    public static final int CREATE_IF_NOT_EXISTS = 502;
    public static final int REMOVE_RECURSIVE = 503;

    public static final int CREATE_SESSION = -10;
    public static final int CLOSE_SESSION = -11;
    public static final int ERROR = -1;

    /** Internal: a session moves to another connection, on whichever server; bumps its attach counter. Takes no zxid. */
    public static final int ATTACH_SESSION = -1001;
    /** Internal: closeSession on behalf of an expired session; refused when the attach counter is not the current one. */
    public static final int EXPIRE_SESSION = -1002;
    /** Internal: deletes an empty container or an outlived TTL node; takes a zxid, as ZooKeeper's reaper does. */
    public static final int REAP_NODE = -1003;
    /**
     * Internal: holds a place in the order and changes nothing; takes no zxid. Once it is applied, so is all that anybody had
     * seen when it was sent.
     */
    public static final int MARKER = -1004;
    /**
     * Internal: an observer says which of its clients' sessions it has heard of, for those who keep their time. Changes nothing
     * and takes no zxid.
     */
    public static final int SESSIONS_HEARD = -1005;
    /** Internal: a server says what digest its state has at a place of the order. Changes nothing and takes no zxid. */
    public static final int COMPARE_DIGEST = -1006;

    /** From the super user only: takes a running ZooKeeper over. Takes a zxid. */
    public static final int MIGRATE = -1007;

    /** Internal: a server says whether its disk is nearly full. Changes nothing and takes no zxid. */
    public static final int DISK_ROOM = -1008;

    /** Internal: what a client's {@link #RECONFIG} comes to, worked out by the server that it has asked. Takes a zxid. */
    public static final int CHANGE_MEMBERSHIP = -1009;
    /** Internal, and never in the log: a {@link #MULTI_READ} that is to be answered in ClickHouse Keeper's form. */
    public static final int KEEPER_MULTI_READ = -1010;

    /** Internal, from feature level 4: up to which zxid some sessions' clients have read their watch events. Takes no zxid. */
    public static final int EVENTS_READ = -1011;
    /** Internal, from feature level 4: how long some sessions have been silent, for a view's new members. Takes no zxid. */
    public static final int SESSIONS_SILENT = -1012;
    /**
     * Internal, from feature level 6: one step in the end of a session that is too large for a single one. Its body says whether the
     * session has expired, and lists the paths to delete. Takes a zxid.
     */
    public static final int DELETE_EPHEMERALS = -1013;

    private OpCode() {}
}
