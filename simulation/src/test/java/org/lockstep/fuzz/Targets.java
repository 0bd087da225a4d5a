package org.lockstep.fuzz;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.lockstep.ensemble.codec.MessageTarget;
import org.lockstep.ensemble.codec.RecordTarget;
import org.lockstep.ensemble.tcp.PeerTarget;
import org.lockstep.frontend.ClientTarget;
import org.lockstep.replica.SlotTarget;
import org.lockstep.replica.catchup.BulkTarget;
import org.lockstep.server.config.ConfigTarget;
import org.lockstep.server.sasl.ProofTarget;
import org.lockstep.state.NodeTarget;
import org.lockstep.store.StateCopyTarget;
import org.lockstep.zkfiles.SnapshotTarget;
import org.lockstep.zkfiles.TransactionsTarget;

/** All targets by the names that the corpus and {@code simulation/fuzz.sh} have for them. */
final class Targets {
    static final Map<String, Supplier<Target>> ALL = new TreeMap<>(Map.ofEntries(
            Map.entry("client", ClientTarget::new),
            Map.entry("peer", PeerTarget::new),
            Map.entry("message", MessageTarget::new),
            Map.entry("record", RecordTarget::new),
            Map.entry("bulk", BulkTarget::new),
            Map.entry("slot", SlotTarget::new),
            Map.entry("node", NodeTarget::new),
            Map.entry("state-copy", StateCopyTarget::new),
            Map.entry("proof", ProofTarget::new),
            Map.entry("config", ConfigTarget::new),
            Map.entry("snapshot", SnapshotTarget::new),
            Map.entry("transactions", TransactionsTarget::new)));

    private Targets() {}

    static Target named(String name) {
        Supplier<Target> target = ALL.get(name);
        if (target == null) {
            throw new IllegalArgumentException("no target " + name + ", there are " + ALL.keySet());
        }
        return target.get();
    }
}
