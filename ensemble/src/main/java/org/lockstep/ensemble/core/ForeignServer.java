package org.lockstep.ensemble.core;

import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A listed server that has answered as a server of another ensemble.
 *
 * @param ensembleId null if its answer did not name one
 * @param origin names the data with which that ensemble began to grow from one server; null if it has not said
 */
@NullMarked
public record ForeignServer(
        int serverId, @Nullable UUID ensembleId, @Nullable String origin) {}
