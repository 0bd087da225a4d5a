package org.lockstep.ensemble.transcript;

import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ScriptedServer;
import org.lockstep.ensemble.core.member.EnsembleMember;

/** A server on the stage: what it does is told. */
final class StageServer extends ScriptedServer {
    private final Stage stage;
    private final Told told;

    StageServer(Stage stage, int id) {
        super(id);
        this.stage = stage;
        this.told = new Told(stage, id);
    }

    void tick() {
        input(core -> core.tick(stage.nowNanos()));
    }

    void submit(String text) {
        input(core -> core.submit(text.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    protected EnsembleOptions options() {
        return stage.options();
    }

    @Override
    protected ScriptedServer server(int serverId) {
        return stage.server(serverId);
    }

    @Override
    protected void send(int to, Message message) {
        stage.send(core().self(), to, message);
    }

    @Override
    protected void started() {
        told.starts(core().self().incarnation());
        tick();
    }

    @Override
    public void input(Consumer<EnsembleMember> input) {
        super.input(input);
        told.end();
    }

    @Override
    protected void perform(Effect effect) {
        told.effect(effect);
        super.perform(effect);
    }
}
