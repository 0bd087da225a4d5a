package org.lockstep.server.sessions;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.stats.SessionDetails;
import org.lockstep.wire.Paths;

/** Which sessions an operator asks for. */
@NullMarked
public sealed interface SessionFilter {
    /** The live ones. */
    record All() implements SessionFilter {}

    record ById(long sessionId) implements SessionFilter {}

    /** The owners of an ephemeral znode, or of a znode's children. */
    record ByPath(String path) implements SessionFilter {}

    /** @param port 0 for any */
    record ByAddress(String host, int port) implements SessionFilter {
        private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):([0-9]{1,5})");

        private static @Nullable ByAddress parse(String text) {
            Matcher withPort = WITH_PORT.matcher(text);
            boolean hasPort = withPort.matches();
            InetAddress address = NetUtil.createInetAddressFromIpAddressString(hasPort ? withPort.group(1) : text);
            return address == null
                    ? null
                    : new ByAddress(address.getHostAddress(), hasPort ? Integer.parseInt(withPort.group(2)) : 0);
        }

        boolean matches(SessionDetails session) {
            String known = session.host();
            SessionDetails.Client client = session.client();
            boolean hasHost = known != null && (known.equals(host) || known.startsWith(host + "%"));
            return hasHost && (port == 0 || client != null && client.port() == port);
        }
    }

    /** Tells the kinds apart by their form, and looks up no name. Returns null if {@code text} is none of them. */
    static @Nullable SessionFilter parse(String text) {
        if (text.isEmpty()) {
            return new All();
        }
        if (text.startsWith("/")) {
            return Paths.isValid(text) ? new ByPath(text) : null;
        }
        Long id = parseId(text.strip());
        return id == null ? ByAddress.parse(text.strip()) : new ById(id);
    }

    /** Hexadecimal if it has the prefix {@code 0x} or a letter, and otherwise decimal. Null if it is no id. */
    static @Nullable Long parseId(String text) {
        try {
            if (text.matches("-?[0-9]+")) {
                return text.startsWith("-") ? Long.parseLong(text) : Long.parseUnsignedLong(text);
            }
            return Long.parseUnsignedLong(text.replaceFirst("^0[xX]", ""), 16);
        } catch (NumberFormatException e) {
            return null;
        }
    }

    static String format(long sessionId) {
        return "0x" + Long.toHexString(sessionId);
    }
}
