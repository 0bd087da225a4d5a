package org.lockstep.auth.zookeeper;

import java.util.List;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.AuthenticationProvider;
import org.apache.zookeeper.server.auth.ServerAuthenticationProvider;
import org.apache.zookeeper.server.auth.ServerAuthenticationProvider.MatchValues;
import org.apache.zookeeper.server.auth.ServerAuthenticationProvider.ServerObjs;
import org.lockstep.auth.AuthClient;
import org.lockstep.auth.AuthProvider;
import org.lockstep.wire.Acl;

/** A provider of either of ZooKeeper's two kinds. */
final class ZooKeeperProvider implements AuthProvider {
    private final AuthenticationProvider provider;

    ZooKeeperProvider(AuthenticationProvider provider) {
        this.provider = provider;
    }

    @Override
    public String scheme() {
        return provider.getScheme();
    }

    @Override
    public boolean looksAtRequests() {
        return provider instanceof ServerAuthenticationProvider;
    }

    @Override
    public boolean isAuthenticated() {
        return provider.isAuthenticated();
    }

    @Override
    public boolean isValid(String expression) {
        return provider.isValid(expression);
    }

    @Override
    public String userName(String id) {
        try {
            return provider.getUserName(id);
        } catch (NoSuchMethodError e) {
            return id; // before 3.7
        }
    }

    @Override
    public int authenticate(AuthClient client, byte[] proof) {
        ClientOfServer connection = (ClientOfServer) client;
        return (provider instanceof ServerAuthenticationProvider known
                ? known.handleAuthentication(new ServerObjs(null, connection), proof)
                : provider.handleAuthentication(connection, proof)).intValue();
    }

    @Override
    public boolean matches(AuthClient client, Access access, String id, String expression) {
        return provider instanceof ServerAuthenticationProvider known
                ? known.matches(new ServerObjs(null, (ClientOfServer) client),
                        new MatchValues(access.path(), id, expression, access.perms(), acls(access.newAcl())))
                : provider.matches(id, expression);
    }

    private static List<ACL> acls(List<Acl> acls) {
        return acls == null ? null
                : acls.stream().map(acl -> new ACL(acl.perms(), new Id(acl.id().scheme(), acl.id().id()))).toList();
    }
}
