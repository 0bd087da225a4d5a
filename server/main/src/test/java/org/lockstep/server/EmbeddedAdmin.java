package org.lockstep.server;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.AdminConfig;
import org.lockstep.server.ensemble.EmbeddedEnsemble;
import org.lockstep.server.http.AdminServer;
import org.lockstep.wire.door.FreePorts;

/** The admin server of an embedded server. Its port stays open, and says "not serving" while that server is down. */
public final class EmbeddedAdmin implements Facts {
    private final EmbeddedEnsemble ensemble;
    private final int id;

    public EmbeddedAdmin(EmbeddedEnsemble ensemble, int id) {
        this.ensemble = ensemble;
        this.id = id;
    }

    /** Returns {@code HOST:PORT}. It knows nothing of the server's past, like that of a new process. */
    public static String open(EmbeddedEnsemble ensemble, int id) {
        return open(new EmbeddedAdmin(ensemble, id));
    }

    public static String open(Facts facts) {
        int port = FreePorts.next();
        AdminServer.open(
                new AdminConfig(
                        true,
                        null,
                        true,
                        false,
                        List.of("127.0.0.1"),
                        false,
                        port,
                        "/commands",
                        60_000,
                        false,
                        "",
                        0,
                        false,
                        null),
                facts,
                "");
        return "127.0.0.1:" + port;
    }

    @Override
    public <T> T ask(Function<ServerFacts, T> question) {
        LockstepServer server = ensemble.server(id);
        return server == null ? null : server.ask(question);
    }

    @Override
    public long standsStillMillis() {
        return 0;
    }

    @Override
    public void onNote(BiConsumer<Integer, byte[]> listener) {
        // only the web page uses notes
    }
}
