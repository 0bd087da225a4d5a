package org.lockstep.zkfiles;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.Adler32;
import org.lockstep.fuzz.NoState;
import org.lockstep.fuzz.Target;
import org.lockstep.fuzz.Trial;
import org.lockstep.state.BatchReader;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.Command;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.migration.MigrationRequest;
import org.lockstep.state.requests.Reply;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.io.Progress;

/**
 * Transactions of ZooKeeper, each led here by its length (2 bytes): as its log holds them, and as they are applied here while it runs.
 * Their checksums, and the zxids that count them, are made right.
 */
public final class TransactionsTarget implements Target {
    private static final int ZXID_AT = Long.BYTES + Integer.BYTES;
    private static final long SESSION = 0x100_0000_0000_0001L;

    private final Path directory = Trial.directory().resolve("zookeeper");
    private final Path log = directory.resolve("log.1");

    @Override
    public boolean take(byte[] input) throws Exception {
        List<byte[]> transactions = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(input);
        while (in.remaining() > Short.BYTES) {
            byte[] next = new byte[Math.min(in.getShort() & 0xffff, in.remaining())];
            in.get(next);
            if (next.length >= ZXID_AT + Long.BYTES) {
                ByteBuffer.wrap(next).putLong(ZXID_AT, transactions.size() + 1);
            }
            transactions.add(next);
        }
        follow(transactions);
        Files.createDirectories(directory);
        write(transactions);
        try (ZooKeeperData data = ZooKeeperData.read(directory, directory, false, directory, Progress.silent())) {
            data.tree().dropOwnerless(data.lastZxid());
            return true;
        } catch (ZooKeeperDataException e) {
            return false;
        }
    }

    private void write(List<byte[]> transactions) throws IOException {
        try (DataOutputStream out = new DataOutputStream(Files.newOutputStream(log))) {
            out.write(new JuteWriter().writeInt(LogFile.MAGIC).writeInt(LogFile.VERSION).writeLong(0).toByteArray());
            Adler32 adler = new Adler32();
            for (byte[] each : transactions) {
                adler.reset();
                adler.update(each);
                out.write(new JuteWriter().writeLong(adler.getValue()).writeBuffer(each).writeByte(LogFile.END_OF_RECORD).toByteArray());
            }
        }
    }

    /** What throws there ends every server. */
    private static void follow(List<byte[]> transactions) throws MalformedRecordException {
        StateMachine state = new StateMachine(new NoState(), StateOptions.DEFAULTS);
        apply(state, OpCode.CREATE_SESSION, SessionOwner.NOBODY.writeTo(new JuteWriter().writeInt(10_000)).toByteArray());
        MigrationRequest request = new MigrationRequest();
        apply(state, OpCode.MIGRATE, request.begin(1, "old"));
        request.startLoad(1, 0, Map.of());
        apply(state, OpCode.MIGRATE, request.load());
        apply(state, OpCode.MIGRATE, request.loaded(1, 0, 0, state.nodeCount()));
        if (apply(state, OpCode.MIGRATE, request.status()) != 0) {
            throw new AssertionError("the copy has not begun");
        }
        apply(state, OpCode.MIGRATE, request.apply(0, transactions));
        apply(state, OpCode.MIGRATE, request.takeOver(transactions.size()));
    }

    private static int apply(StateMachine state, int opcode, byte[] body) throws MalformedRecordException {
        BatchWriter out = new BatchWriter();
        out.begin(1000);
        out.add(opcode, SESSION, 0, 1, new Identities(List.of(DigestAuth.SUPER)).encoded(), body, 0, body.length);
        byte[] batch = out.toByteArray();
        Command command = new Command();
        new BatchReader().wrap(batch, 0, batch.length).next(command);
        Reply reply = new Reply();
        state.apply(1000, command, reply);
        return reply.err;
    }
}
