package org.lockstep.ensemble.transcript;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.lockstep.ensemble.core.AppliedOrder;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemoryLog;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.member.EnsembleMember;

/** A server on the stage: the real core, and a disk that does everything at once. */
final class StageServer {
    private final Stage stage;
    private final int id;
    private MemoryLog log;
    private long disks;
    private long incarnations;
    private EnsembleMember core;
    private boolean owesRows;
    /** The state on its disk: all that was applied is there. */
    private final AppliedOrder applied = new AppliedOrder();
    private final Told told;

    StageServer(Stage stage, int id) {
        this.stage = stage;
        this.id = id;
        this.told = new Told(stage, id);
        replaceDisk();
    }

    int id() {
        return id;
    }

    /** A blank one, while the server is down. */
    void replaceDisk() {
        log = new MemoryLog(new UUID(id, ++disks));
        applied.clear();
    }

    void start() {
        core = new EnsembleMember(new MemberId(id, log.diskId, ++incarnations), stage.options(), log.recover().withApplied(applied.place()));
        owesRows = false;
        told.starts(incarnations);
        tick();
    }

    MemberId kill() {
        MemberId dead = core.self();
        core = null;
        return dead;
    }

    // ---- what comes

    void tick() {
        if (core != null) {
            core.tick(stage.nowNanos());
            perform();
        }
    }

    void receive(MemberId from, Message message) {
        if (core != null) {
            core.message(from, message);
            perform();
        }
    }

    void connected(int peer) {
        if (core != null) {
            core.connection(peer, true);
            perform();
        }
    }

    void hearOfDeath(MemberId dead) {
        if (core != null) {
            core.processGone(dead);
            perform();
        }
    }

    void submit(String text) {
        core.submit(text.getBytes(StandardCharsets.UTF_8));
        perform();
    }

    void payRows() {
        if (owesRows && core != null) {
            owesRows = false;
            core.payRows();
            perform();
        }
    }

    // ---- what is to be done

    private void perform() {
        EnsembleMember process = core;
        process.endTurn();
        for (int i = 0; i < process.effects().size() && core == process; i++) {
            Effect effect = process.effects().get(i);
            told.effect(effect);
            perform(effect);
            if (i == process.effects().size() - 1) {
                process.endTurn();
            }
        }
        process.effects().clear();
        told.end();
    }

    private void perform(Effect effect) {
        if (log.perform(effect)) {
            MemoryLog.report(effect, core);
        } else if (effect instanceof Effect.Send send) {
            stage.send(core.self(), send.serverId(), send.message());
        } else if (effect instanceof Effect.OweRows) {
            owesRows = true;
        } else if (effect instanceof Effect.BeginView begin) {
            applied.begin(begin, log);
        } else if (effect instanceof Effect.FollowView follow) {
            applied.follow(follow.view());
        } else if (effect instanceof Effect.Deliver deliver) {
            applied.deliver(deliver.slot());
        } else if (effect instanceof Effect.Excluded excluded) {
            startAgain(excluded.exclusions());
        } else if (effect instanceof Effect.FetchState fetch) {
            applied.copy(stage.server(fetch.feederId()).applied);
            startAgain(0);
        } else if (effect instanceof Effect.ReadLog read) {
            applied.read(read).accept(core);
        } else if (effect instanceof Effect.SendTransfer transfer) {
            Message.TransferRequest request = transfer.request();
            stage.send(core.self(), request.joinerId(), new Message.Transfer(request.ballot(), request.attempt(), request.value(),
                    log.sequence(transfer.cut())));
        }
    }

    private void startAgain(int exclusions) {
        start();
        core.setExclusions(exclusions);
    }
}
