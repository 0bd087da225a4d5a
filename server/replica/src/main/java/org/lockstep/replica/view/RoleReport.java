package org.lockstep.replica.view;

import org.jspecify.annotations.NullMarked;

/**
 * A server's role as operators see it. The log, the probes and all tools show this record.
 *
 * @param role a {@link org.lockstep.ensemble.core.Role#label}
 * @param cause a clause about the server; empty if there is nothing to explain
 * @param nextStep whole sentences; empty if nothing needs doing
 * @param ready whether its clients can write
 * @param wantsClients whether a load balancer should send it clients; see {@link WriteStall}
 */
@NullMarked
public record RoleReport(String role, String cause, String nextStep, boolean ready, boolean wantsClients) {
    public RoleReport(String role, String cause, String nextStep, boolean ready) {
        this(role, cause, nextStep, ready, ready);
    }

    /** For example, {@code Server 3 is on standby: it is shutting down.} */
    public String sentences(String subject) {
        String predicate = switch (role) {
            case "member", "guest" -> "a " + role;
            case "observer" -> "an observer";
            case "standby" -> "on standby";
            case "installing" -> "installing a view";
            default -> role;
        };
        return subject + " is " + predicate + (cause.isEmpty() ? "" : ": " + cause) + "."
                + (nextStep.isEmpty() ? "" : " " + nextStep);
    }
}
