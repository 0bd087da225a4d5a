package org.lockstep.server.http;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.acl.Identities;

/**
 * What one caller of the {@code snapshot} command may download.
 *
 * @param unrestricted whether it may download everything, whatever the ACLs say
 * @param identities what its password proves; its address grants nothing, because that may be a proxy's
 * @param view the newest decided one; null before the first
 */
@NullMarked
record BackupAccess(
        boolean unrestricted,
        Identities identities,
        @Nullable ViewRecord view) {

    /** On the main event loop. */
    static BackupAccess of(ServerFacts server, Query query) {
        ServerConfig config = server.config();
        SignedIn who = SignedIn.of(query, config);
        Identities identities = who == null ? Identities.NONE : who.withoutAddress();
        boolean privileged = config.snapshotsIgnoreAcls() || who != null && who.isSuper();
        ViewRecord view = server.backupSource().replica().status().decided();
        return new BackupAccess(
                privileged || server.backupSource().replica().state().options().skipAcl(), identities, view);
    }

    /** The response to a caller that may not have what it asked for. */
    static CommandPages.Failure denied(String reason) {
        return new CommandPages.Failure(
                403,
                "Not allowed: " + reason + ". Authenticate as the super user (for zkBackup.sh, set"
                        + " ZK_AUTH=super:PASSWORD), or set admin.snapshot.ignoreAcls=true on the servers; see"
                        + " docs/reference/security.md");
    }
}
