package org.lockstep.migration;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.migration.MigrationRequest;
import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.wire.Dialer;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.ClientLink;

/**
 * Sends the requests of a migration to the new ensemble, in order, whichever of its servers is there. What is not answered when a
 * connection breaks is sent again over the next one: the second time it does nothing. One thread.
 */
final class MigrationLink implements Closeable {
    private static final int UNANSWERED_BYTES_MAX = 2 << 20;
    static final int PAUSE_MILLIS = 100;
    private static final int TELL_MILLIS = 10_000;
    /** A request that breaks the connection so often is too large for the servers. */
    private static final int BREAKS_MAX = 5;
    private static final int USUAL_REQUEST_BYTES_MAX = 1_000_000;

    private final Dialer dialer;
    private final List<InetSocketAddress> servers;
    private final String auth;
    private final int patienceMillis;
    private final Consumer<String> out;
    private final Deque<byte[]> unanswered = new ArrayDeque<>();
    private long unansweredBytes;
    private MigrationStatus status;
    private ClientLink link;
    private int next;
    private int breaks;

    /**
     * Connects with the first request.
     *
     * @param auth the super user and its password, with a colon between them
     * @param patienceMillis how long to look for a server before it is given up
     * @param out is told what it waits for
     */
    MigrationLink(Dialer dialer, List<InetSocketAddress> servers, String auth, int patienceMillis, Consumer<String> out) {
        this.dialer = dialer;
        this.servers = servers;
        this.auth = auth;
        this.patienceMillis = patienceMillis;
        this.out = out;
    }

    /** For the migration's other connections, to either ensemble. */
    Dialer dialer() {
        return dialer;
    }

    /** Sends a request; waits only when too much is under way. */
    void send(byte[] request) {
        unanswered.add(request);
        unansweredBytes += request.length;
        try {
            if (link != null) {
                link.send(OpCode.MIGRATE, request);
            }
        } catch (IOException e) {
            drop();
        }
        while (link == null || unansweredBytes > UNANSWERED_BYTES_MAX && unanswered.size() > 1) {
            takeAnswer();
        }
    }

    /** Waits until everything is answered; returns where the migration is then. */
    MigrationStatus flush() {
        while (!unanswered.isEmpty()) {
            takeAnswer();
        }
        return status;
    }

    MigrationStatus call(byte[] request) {
        send(request);
        return flush();
    }

    MigrationStatus status() {
        return call(new MigrationRequest().status());
    }

    private void takeAnswer() {
        try {
            if (link == null) {
                reconnect();
            }
            ClientLink.Answer answer = link.receive();
            if (answer.error() != ErrorCode.OK) {
                refused(answer.error());
            }
            status = MigrationStatus.read(answer.body());
            unansweredBytes -= unanswered.remove().length;
            breaks = 0;
        } catch (MalformedRecordException e) {
            throw new ZooKeeperDataException("the new servers run an incompatible Lockstep release: " + e.getMessage());
        } catch (IOException e) {
            drop();
            if (++breaks > BREAKS_MAX && unanswered.peek().length > USUAL_REQUEST_BYTES_MAX) {
                throw new ZooKeeperDataException("a znode needs a request of " + unanswered.peek().length
                        + " bytes, and the new servers close the connection; raise jute.maxbuffer in their zoo.cfg");
            }
        }
    }

    private void refused(int error) throws IOException {
        if (error == ErrorCode.SESSION_EXPIRED || error == ErrorCode.SESSION_MOVED) {
            throw new IOException("the session has expired or moved");
        }
        unanswered.clear();
        unansweredBytes = 0;
        drop();
        throw new MigrationRefusedException(error, switch (error) {
            case ErrorCode.NO_AUTH -> "the new servers rejected the super user's password; to use it, add this line to the zoo.cfg of each, and"
                    + " restart them\n"
                    + "  DigestAuthenticationProvider.superDigest=" + DigestAuth.idOf(auth.getBytes(StandardCharsets.UTF_8), "SHA1");
            case ErrorCode.NOT_EMPTY -> "the new ensemble already has znodes; live migration needs an empty ensemble";
            case ErrorCode.SYSTEM_ERROR -> "a disk of the new ensemble is nearly full (see its log); free some space and try again";
            case ErrorCode.UNIMPLEMENTED -> "the new servers run a release without live migration";
            default -> "the migration is not in the expected state (error " + error + "); see zkMigrate.sh status";
        });
    }

    private void reconnect() throws IOException {
        long begunNanos = System.nanoTime();
        int toldMillis = 0;
        while (link == null) {
            InetSocketAddress server = servers.get(next++ % servers.size());
            try {
                ClientLink made = new ClientLink(dialer.forPassword(), server, true);
                made.authenticate(auth);
                link = made;
            } catch (IOException e) {
                int waitedMillis = (int) ((System.nanoTime() - begunNanos) / 1_000_000);
                if (waitedMillis > patienceMillis) {
                    throw new ZooKeeperDataException("cannot connect to any of the new servers: " + servers + " (" + e.getMessage() + ")");
                }
                if (waitedMillis > toldMillis + TELL_MILLIS) {
                    toldMillis = waitedMillis;
                    out.accept("Waiting for one of the new servers: " + servers + " (" + e.getMessage() + ")");
                }
                pause();
            }
        }
        for (byte[] request : unanswered) {
            link.send(OpCode.MIGRATE, request);
        }
    }

    static void pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ZooKeeperDataException("interrupted");
        }
    }

    private void drop() {
        if (link != null) {
            link.abort();
            link = null;
        }
    }

    @Override
    public void close() {
        if (link != null) {
            link.close();
        }
    }
}
