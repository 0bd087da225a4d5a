package org.lockstep.state.acl;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.AclList;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Command;
import org.lockstep.state.WriteRecord;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.Perms;
import org.lockstep.wire.RequestType;
import org.lockstep.wire.WriteOperation.Field;

/** Decides whether stored znodes and log entries hold only what one caller could read as a client. Not thread-safe. */
@NullMarked
public final class ReadAccess {
    /** Schemes whose ids are names. A digest id is a password hash, and a custom provider's id may be a token. */
    private static final Set<String> PUBLIC_SCHEMES =
            Set.of("ip", NameAuth.X509, NameAuth.SASL, DigestAuth.SUPER.scheme());

    private final Identities reader;
    private final AccessControl access = new AccessControl();
    private final BatchReader batch = new BatchReader();
    private final Command command = new Command();
    private final WriteRecord write = new WriteRecord();
    private final Caller sender = new Caller();
    private final JuteReader in = new JuteReader();

    /** @param reader the caller's digest identities; others grant nothing */
    public ReadAccess(Identities reader) {
        this.reader = reader;
        access.configure(false, List.of(new DigestAuth()));
    }

    /** Whether the caller may read the data, the children and the unmasked ACL of a znode with this ACL. */
    public boolean mayRead(AclList acl) {
        return has(acl, Perms.READ)
                && (has(acl, Perms.ADMIN) || acl.entries().stream().noneMatch(entry -> isMasked(entry.id())));
    }

    private boolean has(AclList acl, int perms) {
        return access.allows(acl, perms, reader, "", null);
    }

    private boolean isMasked(Id id) {
        return DigestAuth.SCHEME.equals(id.scheme()) && !reader.contains(id);
    }

    /**
     * Whether the caller may read a batch of the log, given that it could read every znode before the batch. If so, it
     * can read every znode after the batch too. The outcome of a request is not known here, so each is assumed to
     * succeed.
     */
    public boolean mayReadBatch(byte[] payload) {
        try {
            batch.wrap(payload, 0, payload.length);
            while (batch.next(command)) {
                sender.is(command);
                if (!mayReadSender() || !mayReadRequest()) {
                    return false;
                }
            }
            return true;
        } catch (MalformedRecordException e) {
            return false;
        }
    }

    private boolean mayReadSender() {
        for (Id id : sender.identities().ids()) {
            if (!PUBLIC_SCHEMES.contains(id.scheme()) && !reader.contains(id)) {
                return false;
            }
        }
        return true;
    }

    private boolean mayReadRequest() throws MalformedRecordException {
        command.body(in);
        RequestType type = RequestType.of(command.opcode);
        if (type == RequestType.MULTI) {
            return mayReadMulti();
        }
        if (!type.changesNodes()) {
            // A migration's requests carry whole znodes and transactions of ZooKeeper's.
            return type != RequestType.MIGRATE && type != RequestType.UNKNOWN;
        }
        write.read(command.opcode, in);
        return mayReadWrite();
    }

    private boolean mayReadMulti() throws MalformedRecordException {
        while (write.readPart(in)) {
            if (!mayReadWrite()) {
                return false;
            }
        }
        return true;
    }

    private boolean mayReadWrite() throws MalformedRecordException {
        return !write.operation().has(Field.ACL) || mayRead(readAcl());
    }

    /** An {@code auth} entry stays in the list and matches nobody, so that it never expands to an empty, open list. */
    private AclList readAcl() throws MalformedRecordException {
        List<Acl> sent = write.acl().readAcls();
        List<Acl> expanded = new ArrayList<>();
        for (Acl entry : sent == null ? List.<Acl>of() : sent) {
            expanded.add(entry);
            if ("auth".equals(entry.id().scheme())) {
                reader.ids().stream()
                        .filter(sender.identities()::contains)
                        .forEach(id -> expanded.add(new Acl(entry.perms(), id)));
            }
        }
        return AclList.of(expanded);
    }
}
