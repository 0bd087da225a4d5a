package org.lockstep.cli;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.cli.status.Ports;

/**
 * An admin server, named by its own port or by its server's client port. It is looked up on use, because a server may
 * be down when a long-running command starts. Thread-safe.
 */
@NullMarked
final class AdminAddress {
    static final String OPTION_HELP =
            "Client ports or admin ports. Put https:// in front of an admin port that uses TLS.";
    static final String ADVICE =
            "check that the server is running; for a port with TLS, give the admin server as http[s]://HOST:PORT";

    private final String given;
    private volatile @Nullable String found;

    /** @param given {@code HOST:PORT}, or the admin server's {@code http[s]://HOST:PORT} */
    AdminAddress(String given) {
        this.given = given.replaceFirst("/$", "");
        found = given.matches("https?://.*") ? this.given : null;
    }

    /** Returns {@code http[s]://HOST:PORT}. A port of an unknown kind is tried as an admin port. */
    String url() throws IOException {
        String url = found;
        if (url == null) {
            Ports.Kind kind = Ports.kindOf(given);
            url = kind == Ports.Kind.CLIENT ? Ports.adminUrlOf(given) : "http://" + given;
            if (kind != Ports.Kind.UNKNOWN) {
                found = url;
            }
        }
        return url;
    }

    @Override
    public String toString() {
        return given;
    }
}
