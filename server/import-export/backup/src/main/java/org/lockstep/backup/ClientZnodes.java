package org.lockstep.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.jute.InputArchive;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ZKConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.ClientInfo;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.RequestHeader;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.migration.MigrationRequest;
import org.lockstep.state.migration.RestoredStat;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.ZooKeeperDataException;

/** By ZooKeeper's own client, which speaks TLS and SASL as it is told to, and finds another server when one fails. */
final class ClientZnodes implements Rehearsal.Server {
    private static final int SESSION_TIMEOUT_MILLIS = 30_000;

    private final Restore.Target target;
    private final Client client;

    /** ZooKeeper's client, which can also send a request that only Lockstep knows. */
    @SuppressWarnings("try") // ZooKeeper.close() throws InterruptedException
    private static final class Client extends ZooKeeper {
        Client(Restore.Target target) throws IOException {
            super(target.connectString(), SESSION_TIMEOUT_MILLIS, event -> { }, withLargeReplies(target.clientProperties()));
        }

        /** By default the client drops its connection at a reply above 1 MB: a long listing, or the largest data with its stat. */
        private static ZKClientConfig withLargeReplies(Map<String, String> properties) {
            ZKClientConfig config = new ZKClientConfig();
            properties.forEach(config::setProperty);
            if (config.getProperty(ZKConfig.JUTE_MAXBUFFER) == null) {
                config.setProperty(ZKConfig.JUTE_MAXBUFFER, Integer.toString(Integer.MAX_VALUE));
            }
            return config;
        }

        int migrate(byte[] body) throws InterruptedException {
            Record request = new Record() {
                @Override
                public void serialize(OutputArchive archive, String tag) throws IOException {
                    for (byte each : body) {
                        archive.writeByte(each, tag);
                    }
                }

                @Override
                public void deserialize(InputArchive archive, String tag) {
                    throw new UnsupportedOperationException("a client does not read requests");
                }
            };
            return cnxn.submitRequest(new RequestHeader(0, OpCode.MIGRATE), request, null, null).getErr();
        }
    }

    ClientZnodes(Restore.Target target) throws IOException {
        this.target = target;
        try {
            client = new Client(target);
        } catch (IllegalArgumentException e) {
            throw new ZooKeeperDataException("invalid connect string '" + target.connectString() + "': " + e.getMessage(), e);
        }
        String user = target.user();
        if (user != null) {
            client.addAuthInfo("digest", user.getBytes(StandardCharsets.UTF_8));
        }
    }

    private interface Request<T> {
        T send() throws KeeperException, InterruptedException;
    }

    private <T> T ask(Request<T> request) {
        try {
            return request.send();
        } catch (KeeperException e) {
            int error = e.code().intValue();
            boolean isDenied = error == ErrorCode.NO_AUTH || error == ErrorCode.AUTH_FAILED
                    || error == ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH;
            String advice = isDenied ? "; " + Passwords.explainDenial(target.user()) : Znodes.adviceFor(error);
            throw new FailedException(e.getMessage() + advice, e, error);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FailedException("interrupted", e);
        }
    }

    @Override
    public Found find(String path) {
        return ask(() -> {
            try {
                Stat stat = new Stat();
                byte[] data = client.getData(path, false, stat);
                return new Found(data, stat.getVersion(), stat.getCversion(), stat.getAversion(), stat.getEphemeralOwner() != 0,
                        stat.getNumChildren(), stat.getCzxid());
            } catch (KeeperException.NoNodeException e) {
                return null;
            }
        });
    }

    @Override
    public void forEachChild(String path, Consumer<String> names) {
        ask(() -> client.getChildren(path, false)).forEach(names);
    }

    @Override
    public List<Acl> acl(String path) {
        return ask(() -> client.getACL(path, null)).stream().map(each ->
                new Acl(each.getPerms(), new org.lockstep.wire.Id(each.getId().getScheme(), each.getId().getId()))).toList();
    }

    private static List<ACL> toClient(List<Acl> acl) {
        return acl.stream().map(each -> new ACL(each.perms(), new Id(each.id().scheme(), each.id().id()))).toList();
    }

