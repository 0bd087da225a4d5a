package org.lockstep.frontend.config;

import java.util.Set;

/**
 * Who must have proven what.
 *
 * @param requiredSchemes whoever has no identity of any of these schemes may do nothing but prove one; empty: everybody may
 * @param keepsWhoFailed a client that fails to prove a name by SASL keeps its connection, without the name
 * @param superUsers SASL names of those who may do everything
 * @param ensembleNames what a client may call this ensemble, by the scheme {@code ensemble}; empty: anything
 * @param certificateScheme the plugged-in provider that is asked about each certificate; null for none
 */
public record AuthRules(Set<String> requiredSchemes, boolean keepsWhoFailed, Set<String> superUsers,
        Set<String> ensembleNames, String certificateScheme) {
    public static final AuthRules NONE = new AuthRules(Set.of(), false, Set.of(), Set.of(), null);

    public AuthRules {
        requiredSchemes = Set.copyOf(requiredSchemes);
        superUsers = Set.copyOf(superUsers);
        ensembleNames = Set.copyOf(ensembleNames);
    }
}
