package org.lockstep.ensemble.core;

import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.member.EnsembleMember;

/** A server that a test moves step by step: the real core, and a disk that does everything at once. */
public abstract class ScriptedServer {
    /** The state on its disk: all that was applied is there. */
    public final AppliedOrder applied = new AppliedOrder();
    private final int id;
    private MemoryLog log;
    private long disks;
    private long incarnations;
    private EnsembleMember core;
    private boolean owesRows;

    protected ScriptedServer(int id) {
        this.id = id;
        this.log = new MemoryLog(new UUID(id, disks));
    }

    protected abstract EnsembleOptions options();

    protected abstract ScriptedServer server(int serverId);

    protected abstract void send(int to, Message message);

    /** A process has begun, and has heard nothing yet. */
    protected abstract void started();

    public int id() {
        return id;
    }

    /** Null while the server is down. */
    public EnsembleMember core() {
        return core;
    }

    /** A blank one, for the next process. */
    public void replaceDisk() {
        log = new MemoryLog(new UUID(id, ++disks));
        applied.clear();
    }

    /** A blank disk with the id of another server's, as from an image of a server that has not run yet. */
    public void cloneDiskIdOf(ScriptedServer original) {
        log = new MemoryLog(original.log.diskId);
        applied.clear();
    }

    /** Copies the disk, with {@link MemoryLog#copy}. The result puts that copy back, once, for the next process. */
    public Runnable backUp(Kept kept) {
        MemoryLog oldLog = log.copy(kept);
        AppliedOrder oldState = new AppliedOrder();
        oldState.copy(applied);
        return () -> {
            log = oldLog;
            applied.copy(oldState);
        };
    }

    /** The base of the view that the disk has installed. */
    public List<Slot> base() {
        return log.base();
    }

    public void start() {
        MemberId self = new MemberId(id, log.diskId, ++incarnations);
        core = new EnsembleMember(self, options(), log.recover().withApplied(AppliedSlots.at(applied.place())));
        owesRows = false;
        started();
    }

    public MemberId kill() {
        MemberId dead = core.self();
        core = null;
        return dead;
    }

    /** Tells the process something, if there is one, and does all that follows. */
    public void input(Consumer<EnsembleMember> input) {
        if (core != null) {
            input.accept(core);
            perform();
        }
    }

    public void payRows() {
        if (owesRows) {
            owesRows = false;
            input(member -> member.handle(new Input.PayRows()));
        }
    }

    private void perform() {
        EnsembleMember process = core;
        process.endTurn();
        for (int i = 0; i < process.effects().size() && core == process; i++) {
            perform(process.effects().get(i));
            if (i == process.effects().size() - 1) {
                process.endTurn();
            }
        }
        process.effects().clear();
    }

    protected void perform(Effect effect) {
        if (log.perform(effect)) {
            MemoryLog.report(effect, core);
        } else if (effect instanceof Effect.Send send) {
            send(send.serverId(), send.message());
        } else if (effect instanceof Effect.OweRows) {
            owesRows = true;
        } else if (effect instanceof Effect.BeginView begin) {
            applied.begin(begin, log);
        } else if (effect instanceof Effect.FollowView follow) {
            applied.follow(follow.view());
        } else if (effect instanceof Effect.Deliver deliver) {
            applied.deliver(deliver.slot());
        } else if (effect instanceof Effect.RoleChanged change && change.role() instanceof Role.Excluded) {
            startAgain();
        } else if (effect instanceof Effect.FetchState fetch) {
            applied.copy(server(fetch.feederId()).applied);
            startAgain();
        } else if (effect instanceof Effect.ReadLog read) {
            applied.read(read).accept(core);
        } else if (effect instanceof Effect.SendTransfer transfer) {
            Message.TransferRequest request = transfer.request();
            send(request.joinerId(), new Message.Transfer(request.ballot(), request.attempt(), request.value(),
                    log.sequence(transfer.request().value().trim())));
        }
    }

    private void startAgain() {
        Input carried = core.carryOver();
        start();
        core.handle(carried);
    }
}
