package org.lockstep.state.migration;

import java.util.List;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * Reads transactions in ZooKeeper's own form: what its log has, and what its servers send each other. They carry results, not
 * requests: new versions, final paths, times. Not thread-safe.
 */
public final class Transactions {
    private static final int DIGEST_BYTES = Integer.BYTES + Long.BYTES;
    /** Client, its number for the request, zxid, time and type. */
    private static final int HEADER_BYTES = 3 * Long.BYTES + 2 * Integer.BYTES;

    private final TransactionTarget tree;
    private final JuteReader in = new JuteReader();
    private final JuteReader part = new JuteReader();
    private long clientId;
    private long zxid;
    private long timeMillis;
    private TreeDigest digest;

    /** @param tree what the transactions change */
    public Transactions(TransactionTarget tree) {
        this.tree = tree;
    }

    /** Whether these bytes, or null, are long enough for a transaction. */
    public static boolean isWhole(byte[] transaction) {
        return transaction != null && transaction.length >= HEADER_BYTES;
    }

    /** The zxid of a transaction that {@linkplain #isWhole is whole}. */
    public static long zxidOf(byte[] transaction) {
        long zxid = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            zxid = zxid << Byte.SIZE | transaction[Long.BYTES + Integer.BYTES + i] & 0xff;
        }
        return zxid;
    }

    /** The digest that came with the last transaction that had one; null before. */
    public TreeDigest digest() {
        return digest;
    }

    /** The wall clock of the server that made the last transaction, in milliseconds. */
    public long timeMillis() {
        return timeMillis;
    }

    /**
     * Makes the changes of one transaction.
     *
     * @throws MalformedRecordException when it cannot be read; some of its changes may be made then
     */
    public void apply(byte[] transaction) throws MalformedRecordException {
        in.wrap(transaction, 0, transaction.length);
        clientId = in.readLong();
        in.readInt(); // the client's number for it
        zxid = in.readLong();
        timeMillis = in.readLong();
        int type = in.readInt();
        switch (type) {
            case OpCode.CREATE_SESSION -> tree.createSession(clientId, in.readInt());
            case OpCode.CLOSE_SESSION -> tree.closeSession(clientId, closedPaths(), zxid);
            case OpCode.MULTI -> multi();
            case OpCode.ERROR -> in.readInt();
            default -> change(type, in);
        }
        if (in.remaining() >= DIGEST_BYTES && in.readInt() == TreeDigest.VERSION) {
            digest = new TreeDigest(zxid, in.readLong());
        }
    }

    /** Versions before 3.6, and later ones if told so, do not list them: then there is nothing, or the digest at once. */
    private List<String> closedPaths() throws MalformedRecordException {
        if (in.remaining() == 0 || in.remaining() == DIGEST_BYTES && peekInt() == TreeDigest.VERSION) {
            return List.of();
        }
        List<String> paths = in.readStrings();
        for (String path : paths) {
            requirePath(path);
        }
        return paths;
    }

    private static String requirePath(String path) throws MalformedRecordException {
        if (path == null || path.isEmpty() || path.charAt(0) != '/') {
            throw new MalformedRecordException("a transaction has the invalid path " + ClientText.shown(path));
        }
        return path;
    }

    private int peekInt() throws MalformedRecordException {
        return part.wrap(in.buffer(), in.position(), Integer.BYTES).readInt();
    }

    private void multi() throws MalformedRecordException {
        int count = Math.max(0, in.readCount(2 * Integer.BYTES));
        int[] types = new int[count];
        byte[][] records = new byte[count][];
        boolean failed = false;
        for (int i = 0; i < count; i++) {
            types[i] = in.readInt();
            records[i] = in.readBuffer();
            if (records[i] == null) {
                throw new MalformedRecordException("a multi has an empty operation");
            }
            failed |= types[i] == OpCode.ERROR;
        }
        for (int i = 0; i < count && !failed; i++) {
            change(types[i], part.wrap(records[i], 0, records[i].length));
        }
    }

    private void change(int type, JuteReader from) throws MalformedRecordException {
        String path = requirePath(from.readString());
        switch (type) {
            case OpCode.CREATE, OpCode.CREATE2 -> {
                byte[] data = from.readBuffer();
                AclList acl = acl(from);
                long owner = from.readBoolean() ? clientId : 0;
                // ZooKeeper 3.3 did not write it.
                create(path, data, acl, owner, from.remaining() >= Integer.BYTES ? from.readInt() : -1);
            }
            case OpCode.CREATE_CONTAINER -> create(path, from.readBuffer(), acl(from), Node.CONTAINER_OWNER,
                    from.readInt());
            case OpCode.CREATE_TTL -> {
                byte[] data = from.readBuffer();
                AclList acl = acl(from);
                int parentCversion = from.readInt();
                create(path, data, acl, Owner.ofTtl(from.readLong()), parentCversion);
            }
            case OpCode.DELETE, OpCode.DELETE_CONTAINER -> tree.delete(path, zxid);
            case OpCode.SET_DATA, OpCode.RECONFIG -> tree.setData(path, from.readBuffer(), from.readInt(), zxid, timeMillis);
            case OpCode.SET_ACL -> tree.setAcl(path, acl(from), from.readInt());
            case OpCode.CHECK -> from.readInt();
            default -> throw new MalformedRecordException("unsupported transaction type " + type);
        }
    }

    private static AclList acl(JuteReader from) throws MalformedRecordException {
        List<Acl> acls = from.readAcls();
        return AclList.of(acls == null ? List.of() : acls);
    }

    private void create(String path, byte[] data, AclList acl, long owner, int parentCversion) {
        tree.create(path, new Node(zxid, zxid, zxid, timeMillis, timeMillis, 0, 0, 0, 0, owner, acl, data), parentCversion);
    }
}
