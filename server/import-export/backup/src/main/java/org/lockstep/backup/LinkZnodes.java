package org.lockstep.backup;

import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.function.Consumer;
import org.lockstep.state.migration.MigrationRequest;
import org.lockstep.state.migration.RestoredStat;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.io.ClientLink;

/** Over a connection in plain text to one server, without ZooKeeper's client: for a server that writes to its own ensemble. */
final class LinkZnodes implements Znodes {
    private static final long KEEP_ALIVE_NANOS = 100_000_000;

    private final ClientLink link;
    private final JuteWriter out = new JuteWriter();
    private long keptAliveNanos = System.nanoTime();

    /** @param auth user and password, with a colon between them */
    LinkZnodes(Socket server, String auth) throws IOException {
        link = new ClientLink(server, false);
        int error = link.authenticate(auth);
        if (error != ErrorCode.OK) {
            link.close();
            throw new IOException("authentication failed with error " + error);
        }
    }

    private interface Reading<T> {
        T read(JuteReader in) throws MalformedRecordException;
    }

    private static FailedException failed(int error, String path) {
        String what = switch (error) {
            case ErrorCode.NO_AUTH -> "NoAuth";
            case ErrorCode.BAD_VERSION -> "BadVersion";
            case ErrorCode.NOT_READ_ONLY -> "NotReadOnly (the ensemble is read-only)";
            case ErrorCode.NO_NODE -> "NoNode";
            case ErrorCode.NODE_EXISTS -> "NodeExists";
            case ErrorCode.NOT_EMPTY -> "NotEmpty";
            case ErrorCode.NO_CHILDREN_FOR_EPHEMERALS -> "NoChildrenForEphemerals";
            case ErrorCode.INVALID_ACL -> "InvalidACL";
            case ErrorCode.BAD_ARGUMENTS -> "BadArguments";
            case ErrorCode.QUOTA_EXCEEDED -> "QuotaExceeded";
            case ErrorCode.THROTTLED_OP -> "ThrottledOp";
            case ErrorCode.SESSION_EXPIRED -> "SessionExpired";
            case ErrorCode.UNIMPLEMENTED -> "Unimplemented";
            case ErrorCode.SYSTEM_ERROR -> "SystemError";
            default -> "error " + error;
        };
        return new FailedException(what + " for " + path + Znodes.adviceFor(error), null);
    }

    /** Sends what is in {@link #out}; null when there is no such node. */
    private <T> T ask(int opcode, String path, Reading<T> reading) {
        try {
            link.send(opcode, out.toByteArray());
            ClientLink.Answer answer = link.receive();
            if (answer.error() == ErrorCode.NO_NODE) {
                return null;
            }
            if (answer.error() != ErrorCode.OK) {
                throw failed(answer.error(), path);
            }
            return reading.read(answer.body());
        } catch (IOException | MalformedRecordException e) {
            throw new FailedException("no response for " + path + ": " + e.getMessage(), e);
        }
    }

    private <T> T require(T found, String path) {
        if (found == null) {
            throw failed(ErrorCode.NO_NODE, path);
        }
        return found;
    }

    @Override
    public Found find(String path) {
        out.reset().writeString(path).writeBoolean(false);
        return ask(OpCode.GET_DATA, path, in -> {
            byte[] data = in.readBuffer();
            long czxid = in.readLong();
            for (int i = 0; i < 3; i++) {
                in.readLong(); // mzxid, ctime, mtime
            }
            int version = in.readInt();
            int cversion = in.readInt();
            int aversion = in.readInt();
            boolean isEphemeral = in.readLong() != 0;
            in.readInt(); // the length of the data
            return new Found(data, version, cversion, aversion, isEphemeral, in.readInt(), czxid);
        });
    }

    @Override
    public void forEachChild(String path, Consumer<String> names) {
        out.reset().writeString(path).writeBoolean(false);
        try {
            link.send(OpCode.GET_CHILDREN, out.toByteArray());
            int error = link.receiveNames(names);
            if (error != ErrorCode.OK) {
                throw failed(error, path);
            }
        } catch (IOException e) {
            throw new FailedException("no response for " + path + ": " + e.getMessage(), e);
        }
    }

    @Override
    public List<Acl> acl(String path) {
        out.reset().writeString(path);
        return require(ask(OpCode.GET_ACL, path, JuteReader::readAcls), path);
    }

    @Override
    public void change(List<Change> changes) {
        out.reset();
        changes.forEach(this::add);
        out.writeInt(-1).writeBoolean(true).writeInt(-1);
        String first = changes.get(0).path();
        require(ask(OpCode.MULTI, first, in -> {
            for (int i = 0; i < changes.size(); i++) {
                int type = in.readInt();
                in.readBoolean();
                in.readInt();
                if (type != OpCode.ERROR) {
                    return true;
                }
                int error = in.readInt();
                if (error != ErrorCode.OK && error != ErrorCode.RUNTIME_INCONSISTENCY) {
                    throw failed(error, changes.get(i).path());
                }
            }
            return true;
        }), first);
    }

    private void add(Change change) {
        out.writeInt(change.kind()).writeBoolean(false).writeInt(-1).writeString(change.path());
        switch (change.kind()) {
            case OpCode.SET_DATA -> out.writeBuffer(change.data()).writeInt(change.version());
            case OpCode.DELETE -> out.writeInt(change.version());
            default -> {
                out.writeBuffer(change.data()).writeAcls(change.acl())
                        .writeInt(change.kind() == OpCode.CREATE_CONTAINER ? 4 : change.kind() == OpCode.CREATE_TTL ? 5 : 0);
                if (change.kind() == OpCode.CREATE_TTL) {
                    out.writeLong(change.ttlMillis());
                }
            }
        }
    }

    @Override
    public void setData(String path, byte[] data, int version) {
        out.reset().writeString(path).writeBuffer(data).writeInt(version);
        require(ask(OpCode.SET_DATA, path, in -> true), path);
    }

    @Override
    public void keepAlive() {
        if (System.nanoTime() - keptAliveNanos > KEEP_ALIVE_NANOS) {
            keptAliveNanos = System.nanoTime();
            out.reset().writeString("/").writeBoolean(false);
            ask(OpCode.EXISTS, "/", in -> true);
        }
    }

    @Override
    public void setAcl(String path, List<Acl> acl, int aversion) {
        out.reset().writeString(path).writeAcls(acl).writeInt(aversion);
        require(ask(OpCode.SET_ACL, path, in -> true), path);
    }

    @Override
    public boolean accepts(byte[] request) {
        try {
            link.send(OpCode.MIGRATE, request);
            int error = link.receive().error();
            if (error == ErrorCode.UNIMPLEMENTED || error == ErrorCode.NO_AUTH) {
                return false;
            }
            if (error != ErrorCode.OK) {
                throw failed(error, "/");
            }
            return true;
        } catch (IOException e) {
            throw new FailedException("no response: " + e.getMessage(), e);
        }
    }

    @Override
    public void restoreStats(List<RestoredStat> stats) {
        byte[] request = new MigrationRequest().restoreStats(stats);
        out.reset().writeRaw(request, 0, request.length);
        ask(OpCode.MIGRATE, stats.get(0).path(), in -> true);
    }

    @Override
    public void close() {
        link.close();
    }
}
