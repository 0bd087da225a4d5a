package org.lockstep.backup;

import java.util.List;
import java.util.function.Consumer;
import org.lockstep.state.migration.RestoredStat;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;

/** The znodes of a running server, read and written with the rights of one client. One thread. */
interface Znodes extends AutoCloseable {
    /**
     * What is there.
     *
     * @param version that the next {@link Change#set} must name
     * @param aversion the same for {@link #setAcl}
     */
    record Found(byte[] data, int version, int cversion, int aversion, boolean isEphemeral, int childCount, long czxid) {
        /** The number of the next sequential child. The cversion that clients see counts deletions too. */
        int sequenceCounter() {
            return cversion + childCount >>> 1;
        }
    }

    /**
     * One of several changes that are made together or not at all.
     *
     * @param kind one of {@link org.lockstep.wire.OpCode}: CREATE, CREATE_CONTAINER, CREATE_TTL, SET_DATA, DELETE, CHECK
     * @param acl for what is created
     * @param version the one that is to be replaced
     */
    record Change(int kind, String path, byte[] data, List<Acl> acl, long ttlMillis, int version) {}

    /** A request was refused, or not answered. */
    final class FailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final boolean isTransient;

        /** @param message says of which node, if it is known */
        FailedException(String message, Throwable cause) {
            this(message, cause, ErrorCode.CONNECTION_LOSS);
        }

        FailedException(String message, Throwable cause, int error) {
            super(message, cause);
            isTransient = switch (error) {
                case ErrorCode.NO_AUTH, ErrorCode.AUTH_FAILED, ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH, ErrorCode.INVALID_ACL,
                        ErrorCode.UNIMPLEMENTED, ErrorCode.QUOTA_EXCEEDED, ErrorCode.NO_CHILDREN_FOR_EPHEMERALS,
                        ErrorCode.BAD_ARGUMENTS -> false;
                default -> true;
            };
        }

        /** Whether the same request may succeed later, without a change of passwords or settings. */
        boolean isTransient() {
            return isTransient;
        }
    }

    /** What to append to the message for an error code: its likely cause, or what helps. */
    static String adviceFor(int error) {
        return switch (error) {
            case ErrorCode.UNIMPLEMENTED -> "; TTL znodes need extendedTypesEnabled=true on the servers";
            case ErrorCode.SYSTEM_ERROR -> "; a server's disk may be nearly full (see zk_disk_low), so free up space first";
            case ErrorCode.NO_NODE, ErrorCode.NODE_EXISTS, ErrorCode.NOT_EMPTY, ErrorCode.BAD_VERSION ->
                    "; another client may have changed the tree during the restore";
            case ErrorCode.QUOTA_EXCEEDED -> "; raise the quota above that znode with setquota";
            case ErrorCode.INVALID_ACL -> "; the servers lack the authentication provider that its ACL names";
            case ErrorCode.NO_CHILDREN_FOR_EPHEMERALS -> "; its parent is now an ephemeral znode, so stop the client that owns it";
            default -> "";
        };
    }

    /** Null when there is no such node. */
    Found find(String path);

    void forEachChild(String path, Consumer<String> names);

    List<Acl> acl(String path);

    void change(List<Change> changes);

    void setData(String path, byte[] data, int version);

    void setAcl(String path, List<Acl> acl, int aversion);

    /** Whether the server takes this {@code MigrationRequest}. That needs the super user. */
    boolean accepts(byte[] request);

    void restoreStats(List<RestoredStat> stats);

    /** To be called often during work that sends no requests, or the session may expire. */
    void keepAlive();

    @Override
    void close();
}