    private static Op toClient(Change change) {
        return switch (change.kind()) {
            case OpCode.CREATE -> Op.create(change.path(), change.data(), toClient(change.acl()), CreateMode.PERSISTENT);
            case OpCode.CREATE_CONTAINER -> Op.create(change.path(), change.data(), toClient(change.acl()), CreateMode.CONTAINER);
            case OpCode.CREATE_TTL -> Op.create(change.path(), change.data(), toClient(change.acl()), CreateMode.PERSISTENT_WITH_TTL,
                    change.ttlMillis());
            case OpCode.SET_DATA -> Op.setData(change.path(), change.data(), change.version());
            case OpCode.CHECK -> Op.check(change.path(), change.version());
            default -> Op.delete(change.path(), change.version());
        };
    }

    @Override
    public void change(List<Change> changes) {
        List<Op> operations = new ArrayList<>();
        changes.forEach(change -> operations.add(toClient(change)));
        ask(() -> {
            try {
                return client.multi(operations);
            } catch (KeeperException e) {
                throw withPath(e, changes);
            }
        });
    }

    /** An exception of a multi does not say which of its operations it is about. */
    private static KeeperException withPath(KeeperException e, List<Change> changes) {
        List<OpResult> results = e.getResults();
        for (int i = 0; results != null && i < results.size(); i++) {
            if (results.get(i) instanceof OpResult.ErrorResult error && error.getErr() == e.code().intValue()) {
                return KeeperException.create(e.code(), changes.get(i).path());
            }
        }
        return e;
    }

    @Override
    public void tryChanges(List<Change> changes, String path) {
        List<Op> operations = new ArrayList<>();
        changes.forEach(change -> operations.add(toClient(change)));
        operations.add(Op.check("/", WRONG_VERSION));
        ask(() -> {
            try {
                return client.multi(operations);
            } catch (KeeperException e) {
                List<OpResult> results = e.getResults();
                boolean reachedCheck = results != null && results.get(changes.size()) instanceof OpResult.ErrorResult last
                        && last.getErr() == e.code().intValue();
                if (reachedCheck || e.code() == KeeperException.Code.BADVERSION) {
                    return null;
                }
                throw KeeperException.create(e.code(), path);
            }
        });
    }

    @Override
    public void trySetAcl(String path, List<Acl> acl) {
        ask(() -> {
            try {
                return client.setACL(path, toClient(acl), WRONG_VERSION);
            } catch (KeeperException.BadVersionException permitted) {
                return null;
            }
        });
    }

    /** Uses another session, because ZooKeeper before 3.7 hangs up after this request. */
    @Override
    public boolean isSuper() {
        try (ClientZnodes probe = new ClientZnodes(target)) {
            List<ClientInfo> identities = ask(probe.client::whoAmI);
            return identities != null && hasSuper(identities);
        } catch (IOException e) {
            throw new FailedException(e.getMessage(), e);
        }
    }

    private static boolean hasSuper(List<ClientInfo> identities) {
        return identities.stream().anyMatch(each -> DigestAuth.SUPER.scheme().equals(each.getAuthScheme()));
    }

    @Override
    public void setData(String path, byte[] data, int version) {
        ask(() -> client.setData(path, data, version));
    }

    @Override
    public void keepAlive() {
        // the client has a thread that sends pings
    }

    @Override
    public void setAcl(String path, List<Acl> acl, int aversion) {
        ask(() -> client.setACL(path, toClient(acl), aversion));
    }

    /** The paths of stats are the server's own, so a chroot rules them out. */
    @Override
    public boolean accepts(byte[] request) {
        if (new ConnectStringParser(target.connectString()).getChrootPath() != null) {
            return false;
        }
        try (ClientZnodes probe = new ClientZnodes(target)) { // Apache ZooKeeper hangs up after an unknown request
            // Even a refused request enters the log, where it would end a continuous backup that is subject to ACLs.
            List<ClientInfo> identities = ask(probe.client::whoAmI);
            boolean mayBeSuper = identities == null || hasSuper(identities);
            return mayBeSuper && ask(() -> probe.client.migrate(request)) == ErrorCode.OK;
        } catch (IOException e) {
            throw new FailedException(e.getMessage(), e);
        }
    }

    @Override
    public void restoreStats(List<RestoredStat> stats) {
        ask(() -> {
            int error = client.migrate(new MigrationRequest().restoreStats(stats));
            if (error != ErrorCode.OK) {
                throw KeeperException.create(KeeperException.Code.get(error), stats.get(0).path());
            }
            return null;
        });
    }

    @Override
    public void close() {
        try {
            client.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
