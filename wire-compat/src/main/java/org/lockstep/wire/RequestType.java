package org.lockstep.wire;

import java.util.Arrays;

/**
 * Every type of request, and what holds for it wherever it is handled. {@link WriteOperation} adds the layout and the effect of
 * the writes to one path.
 */
public enum RequestType {
    CREATE(OpCode.CREATE, Kind.CHANGE, PathPlace.FIRST, "create", "CREA"),
    CREATE2(OpCode.CREATE2, Kind.CHANGE, PathPlace.FIRST, "create", "CREA"),
    CREATE_CONTAINER(OpCode.CREATE_CONTAINER, Kind.CHANGE, PathPlace.FIRST, "createContainer", "CREA"),
    CREATE_TTL(OpCode.CREATE_TTL, Kind.CHANGE, PathPlace.FIRST, "createTTL", "CREA"),
    DELETE(OpCode.DELETE, Kind.CHANGE, PathPlace.FIRST, "delete", "DELE"),
    DELETE_CONTAINER(OpCode.DELETE_CONTAINER, Kind.CHANGE, PathPlace.FIRST, "delete", "DELE"),
    SET_DATA(OpCode.SET_DATA, Kind.CHANGE, PathPlace.FIRST, "setData", "SETD"),
    SET_ACL(OpCode.SET_ACL, Kind.CHANGE, PathPlace.FIRST, "setACL", "SETA"),
    MULTI(OpCode.MULTI, Kind.CHANGE, PathPlace.IN_PARTS, "multi", "MULT"),
    CHECK_NOT_EXISTS(OpCode.CHECK_NOT_EXISTS, Kind.CHANGE, PathPlace.FIRST, "checkNotExists", "CHNE"),
    CREATE_IF_NOT_EXISTS(OpCode.CREATE_IF_NOT_EXISTS, Kind.CHANGE, PathPlace.FIRST, "createIfNotExists", "CREA"),
    REMOVE_RECURSIVE(OpCode.REMOVE_RECURSIVE, Kind.CHANGE, PathPlace.FIRST, "removeRecursive", "REMR"),

    SYNC(OpCode.SYNC, Kind.ORDERED, PathPlace.FIRST, "sync", "SYNC"),
    RECONFIG(OpCode.RECONFIG, Kind.ORDERED, PathPlace.NONE, "reconfig", "RECO"),
    CLOSE_SESSION(OpCode.CLOSE_SESSION, Kind.ORDERED, PathPlace.NONE, "closeSession", "CLOS"),
    MIGRATE(OpCode.MIGRATE, Kind.ORDERED, PathPlace.NONE, "migrate", "MIGR"),

    CREATE_SESSION(OpCode.CREATE_SESSION, Kind.INTERNAL, PathPlace.NONE, "createSession", "SESS"),
    ATTACH_SESSION(OpCode.ATTACH_SESSION, Kind.INTERNAL, PathPlace.NONE, "attachSession", "NA"),
    EXPIRE_SESSION(OpCode.EXPIRE_SESSION, Kind.INTERNAL, PathPlace.NONE, "expireSession", "NA"),
    REAP_NODE(OpCode.REAP_NODE, Kind.INTERNAL, PathPlace.FIRST, "reap", "NA"),
    MARKER(OpCode.MARKER, Kind.INTERNAL, PathPlace.NONE, "marker", "NA"),
    SESSIONS_HEARD(OpCode.SESSIONS_HEARD, Kind.INTERNAL, PathPlace.NONE, "sessionsHeard", "NA"),
    SESSIONS_SILENT(OpCode.SESSIONS_SILENT, Kind.INTERNAL, PathPlace.NONE, "sessionsSilent", "NA"),
    DELETE_EPHEMERALS(OpCode.DELETE_EPHEMERALS, Kind.INTERNAL, PathPlace.NONE, "deleteEphemerals", "NA"),
    EVENTS_READ(OpCode.EVENTS_READ, Kind.INTERNAL, PathPlace.NONE, "eventsRead", "NA"),
    COMPARE_DIGEST(OpCode.COMPARE_DIGEST, Kind.INTERNAL, PathPlace.NONE, "compareDigest", "NA"),
    DISK_ROOM(OpCode.DISK_ROOM, Kind.INTERNAL, PathPlace.NONE, "diskRoom", "NA"),
    CHANGE_MEMBERSHIP(OpCode.CHANGE_MEMBERSHIP, Kind.INTERNAL, PathPlace.NONE, "reconfig", "NA"),

    EXISTS(OpCode.EXISTS, Kind.READ, PathPlace.FIRST, "exists", "EXIS"),
    GET_DATA(OpCode.GET_DATA, Kind.READ, PathPlace.FIRST, "getData", "GETD"),
    GET_ACL(OpCode.GET_ACL, Kind.READ, PathPlace.FIRST, "getACL", "GETA"),
    GET_CHILDREN(OpCode.GET_CHILDREN, Kind.READ, PathPlace.FIRST, "getChildren", "GETC"),
    GET_CHILDREN2(OpCode.GET_CHILDREN2, Kind.READ, PathPlace.FIRST, "getChildren", "GETC"),
    GET_ALL_CHILDREN_NUMBER(OpCode.GET_ALL_CHILDREN_NUMBER, Kind.READ, PathPlace.FIRST, "getAllChildrenNumber", "GETACN"),
    GET_EPHEMERALS(OpCode.GET_EPHEMERALS, Kind.READ, PathPlace.FIRST, "getEphemerals", "GETE"),
    MULTI_READ(OpCode.MULTI_READ, Kind.READ, PathPlace.IN_PARTS, "multiRead", "MLTR"),
    FILTERED_LIST(OpCode.FILTERED_LIST, Kind.READ, PathPlace.FIRST, "filteredList", "GETC"),
    KEEPER_MULTI_READ(OpCode.KEEPER_MULTI_READ, Kind.UNKNOWN, PathPlace.NONE, "multiRead", "NA"),

