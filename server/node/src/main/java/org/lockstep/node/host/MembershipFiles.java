package org.lockstep.node.host;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.MembersFile.Members;

/** The files beside zoo.cfg that record the membership. They outlive the data directory. Writes return at once. */
@NullMarked
public interface MembershipFiles {
    /** Null if this server remembers no ensemble with other voters. */
    @Nullable
    Members remembered();

    /** @param members null to forget the ensemble */
    void remember(@Nullable Members members);

    /** Where {@link #remembered} is stored, for messages. */
    String rememberedIn();

    /** Rewrites the dynamic configuration file, if the server has one. */
    void writeServerList(List<EnsembleServer> servers, long version);
}
