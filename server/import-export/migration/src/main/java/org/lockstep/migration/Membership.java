package org.lockstep.migration;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.wire.Dialer;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.IoErrors;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.io.ClientLink;

/**
 * Reads and changes the server list of a running ensemble. Each method returns the resulting list, and throws
 * {@link IOException} if no server can be reached or the ensemble refuses.
 */
@NullMarked
public final class Membership {
    private static final long ANY_VERSION = -1;

    private final Dialer dialer;
    private final List<InetSocketAddress> servers;

    /** Uses the first of these client ports that accepts a session. */
    public Membership(Dialer dialer, List<InetSocketAddress> servers) {
        this.dialer = dialer;
        this.servers = List.copyOf(servers);
    }

    /** The contents of {@code /zookeeper/config}, which are empty on a standalone server. */
    public String list() throws IOException {
        try (ClientLink link = connect(dialer)) {
            return listIn(link.getConfig());
        }
    }

    /** Adds or replaces servers, given as {@code server.N=...} lines. {@code auth} is {@code super:PASSWORD}. */
    public String add(List<String> lines, String auth) throws IOException {
        return reconfig(String.join(",", lines), null, auth);
    }

    /** Removes the servers with these ids. {@code auth} is {@code super:PASSWORD}. */
    public String remove(List<String> ids, String auth) throws IOException {
        return reconfig(null, String.join(",", ids), auth);
    }

    private String reconfig(@Nullable String joining, @Nullable String leaving, String auth) throws IOException {
        try (ClientLink link = connect(dialer.forPassword())) {
            if (link.authenticate(auth) != ErrorCode.OK) {
                throw new IOException("the server does not accept digest authentication");
            }
            JuteWriter request = new JuteWriter().writeString(joining).writeString(leaving);
            link.send(
                    OpCode.RECONFIG,
                    request.writeString(null).writeLong(ANY_VERSION).toByteArray());
            return listIn(link.receive());
        }
    }

    private ClientLink connect(Dialer through) throws IOException {
        IOException last = new IOException("no address given");
        for (InetSocketAddress address : servers) {
            try {
                return new ClientLink(through, address, false);
            } catch (IOException e) {
                String name = address.getHostString() + ':' + address.getPort();
                String reason = IoErrors.reason(e);
                last = new IOException("cannot connect to " + name + " (" + reason + ")", e);
            }
        }
        throw last;
    }

    private static String listIn(ClientLink.Answer response) throws IOException {
        if (response.error() != ErrorCode.OK) {
            throw new IOException(explain(response.error()));
        }
        try {
            return response.text();
        } catch (MalformedRecordException e) {
            throw new IOException("malformed response: " + e.getMessage(), e);
        }
    }

    private static String explain(int error) {
        return switch (error) {
            case ErrorCode.RECONFIG_DISABLED ->
                "reconfiguration is disabled; add reconfigEnabled=true to each server's zoo.cfg, and restart them";
            case ErrorCode.UNIMPLEMENTED ->
                "a standalone server cannot be reconfigured; add standaloneEnabled=false and a server.N line to its zoo.cfg";
            case ErrorCode.RECONFIG_IN_PROGRESS -> "another reconfiguration is in progress";
            case ErrorCode.NEW_CONFIG_NO_QUORUM ->
                "the new configuration would have no quorum; start the new servers first, each with the current servers and itself in its zoo.cfg";
            case ErrorCode.NO_AUTH ->
                "the servers rejected the super user's password; check DigestAuthenticationProvider.superDigest";
            case ErrorCode.BAD_ARGUMENTS -> "the change is invalid; the server's log gives the reason";
            default -> "the request failed with error " + error;
        };
    }
}
