package org.lockstep.ensemble.core;

import org.jspecify.annotations.NullMarked;

/**
 * What one process is to its ensemble. The core has exactly one role at a time, and announces each change with {@link
 * Effect.RoleChanged}.
 *
 * <pre>
 *   waiting ◄──► catching up ◄──► standby, guest or observer         outside the view
 *      └──────────────┴─────┬─────────────┘ ▲
 *                           ▼               │ as a standby
 *                      installing ◄──► member ◄──► waiting (cut off)    in the view
 *
 *   any role ──► excluded
 * </pre>
 */
@NullMarked
public sealed interface Role {
    /** The cause of {@link #STARTING}, which no change of role announces. */
    String START_CAUSE = "it has just started";

    Role STARTING = new Waiting(WaitReason.STARTING);
    Role CUT_OFF = new Waiting(WaitReason.CUT_OFF);
    Role MEMBER = new Member();
    Role GUEST = new Guest();
    Role OBSERVER = new Observer();

    /** The name that tools and the log show. */
    String label();

    /** What an operator can do about it, in whole sentences; empty if nothing needs doing. */
    default String nextStep() {
        return "";
    }

    /** Whether clients may have sessions that write. */
    default boolean servesClients() {
        return false;
    }

    /** Whether the clients of an earlier role must go. Any other role that does not serve holds them for a while. */
    default boolean losesClients() {
        return false;
    }

    /** Whether this process has begun a view, and has not left it. */
    default boolean isInView() {
        return false;
    }

    /** Whether this process serves linearizable reads from outside the view, which takes a marker through the log. */
    default boolean readsBehindMarker() {
        return false;
    }

    /** Serves nobody, and has nobody to follow. */
    record Waiting(WaitReason reason) implements Role {
        @Override
        public String label() {
            return "waiting";
        }

        @Override
        public String nextStep() {
            return reason.nextStep();
        }

        @Override
        public boolean isInView() {
            return reason == WaitReason.CUT_OFF;
        }

        @Override
        public boolean losesClients() {
            return reason == WaitReason.LOW_DISK;
        }
    }

    /**
     * Follows a member, but does not serve yet.
     *
     * @param copiesState whether it is replacing its state, after which it cannot tell which of its writes took effect
     */
    record CatchingUp(boolean copiesState) implements Role {
        @Override
        public String label() {
            return "catching up";
        }

        @Override
        public boolean losesClients() {
            return copiesState;
        }

        @Override
        public String nextStep() {
            return "Keep it running. It says so if it stops making progress.";
        }
    }

    /**
     * Writes a decided view to its disk. It takes no part in an election meanwhile.
     *
     * @param recordNumber that of the {@link Effect.Install}
     * @param meanwhile the role that still decides whether and how clients are served
     */
    record Installing(long recordNumber, Role meanwhile) implements Role {
        @Override
        public String label() {
            return "installing";
        }

        @Override
        public String nextStep() {
            return "Keep it running. If this lasts, check its disk.";
        }

        @Override
        public boolean servesClients() {
            return meanwhile.servesClients();
        }

        @Override
        public boolean isInView() {
            return meanwhile.isInView();
        }

        @Override
        public boolean readsBehindMarker() {
            return meanwhile.readsBehindMarker();
        }
    }

    /** Is in the view, and in contact with a majority of the voters. */
    record Member() implements Role {
        @Override
        public String label() {
            return "member";
        }

        @Override
        public boolean servesClients() {
            return true;
        }

        @Override
        public boolean isInView() {
            return true;
        }
    }

    /** A voter that serves from outside the view, so that no write waits for it. */
    record Standby(StandbyReason reason) implements Role {
        @Override
        public String label() {
            return "standby";
        }

        @Override
        public String nextStep() {
            return switch (reason) {
                case PINNED, STOPPING, RECOVERED -> "";
                case LOW_DISK -> "Free up disk space. It rejoins by itself.";
                case RELAPSED ->
                    "It rejoins after a longer wait, or at once if it is needed. Check its log, CPU, disk and network.";
                default -> "It rejoins once it keeps up. If this lasts, check its disk and network.";
            };
        }

        @Override
        public boolean servesClients() {
            return true;
        }

        @Override
        public boolean readsBehindMarker() {
            return true;
        }
    }

    /** Serves like a standby, but is not in the membership, or is a voter that may not be standby yet. */
    record Guest() implements Role {
        @Override
        public String label() {
            return "guest";
        }

        @Override
        public boolean servesClients() {
            return true;
        }

        @Override
        public boolean readsBehindMarker() {
            return true;
        }
    }

    /** Is configured never to vote, and has caught up. */
    record Observer() implements Role {
        @Override
        public String label() {
            return "observer";
        }

        @Override
        public boolean servesClients() {
            return true;
        }
    }

    /** This incarnation is over. The driver drops its clients and starts another. */
    record Excluded() implements Role {
        @Override
        public String label() {
            return "excluded";
        }

        @Override
        public String nextStep() {
            return "It rejoins by itself. If this lasts or repeats, check its disk and network.";
        }
    }
}
