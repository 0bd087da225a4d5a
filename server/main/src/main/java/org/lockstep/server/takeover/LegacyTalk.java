package org.lockstep.server.takeover;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.server.ExitCode;
import org.lockstep.server.StartException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.process.PeerPortError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Servers that start where ZooKeeper ran tell each other how far it had come, on the ports on which they talk later. Each passes on all
 * that it knows. Nobody goes on before everybody has written down everything: from then on all decide alike, whoever dies.
 *
 * <p>A message has the head of a hello ({@code ensemble.tcp}) with a version that no server speaks. So one that serves already
 * refuses it, in the form that all versions share.
 */
final class LegacyTalk implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LegacyTalk.class);
    private static final byte[] MAGIC = "LOCKSTEP".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 0x5a4b;
    static final int TIMEOUT_MILLIS = 1000;
    private static final int PAUSE_MILLIS = 100;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Writes down what is agreed on. */
    interface Memory {
        void store(Legacies all, int featureLevel) throws IOException;
    }

    private final EnsembleConfig ensemble;
    private final int self;
    private final Set<Integer> voters;
    private final List<PeerAddress> others;
    private final Memory memory;
    private final ServerSocket door;
    private final Thread answering;
    private final SortedMap<Integer, Legacy> known = new TreeMap<>();
    /** Who has written down everything. */
    private final Set<Integer> ready = new TreeSet<>();
    /** The highest that all known servers allow. It travels with their progress, so it is final once all are known. */
    private int featureLevel;
    private String dispute;

    /**
     * Begins to answer the others.
     *
     * @param stored what this server has written down before, in an attempt that was interrupted; else null
     * @param featureLevel the highest that this server and those in {@code stored} allow
     */
    LegacyTalk(EnsembleConfig ensemble, Legacy own, Legacies stored, int featureLevel, Memory memory) throws StartException {
        this.ensemble = ensemble;
        this.self = own.serverId();
        this.voters = new TreeSet<>(ensemble.voterIds());
        this.others = ensemble.peers().stream().filter(peer -> voters.contains(peer.serverId())).toList();
        this.featureLevel = featureLevel;
        this.memory = memory;
        known.put(self, own);
        if (stored != null) {
            known.putAll(stored.byServer());
            ready.add(self);
        }
        try {
            door = new ServerSocket();
            door.setReuseAddress(true);
            InetSocketAddress address = ensemble.peerBindAddress();
            door.bind(address.isUnresolved() ? new InetSocketAddress(address.getHostString(), address.getPort()) : address);
        } catch (IOException e) {
            throw PeerPortError.of(ensemble, e);
        }
        answering = new Thread(this::answerAll, "lockstep-takeover");
        answering.setDaemon(true);
        answering.start();
    }

    /**
     * Returns what all have agreed on, as soon as all are there. Until {@link #close} others are answered.
     *
     * @param yields whether to return null, instead of failing, if another server runs with a data directory
     */
    Legacies agree(boolean yields) throws IOException, StartException {
        long reportedNanos = System.nanoTime();
        while (true) {
            storeIfWhole();
            for (PeerAddress other : others) {
                if (asksInVain(other)) {
                    return yields ? agreed() : settled(other);
                }
            }
            if (yields && PeerProbe.findsRunningVoter(ensemble)) {
                return agreed();
            }
            synchronized (this) {
                if (dispute != null) {
                    throw new StartException(ExitCode.UNABLE_TO_ACCESS_DATADIR, dispute, null);
                }
                if (ready.containsAll(voters)) {
                    return new Legacies(known);
                }
                if (System.nanoTime() - reportedNanos > REPORT_NANOS) {
                    reportedNanos = System.nanoTime();
                    Set<Integer> missing = new TreeSet<>(voters);
                    missing.removeAll(known.keySet());
                    LOG.info(yields ? "This server has only a snapshot, and waits for a server with data or for all voters; missing: {}. If "
                            + "they are gone for good, stop this server and run zkServer.sh recover (docs/tasks/recovery.md)"
                            : "Waiting for all servers before taking over the newest ZooKeeper data; missing: {}. Stop ZooKeeper on "
                            + "those machines and start Lockstep there, with their own version-2 directory or a copy "
                            + "from another server. In Kubernetes, replace all pods at once, with podManagementPolicy: Parallel", missing);
                }
            }
            pause();
        }
    }

    /** After {@link #agree}: the highest feature level that all voters allow. */
    synchronized int featureLevel() {
        return featureLevel;
    }

    private synchronized void storeIfWhole() throws IOException {
        if (!ready.contains(self) && known.keySet().containsAll(voters)) {
            memory.store(new Legacies(known), featureLevel);
            ready.add(self);
        }
    }

    /** Null until this server has written down everything. */
    private synchronized Legacies agreed() {
        return ready.contains(self) ? new Legacies(known) : null;
    }

    /** {@code other} serves already: it waited until everybody was ready, this server among them; or it knows nothing of all this. */
    private synchronized Legacies settled(PeerAddress other) throws StartException {
        if (ready.contains(self)) {
            return new Legacies(known);
        }
        throw new StartException(ExitCode.UNABLE_TO_ACCESS_DATADIR, "server " + other.serverId() + " is already serving and did "
                + "not wait for the ZooKeeper data in this dataDir: move version-2 away to join it without that data; or stop all "
                + "servers, copy version-2 to those that have none, and move lockstep-3 away on all", null);
    }

    /** Tells {@code other} what is known here, and takes what it answers; true when it serves already. */
    private boolean asksInVain(PeerAddress other) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(other.host(), other.port()), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            send(socket);
            return !receive(socket);
        } catch (IOException e) {
            LOG.debug("Server {} does not respond", other.serverId(), e);
            return false;
        }
    }

    private void answerAll() {
        while (!door.isClosed()) {
            try (Socket socket = door.accept()) {
                socket.setSoTimeout(TIMEOUT_MILLIS);
                if (receive(socket)) {
                    send(socket);
                }
            } catch (SocketException e) {
                LOG.debug("The takeover connection was closed", e);
            } catch (IOException e) {
                LOG.debug("The peer is not a server that is taking over ZooKeeper's data", e);
            }
        }
    }

    private void send(Socket socket) throws IOException {
        byte[] text;
        synchronized (this) {
            String readyIds = String.join(",", ready.stream().map(String::valueOf).toList());
            text = (self + ";" + new Legacies(known) + ";" + readyIds + ";" + featureLevel).getBytes(StandardCharsets.US_ASCII);
        }
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.write(head(text.length));
        out.write(text);
        out.flush();
    }

    static byte[] head(int textBytes) {
        return ByteBuffer.allocate(MAGIC.length + 2 * Short.BYTES).put(MAGIC).putShort((short) VERSION).putShort((short) textBytes).array();
    }

    /** False when a server answers that speaks the usual protocol. */
    private boolean receive(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
            throw new IOException("the peer does not speak the takeover protocol");
        }
        if (in.readUnsignedShort() != VERSION) {
            return false;
        }
        byte[] text = new byte[in.readUnsignedShort()];
        in.readFully(text);
        try {
            learn(new String(text, StandardCharsets.US_ASCII).split(";", -1));
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
            throw new IOException("corrupt takeover message", e);
        }
        return true;
    }

    private synchronized void learn(String[] parts) {
        int from = Integer.parseInt(parts[0]);
        Legacies told = Legacies.parse(parts[1]);
        Set<Integer> toldReady = new TreeSet<>();
        for (String id : parts[2].isEmpty() ? new String[0] : parts[2].split(",")) {
            toldReady.add(Integer.parseInt(id));
        }
        featureLevel = Math.min(featureLevel, Integer.parseInt(parts[3]));
        if (ready.contains(self)) {
            if (toldReady.contains(from) && !told.equals(new Legacies(known))) {
                dispute = "server " + from + " has recorded a different takeover of ZooKeeper's data (" + told
                        + ") from this server's (" + new Legacies(known) + "): stop all servers, delete the file "
                        + TakeoverNote.FILE + " in each dataDir, and start them again";
            }
        } else {
            told.byServer().forEach((id, each) -> {
                if (voters.contains(id) && id != self) {
                    known.merge(id, each, (old, now) -> id == from ? now : old);
                }
            });
        }
        ready.addAll(toldReady);
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("stopped while waiting for the other servers", e);
        }
    }

    @Override
    public void close() throws IOException {
        door.close();
        try {
            answering.join(TIMEOUT_MILLIS); // the port is free only when nobody waits at it any more
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
