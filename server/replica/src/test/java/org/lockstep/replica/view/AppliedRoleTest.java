package org.lockstep.replica.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.metrics.Events;

class AppliedRoleTest {
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final AppliedRole role = new AppliedRole();

    @BeforeEach
    void listen() {
        Events.setListener((_, isWarning, text) -> events.add((isWarning ? "Warning: " : "") + text));
    }

    @AfterEach
    void stopListening() {
        Events.setListener(null);
    }

    @Test
    void copyingTheStateIsNoFault() {
        role.apply(new Effect.RoleChanged(Role.STARTING, new Role.CatchingUp(true), "it is copying", null));
        role.reinitialize("it has the copy");

        assertEquals(
                List.of("This server is catching up: it is copying", "This server reopens its data: it has the copy"),
                events);
    }

    @Test
    void aStandbyLogsEachReasonOnce() {
        Role unreachable = new Role.Standby(StandbyReason.UNREACHABLE);
        Role recovered = new Role.Standby(StandbyReason.RECOVERED);
        for (int i = 0; i < 5; i++) {
            role.apply(new Effect.RoleChanged(recovered, unreachable, "a link is down", null));
            role.apply(new Effect.RoleChanged(unreachable, recovered, "it has recovered", null));
        }

        assertEquals(2, events.size(), events::toString);
    }
}