    ADD_WATCH(OpCode.ADD_WATCH, Kind.LOCAL, PathPlace.FIRST, "addWatch", "ADDW"),
    CHECK_WATCHES(OpCode.CHECK_WATCHES, Kind.LOCAL, PathPlace.FIRST, "checkWatches", "CHKW"),
    REMOVE_WATCHES(OpCode.REMOVE_WATCHES, Kind.LOCAL, PathPlace.FIRST, "removeWatches", "REMW"),
    SET_WATCHES(OpCode.SET_WATCHES, Kind.LOCAL, PathPlace.NONE, "setWatches", "SETW"),
    SET_WATCHES2(OpCode.SET_WATCHES2, Kind.LOCAL, PathPlace.NONE, "setWatches", "STW2"),
    WHO_AM_I(OpCode.WHO_AM_I, Kind.LOCAL, PathPlace.NONE, "whoAmI", "HOMI"),
    PING(OpCode.PING, Kind.LOCAL, PathPlace.NONE, "ping", "PING"),
    AUTH(OpCode.AUTH, Kind.LOCAL, PathPlace.NONE, "auth", "NA"),
    SASL(OpCode.SASL, Kind.LOCAL, PathPlace.NONE, "sasl", "NA"),

    /** Any other number; also {@link OpCode#CHECK}, which is a part of a multi and no request. */
    UNKNOWN(OpCode.ERROR, Kind.UNKNOWN, PathPlace.NONE, "unknown", "NA");

    private enum Kind {
        /** A client changes nodes. */
        CHANGE,
        /** Anything else of a client that has a place in the order. */
        ORDERED,
        /** Ordered, and only servers may ask for it. */
        INTERNAL,
        /** Answered from the tree as it is applied. */
        READ,
        /** About the connection that sends it. */
        LOCAL,
        UNKNOWN
    }

    /** Where the record names a path. */
    private enum PathPlace { FIRST, IN_PARTS, NONE }

    private static final int QUICK_BYTES_MAX = 1024;
    private static final int CODE_MIN;
    private static final RequestType[] BY_CODE;

    static {
        int min = 0;
        int max = 0;
        for (RequestType type : values()) {
            min = Math.min(min, type.code);
            max = Math.max(max, type.code);
        }
        CODE_MIN = min;
        BY_CODE = new RequestType[max - min + 1];
        Arrays.fill(BY_CODE, UNKNOWN);
        for (RequestType type : values()) {
            BY_CODE[type.code - min] = type;
        }
    }

    private final int code;
    private final Kind kind;
    private final PathPlace pathPlace;
    private final String label;
    private final String abbreviation;

    RequestType(int code, Kind kind, PathPlace pathPlace, String label, String abbreviation) {
        this.code = code;
        this.kind = kind;
        this.pathPlace = pathPlace;
        this.label = label;
        this.abbreviation = abbreviation;
    }

    /** The type that {@code opcode}, any int, stands for; never null. */
    public static RequestType of(int opcode) {
        int index = opcode - CODE_MIN;
        return index >= 0 && index < BY_CODE.length ? BY_CODE[index] : UNKNOWN;
    }

    /** What ZooKeeper's clients call it; for operators. */
    public String label() {
        return label;
    }

    /** What the four-letter word {@code cons} calls it. */
    public String abbreviation() {
        return abbreviation;
    }

    /** Whether it has a place in the order. Not all of these take a zxid: {@link #SYNC} does not. */
    public boolean isOrdered() {
        return kind == Kind.CHANGE || kind == Kind.ORDERED || kind == Kind.INTERNAL;
    }

    /** Whether a client may send it once it has a session. */
    public boolean isFromClients() {
        return kind != Kind.INTERNAL && kind != Kind.UNKNOWN;
    }

    /** Whether only ClickHouse Keeper has it. While those extensions are not active, it counts as {@link #UNKNOWN}. */
    public boolean isKeeperExtension() {
        return code >= OpCode.FILTERED_LIST;
    }

    /** Whether a client changes nodes by it: one or, as a multi, several. */
    public boolean changesNodes() {
        return kind == Kind.CHANGE;
    }

    /** Whether it is not ordered, and its answer depends on the tree. */
    public boolean readsNodes() {
        return kind == Kind.READ;
    }

    /**
     * Whether one of so many {@code bytes} is over in a few microseconds, as it reads, sets or makes a single node. Whoever watches
     * over time need not look at the clock for each.
     */
    public boolean isQuick(int bytes) {
        return bytes <= QUICK_BYTES_MAX
                && (this == GET_DATA || this == EXISTS || this == SET_DATA || this == CREATE || this == CREATE2);
    }

    /** Moves {@code record} from its beginning to the path it is about, the first of several; false for a type without one. */
    public boolean skipToPath(JuteReader record) throws MalformedRecordException {
        if (pathPlace == PathPlace.IN_PARTS) {
            record.readInt();
            record.readBoolean();
            record.readInt();
        }
        return pathPlace != PathPlace.NONE;
    }
}
