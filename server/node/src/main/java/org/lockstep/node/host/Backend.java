package org.lockstep.node.host;

import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.ServerLists;
import org.lockstep.replica.Replica;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.server.config.EnsembleConfig;

/**
 * What an open node offers to the front end. To be used on the main event loop.
 *
 * @param observer fixed for this opening
 * @param reconfig null if clients cannot change the membership
 * @param published gives a configuration the published server list instead of one that may yet be rolled back
 * @param pendingList sentences on a voter's server list that is not in force; empty if there is none
 * @param role the replica's report, with what the configured server list adds to it
 */
@NullMarked
public record Backend(
        Replica replica,
        LostWrites lostWrites,
        boolean observer,
        @Nullable ServerLists reconfig,
        UnaryOperator<EnsembleConfig> published,
        Supplier<String> pendingList,
        Supplier<RoleReport> role) {}
