package org.lockstep.replica.settings;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.ServerSettings.Activation;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.fsync.FsyncPolicy;

/** What this server's configuration asks for, across its incarnations, and what is in force. On the main event loop. */
@NullMarked
public final class ReplicaSettings {
    private final FsyncPolicy policyAtStart;
    private final Consumer<SharedSettings> listener;
    private final Runnable scheduleTurn;
    private final Map<String, String> details = new TreeMap<>();
    private SharedSettings wanted;
    private Activation activation = Activation.WAITING;
    /** In force before the first view, and for the old log entries of feature level 1. */
    private SharedSettings own;

    private @Nullable SharedSettings replicated;
    private @Nullable EnsembleMember core;

    /**
     * @param listener receives the settings in force whenever they may have changed
     * @param scheduleTurn lets the core send what has changed
     */
    public ReplicaSettings(FsyncPolicy policyAtStart, Consumer<SharedSettings> listener, Runnable scheduleTurn) {
        this.scheduleTurn = scheduleTurn;
        this.listener = listener;
        this.policyAtStart = policyAtStart;
        this.wanted = SharedSettings.of(SharedSettings.LEVEL_OLDEST_SERVED, policyAtStart);
        this.own = wanted.withFeatureLevel(SharedSettings.LEVEL_MIN);
    }

    /** A new incarnation begins with this core. */
    public void setCore(EnsembleMember next) {
        core = next;
        publish();
    }

    /** Sets what this server's configuration asks for. To be called before the start, and again when it changes. */
    public void configure(SharedSettings configured, Activation asked) {
        wanted = configured;
        activation = asked;
        own = configured.withFeatureLevel(SharedSettings.LEVEL_MIN).withFsyncPolicy(policyAtStart);
        listener.accept(inForce());
        publish();
    }

    /** Sets an entry of the {@link ServerSettings#details} that the other servers receive. */
    public void announce(String key, String value) {
        details.put(key, value);
        publish();
    }

    /** What the configuration of a server asks for; null if it is unreachable. */
    public @Nullable ServerSettings announced(int serverId) {
        return core == null ? null : core.settingsOf(serverId);
    }

    private void publish() {
        if (core != null) {
            core.handle(new Input.Configure(new ServerSettings(wanted, activation, details)));
            if (core.isRunning()) {
                scheduleTurn.run();
            }
        }
    }

    /** The requests that are applied from now on belong to {@code view}, which may be null for none. */
    public void enter(@Nullable ViewRecord view) {
        replicated = view == null ? null : view.settings();
        listener.accept(inForce());
    }

    /** The settings for the requests that are applied now; at feature level 1, this server's own. */
    public SharedSettings inForce() {
        return replicated == null ? own : replicated;
    }
}
