package org.lockstep.ensemble.transcript;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * What a server says and does, in words. What it says all the time is left out: who it hears ({@code Status}, {@code Lease}), how
 * far it is ({@code RowUpdate}, {@code FeedAck}); and what it only says again, as servers do until they are answered. What it says
 * to several is one line.
 */
final class Told {
    private final Stage stage;
    private final int serverId;
    private final List<Integer> listeners = new ArrayList<>();
    /** Told since it last did something. */
    private final Set<String> toldOf = new HashSet<>();
    private String said;

    Told(Stage stage, int serverId) {
        this.stage = stage;
        this.serverId = serverId;
    }

    void starts(long incarnation) {
        end();
        tell("starts, its process number " + incarnation);
    }

    void effect(Effect effect) {
        if (effect instanceof Effect.Send send) {
            say(send.serverId(), words(send.message()));
            return;
        }
        String done = words(effect);
        if (done != null) {
            end();
            toldOf.clear();
            tell(done);
        }
    }

    private void say(int to, String words) {
        if (words == null || to == serverId) {
            return;
        }
        if (!words.equals(said)) {
            end();
            said = words;
        }
        listeners.add(to);
    }

    /** Nothing follows at once. */
    void end() {
        if (said != null) {
            String to = listeners.stream().map(String::valueOf).collect(Collectors.joining(", "));
            if (toldOf.add(said)) {
                tell("to " + to + ": " + said);
            }
            said = null;
            listeners.clear();
        }
    }

    private void tell(String what) {
        stage.tell("server " + serverId + "  " + what);
    }

    // ---- done

    private static String words(Effect effect) {
        if (effect instanceof Effect.Store store) {
            return "stores " + (store.value().accepted() == null ? "its promise" : "that it accepts view "
                    + store.value().viewId());
        } else if (effect instanceof Effect.Install install) {
            return "installs view " + install.view().viewId() + " on its disk, with " + switch (install.base()) {
                case LOG -> "its own log below it";
                case STAGED -> "the log it was sent below it";
                case EMPTY -> "nothing below it";
            };
        } else if (effect instanceof Effect.BeginView begin) {
            return "BEGINS " + words(begin.view());
        } else if (effect instanceof Effect.FollowView follow) {
            return "follows " + words(follow.view());
        } else if (effect instanceof Effect.StandsIn standsIn) {
            return "stands in " + words(standsIn.view());
        } else if (effect instanceof Effect.Secure secure) {
            return "has in its log " + words(secure.slot());
        } else if (effect instanceof Effect.Deliver deliver) {
            return "APPLIES " + words(deliver.slot()) + (deliver.own() ? ", and answers its client" : "");
        }
        return rare(effect);
    }

    private static String rare(Effect effect) {
        if (effect instanceof Effect.RoleChanged change) {
            boolean routine = change.role() instanceof Role.Installing || change.previous() instanceof Role.Installing;
            return routine ? null : "becomes " + change.role().label() + ": " + change.cause();
        } else if (effect instanceof Effect.FetchState fetch) {
            return "copies the state of server " + fetch.feederId() + ", and begins again with it";
        } else if (effect instanceof Effect.Note note) {
            return "notes that it " + note.text();
        }
        return null;
    }

    // ---- said

    private static String words(Message message) {
        if (message instanceof Message.Data data) {
            return "here is " + words(data.slot());
        } else if (message instanceof Message.Prepare prepare) {
            return "I want to propose view " + prepare.viewId() + ", " + prepare.ballot();
        } else if (message instanceof Message.Promise promise) {
            return "I promise, " + promise.ballot() + (promise.report() == null || promise.report().last() == null
                    ? "; my log holds nothing of the view before"
                    : "; of view " + promise.report().viewId() + " I have, of each rank, up to " + promise.report().last())
                    + (promise.accepted() == null ? "" : "; I have accepted " + words(promise.accepted()));
        } else if (message instanceof Message.Refused refused) {
            return "I have promised more, " + refused.promised();
        } else if (message instanceof Message.Accept accept) {
            return "accept " + words(accept.value()) + ", " + accept.ballot();
        } else if (message instanceof Message.Accepted accepted) {
            return "accepted, " + accepted.ballot();
        } else if (message instanceof Message.Obstacle obstacle) {
            return "view " + obstacle.viewId() + " must wait: " + obstacle.text();
        } else if (message instanceof Message.Decided decided) {
            return "decided is " + words(decided.view());
        }
        return ofJoiners(message);
    }

    private static String ofJoiners(Message message) {
        if (message instanceof Message.JoinRequest join) {
            return "I have caught up with view " + join.decidedViewId() + ": admit me" + (join.ifNeeded() ? " if you must" : "");
        } else if (message instanceof Message.TransferRequest request) {
            return "send server " + request.joinerId() + " the log below view " + request.value().viewId();
        } else if (message instanceof Message.Transfer transfer) {
            return "here is the log below view " + transfer.value().viewId();
        } else if (message instanceof Message.JoinReady ready) {
            return "I have the log below view " + ready.viewId();
        } else if (message instanceof Message.Lacking lacking) {
            return "of view " + lacking.viewId() + " I have " + lacking.has() + ": who has more, up to " + lacking.end() + "?";
        } else if (message instanceof Message.Follow follow) {
            return "feed me from " + follow.from() + " on";
        } else if (message instanceof Message.Feed feed && !(feed.views().isEmpty() && feed.slots().isEmpty())) {
            return "behind " + feed.after() + " come " + feed.views().size() + " views and " + feed.slots().size() + " slots";
        } else if (message instanceof Message.Behind) {
            return "my log does not reach back so far";
        } else if (message instanceof Message.Forward forward) {
            return "put into your next slot \"" + new String(forward.payload(), StandardCharsets.UTF_8) + '"';
        }
        return null;
    }

    // ---- things

    private static String words(ViewRecord view) {
        return "view " + view.viewId() + " of servers " + view.members().stream().map(MemberId::serverId).toList()
                + switch (view.origin()) {
                    case BOOTSTRAP -> "";
                    case SURVIVORS -> ", which live on";
                    case RESTART -> ", from the disk of server " + view.source().serverId();
                    case RESTART_CUT -> ", from the disk of server " + view.source().serverId() + ", with a loss";
                };
    }

    private static String words(Slot slot) {
        return "slot " + slot.position() + " \"" + new String(slot.payload(), StandardCharsets.UTF_8) + '"';
    }
}
