package org.lockstep.ensemble.tcp;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.lockstep.ensemble.codec.ProtocolVersions;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.ForeignServer;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.ensemble.core.ViewRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transport over TCP. {@link #open} and {@link #close} may be called from any thread; everything else on the event loop,
 * where the listener is called, too.
 */
public final class TcpTransport implements Transport {
    private static final Logger LOG = LoggerFactory.getLogger(TcpTransport.class);
    private static final long TICK_MILLIS = 500;

    private final EventLoop loop;
    private final Door door;
    private final MemberId self;
    private TcpOptions options;
    private final RandomGenerator random;
    private final TransportListener listener;
    private final Frames frames;
    private final RateLimitedLog rareLog = new RateLimitedLog(LOG);
    private final Map<Integer, Peer> peers = new TreeMap<>();
    private Peer[] peerList;
    private List<PeerAddress> dialable;
    private final CopyGuard copies = new CopyGuard(this);
    private final Map<Integer, AddressHint> unusedHints = new LinkedHashMap<>();
    private final Arrivals arrivals = new Arrivals();
    private UUID ensembleId;
    private String origin;
    private int featureLevel = SharedSettings.LEVEL_OLDEST_SERVED;
    private PeerConnection heardLast;
    private ViewRecord view;
    private ScheduledFuture<?> ticker;
    private long tickedAt;
    private volatile boolean closed;

    private TcpTransport(EventLoop loop, Door door, MemberId self, UUID ensembleId, TcpOptions options, RandomGenerator random,
            TransportListener listener) {
        this.loop = loop;
        this.door = door;
        this.self = self;
        this.ensembleId = ensembleId;
        this.options = options;
        this.random = random;
        this.listener = listener;
        this.frames = new Frames(PooledByteBufAllocator.DEFAULT, options.frameBytesMax(),
                options.security() != null && options.security().joinsFrames());
        dialable = options.filter().dialable(options.peers());
        for (PeerAddress peer : dialable) {
            peers.put(peer.serverId(), new Peer(this, peer));
        }
        peerList = peers.values().toArray(Peer[]::new);
    }

    /**
     * Opens the door and begins to connect to all peers. Not to be called on the event loop.
     *
     * @param loop where everything runs and the listener is called
     * @param self this process; its server id is that of {@code options.self()}
     * @param ensembleId the ensemble that this server's disk belongs to, or null when it does not know yet
     * @param random draws the jitter of reconnecting
     * @throws IOException when the door cannot be opened; the message names the address
     */
    public static TcpTransport open(EventLoop loop, MemberId self, UUID ensembleId, TcpOptions options, RandomGenerator random,
            TransportListener listener) throws IOException {
        return open(loop, self, ensembleId, options, random, listener, opened -> { });
    }

    /** @param before is given the transport on the event loop, before the listener hears of anything */
    public static TcpTransport open(EventLoop loop, MemberId self, UUID ensembleId, TcpOptions options, RandomGenerator random,
            TransportListener listener, Consumer<TcpTransport> before) throws IOException {
        Door door = Door.open(loop, options);
        TcpTransport transport = new TcpTransport(loop, door, self, ensembleId, options, random, listener);
        loop.submit(() -> {
            before.accept(transport);
            transport.begin();
        }).syncUninterruptibly();
        return transport;
    }

    /**
     * This process goes on as another incarnation: closes all connections, calls the old listener back no more, and begins anew
     * behind the same door. On the event loop.
     */
    public TcpTransport reincarnate(MemberId newSelf, UUID newEnsembleId, TransportListener newListener) {
        closeConnections(true);
        TcpTransport next = new TcpTransport(loop, door, newSelf, newEnsembleId, options, random, newListener);
        next.featureLevel = featureLevel;
        next.origin = origin;
        next.begin();
        return next;
    }

    /**
     * Other servers find this one at another address from here on; connections stay. Not on the event loop.
     *
     * @throws IOException when it cannot listen there: it does where it did
     */
    public void moveTo(PeerAddress address) throws IOException {
        door.moveTo(loop, options.withSelf(address));
        execute(() -> options = options.withSelf(address));
    }

    private void begin() {
        tickedAt = System.nanoTime();
        // On multiples of the period, like the loop's other timers, so that they share a wake-up.
        long period = tickNanos();
        ticker = loop.scheduleAtFixedRate(this::tick, period - Math.floorMod(loop.ticker().nanoTime(), period), period, TimeUnit.NANOSECONDS);
        peers.values().forEach(Peer::dial);
        door.setOwner(this);
    }

    /** The other configured servers. */
    public List<PeerAddress> peers() {
        return options.peers();
    }

    /** The port on which this server listens; tells it when 0 was asked for. */
    public int port() {
        return door.port();
    }

    /** Present if this server listens on loopback, and cannot reach a peer on another host. */
    public Optional<LoopbackListener> loopbackListener() {
        return peers.values().stream()
                .flatMap(peer -> LoopbackListener.of(options.self().host(), door.ip(), peer.unreachableAt()).stream()).findFirst();
    }

    /** The listed servers that have answered as servers of another ensemble, and have not connected since. */
    public List<ForeignServer> foreignServers() {
        return peers.values().stream().map(Peer::foreign).filter(Objects::nonNull).toList();
    }

    /** Sets the {@link ForeignServer#origin} that servers of other ensembles are told. */
    public void setOrigin(String value) {
        origin = value;
    }

    /** The IP address at the other end of the connection to a peer; null if there is no connection. */
    public InetAddress remoteIp(int serverId) {
        PeerConnection connection = peer(serverId).connection();
        return connection == null ? null : Sockets.remoteIp(connection.channel());
    }

    /** A message has come on {@code connection}. */
    void heard(PeerConnection connection) {
        heardLast = connection;
    }

    @Override
    public void send(int serverId, Message message) {
        if (message instanceof Message.Transfer) {
            throw new IllegalArgumentException("a transfer must be sent as a stream");
        }
        PeerConnection connection = peer(serverId).connection();
        if (connection != null) {
            connection.send(message);
        }
    }

    /**
     * Queues what the peer's {@link SideListener} is to hear, behind the messages sent before; {@link #flush} sends it. It is
     * dropped as messages are, and by a peer that has no such listener.
     *
     * @throws IllegalArgumentException when it is larger than a frame may be
     */
    public void sendSide(int serverId, byte[] content) {
        PeerConnection connection = peer(serverId).connection();
        if (connection != null) {
            frames.begin(Frames.SIDE);
            connection.sendSide(frames.frame(content));
        }
    }

    /** Closes the connection with a peer, if there is one, for the reason given; it is made anew as any that was lost. */
    public void disconnect(int serverId, String why) {
        PeerConnection connection = peer(serverId).connection();
        if (connection != null) {
            connection.end(why);
        }
    }

    /** The way to this server; one that leads nowhere when it is none of the others any more. */
    Peer peer(int serverId) {
        if (serverId == self.serverId()) {
            throw new IllegalArgumentException("server " + serverId + " cannot be its own peer");
        }
        Peer peer = peers.get(serverId);
        return peer == null ? new Peer(this, new PeerAddress(serverId, "nowhere", 0)) : peer;
    }

    @Override
    public void setPeers(List<PeerAddress> others) {
        options = options.withPeers(others);
        updateDialable();
    }

    private void updateDialable() {
        List<PeerAddress> others = options.filter().dialable(options.peers());
        if (closed || others.equals(dialable)) {
            return;
        }
        dialable = others;
        Map<Integer, Peer> gone = new TreeMap<>(peers);
        for (PeerAddress other : others) {
            Peer known = gone.remove(other.serverId());
            if (known == null) {
                Peer added = new Peer(this, other);
                peers.put(other.serverId(), added);
                added.dial();
                AddressHint hint = unusedHints.remove(other.serverId());
                if (hint != null) {
                    added.onHint(hint.ip());
                }
            } else {
                known.setAddress(other);
            }
        }
        peerList = peers.values().toArray(Peer[]::new);
        gone.values().forEach(Peer::unlist);
        LOG.info("The other servers are {}", others);
    }

    /** Drops a guest that has no connection. */
    void forget(Peer guest) {
        peers.remove(guest.serverId());
        peerList = peers.values().toArray(Peer[]::new);
        guest.close(true);
    }

    @Override
    public void flush() {
        if (heardLast != null) {
            heardLast.flush(); // who spoke waits for an answer; a write to a socket takes as long as a third of the way there
            heardLast = null;
        }
        for (Peer peer : peerList) {
            PeerConnection connection = peer.connection();
            if (connection != null) {
                connection.flush();
            }
        }
        frames.forget();
    }

    @Override
    public void beginView(ViewRecord next) {
        view = next;
    }

    /** Whether that server is a member of the last view that this process has taken part in, or has left. */
    boolean isMember(int serverId) {
        return view != null && view.members().stream().anyMatch(member -> member.serverId() == serverId);
    }

    @Override
    public void setEnsembleId(UUID value) {
        if (value.equals(ensembleId)) {
            return;
        }
        if (ensembleId != null) {
            throw new IllegalStateException("this server belongs to ensemble " + ensembleId + " and cannot join " + value);
        }
        ensembleId = value;
        for (Peer peer : peers.values()) {
            if (peer.connection() != null) {
                tellEnsemble(peer.connection());
            }
        }
    }

    @Override
    public void setFeatureLevel(int level) {
        if (level <= featureLevel) {
            return;
        }
        featureLevel = level;
        for (Peer peer : peerList) {
            PeerConnection connection = peer.current();
            if (connection != null && connection.version() < ProtocolVersions.neededAt(level)) {
                connection.end(tooOld(connection.version()));
            }
        }
    }

    /** Why no version suits both this server and the speaker of {@code hello}; null if one does. */
    String versionObjection(Hello hello) {
        int needed = ProtocolVersions.neededAt(featureLevel);
        if (hello.newest() < needed && needed > ProtocolVersions.OLDEST) {
            return tooOld(hello.newest()); // also for the lower version with which a refused 0.9.0 tries again
        }
        return hello.oldest() > ProtocolVersions.NEWEST || hello.newest() < needed ? Hello.mismatch(hello.oldest(), hello.newest()) : null;
    }

    private String tooOld(int version) {
        return "protocol version " + version + " is too old for feature level " + featureLevel + ": upgrade the older server";
    }

    void tellEnsemble(PeerConnection connection) {
        if (ensembleId != null) {
            frames.begin(Frames.ENSEMBLE).putUuid(ensembleId);
            connection.sendNow(frames.frame());
            checkEnsemble(connection);
        }
    }

    /** Tells a newly connected server where the other connected ones are, and tells them where it is. */
    void introduce(PeerConnection newcomer) {
        for (Peer peer : peerList) {
            PeerConnection other = peer.connection();
            if (other != null && other != newcomer) {
                AddressHint.send(frames, newcomer, other);
                AddressHint.send(frames, other, newcomer);
            }
        }
    }

    /** Hints from guests are ignored. One about an unlisted server is kept, because that server may be about to be added. */
    void onHint(Peer sender, AddressHint hint) {
        if (sender.isGuest()) {
            return;
        }
        Peer subject = peers.get(hint.serverId());
        if (subject != null) {
            subject.onHint(hint.ip());
            return;
        }
        unusedHints.put(hint.serverId(), hint);
        if (unusedHints.size() > GUESTS_MAX) {
            unusedHints.remove(unusedHints.keySet().iterator().next());
        }
    }

    void checkEnsemble(PeerConnection connection) {
        if (isForeign(connection.peerEnsembleId())) {
            peer(connection.member().serverId()).setForeign(connection.peerEnsembleId());
            connection.end("it belongs to another ensemble, " + connection.peerEnsembleId());
        }
    }

    private boolean isForeign(UUID theirs) {
        return ensembleId != null && theirs != null && !theirs.equals(ensembleId);
    }

    @Override
    public BulkSender openBulk(int serverId, byte[] head, BulkSender.Listener sender) {
        if (head.length > BulkSender.HEAD_BYTES_MAX) {
            throw new IllegalArgumentException("a stream header of " + head.length + " bytes exceeds the limit of "
                    + BulkSender.HEAD_BYTES_MAX);
        }
        BulkOut stream = new BulkOut(this, peer(serverId), head, sender);
        stream.begin();
        return stream;
    }

    @Override
    public boolean sendShortStream(int serverId, byte[] head, byte[] chunk) {
        return ShortStream.send(frames, peer(serverId).connection(), head, chunk);
    }

    /** A connection has come through the door. */
    void arrived(Channel channel) {
        if (closed) {
            channel.close();
            return;
        }
        admit(channel);
        if (options.security() != null) {
            options.security().guardArrival(channel);
        }
        channel.pipeline().addLast(new Arrival(this));
    }

    /** Counts a connection that belongs to no peer. */
    private void admit(Channel channel) {
        Channel displaced = arrivals.add(channel);
        if (displaced != null) {
            rareLog.warn("displaced", "Closed the connection from " + Sockets.remote(displaced) + " to the peer port: more than "
                    + Arrivals.MAX + " have not completed the handshake. Allow only the other servers to reach this port");
            displaced.close();
        }
    }

    /** Somebody has said who he is. */
    void greeted(Channel channel, HelloReader reader, Hello hello) {
        arrivals.remove(channel);
        if (!hello.isGreeting()) {
            refuse(channel, Refusal.MALFORMED, "it started the handshake with a reply");
            return;
        }
        int id = hello.member().serverId();
        PeerAddress claimed = claimedAddress(channel, hello);
        if (id == self.serverId()) {
            refuse(channel, hello.member().equals(self) ? Refusal.WRONG_SERVER : Refusal.DUPLICATE_ID, hello.member().equals(self)
                    ? "this server connected to itself at the address of server " + hello.peerId()
                    : "it claims to be server " + id + ", which is this server's id: myid must be unique for each server");
        } else if (claimed == null) {
            refuse(channel, Refusal.UNKNOWN_SERVER, "it claims to be server " + id
                    + ", which is not in the configuration of server " + self.serverId());
        } else if (doubt(channel, claimed) != null) {
            refuse(channel, Refusal.UNPROVEN, "it claims to be server " + id + ", but " + doubt(channel, claimed));
        } else if (isForeign(hello.ensembleId())) {
            refuse(channel, Refusal.OTHER_ENSEMBLE, OtherEnsembleText.write(hello, self.serverId(), ensembleId, origin));
        } else if (versionObjection(hello) != null) {
            refuse(channel, Refusal.OTHER_VERSION, versionObjection(hello));
        } else if (hello.peerId() != self.serverId()) {
            refuse(channel, Refusal.WRONG_SERVER, "server " + id + " tried to connect to server " + hello.peerId()
                    + " but reached server " + self.serverId());
        } else if (LinkProbe.isAskedBy(hello)) {
            welcome(channel, hello);
            admit(channel);
            LinkProbe.echo(channel, reader);
        } else if (hello.kind() == Hello.Kind.BULK) {
            acceptBulk(channel, reader, hello);
        } else if (hello.kind() == Hello.Kind.CALLBACK) {
            acceptCallback(channel, reader, hello);
        } else if (hello.kind() == Hello.Kind.LIFELINE) {
            peers.get(id).acceptLifeline(channel, reader, hello);
        } else if (copies.objectionTo(hello.member()) != null) {
            refuse(channel, Refusal.DUPLICATE_ID, copies.objectionTo(hello.member()));
        } else if (peers.containsKey(id)) {
            peers.get(id).onArrival(channel, reader, hello);
        } else {
            acceptGuest(channel, reader, hello, claimed);
        }
    }

    /** The address that the speaker must authenticate for: the listed one, or a guest's own. Null if there is neither. */
    private PeerAddress claimedAddress(Channel channel, Hello hello) {
        Peer known = peers.get(hello.member().serverId());
        PeerAddress knownAddress = known == null ? null : known.address();
        boolean connectsAsGuest = (hello.kind() == Hello.Kind.ORDER || LinkProbe.isAskedBy(hello)) && (known == null || known.isGuest());
        return connectsAsGuest ? AnnouncedAddress.of(hello, channel).orElse(knownAddress) : knownAddress;
    }

    String doubt(Channel channel, PeerAddress claimed) {
        return options.security() == null ? null : options.security().doubt(channel, claimed);
    }

    private void acceptGuest(Channel channel, HelloReader reader, Hello hello, PeerAddress address) {
        if (peers.values().stream().filter(Peer::isGuest).count() >= GUESTS_MAX) {
            refuse(channel, Refusal.UNKNOWN_SERVER, "server " + self.serverId() + " already has " + GUESTS_MAX
                    + " unlisted servers: add server " + address.serverId() + " by reconfig");
            return;
        }
        Peer guest = Peer.guest(this, address);
        peers.put(address.serverId(), guest);
        peerList = peers.values().toArray(Peer[]::new);
        guest.onArrival(channel, reader, hello);
    }

    /** A connection from the server at {@code address} is being accepted. */
    void tellIfInvited(Hello hello, PeerAddress address) {
        if (ensembleId == null && hello.ensembleId() != null) {
            listener.onInvited(hello.ensembleId(), address);
        }
    }

    private void acceptBulk(Channel channel, HelloReader reader, Hello hello) {
        Peer peer = peers.get(hello.member().serverId());
        PeerConnection connection = peer.connection();
        if (connection == null || !connection.member().equals(hello.member()) || peer.streamCount() >= BulkStream.STREAMS_MAX) {
            HelloReader.refuse(channel, Refusal.NO_STREAM, "streams are accepted only from a connected server, and at most "
                    + BulkStream.STREAMS_MAX + " at a time");
            return;
        }
        new BulkIn(this, peer, channel, hello.member()).begin(reader);
        welcome(channel, hello);
    }

    private void acceptCallback(Channel channel, HelloReader reader, Hello hello) {
        BulkOut stream = peers.get(hello.member().serverId()).streamAwaitingCallback().orElse(null);
        if (stream == null || !stream.isFor(hello.member())) {
            HelloReader.refuse(channel, Refusal.NO_STREAM, "no stream is waiting for this connection");
        } else if (options.security() != null && !options.security().isAsSafeAsDialed(channel)) {
            String why = "it connects without the TLS or SASL that server " + self.serverId() + " uses";
            HelloReader.refuse(channel, Refusal.NO_STREAM, why);
            stream.onCallbackFailed(why);
        } else {
            welcome(channel, hello);
            stream.onWelcome(channel, reader, hello);
        }
    }

    private void welcome(Channel channel, Hello hello) {
        channel.writeAndFlush(Unpooled.wrappedBuffer(hello(Hello.Kind.WELCOME, hello.member().serverId()).encode()));
    }

    /** Says no to whoever has come, and logs it. */
    void refuse(Channel channel, Refusal refusal, String why) {
        logRefused(channel, refusal, why);
        HelloReader.refuse(channel, refusal, why);
    }

    void logRefused(Channel channel, Refusal refusal, String why) {
        String ip = String.valueOf(Sockets.remoteIp(channel));
        rareLog.warn(refusal + ip, "Refused a connection from " + Sockets.remote(channel) + ": " + why + refusal.advice());
    }

    /** What is wrong with the server that has answered at {@code address}, or null. */
    String objection(Hello welcome, PeerAddress address) {
        if (welcome.kind() != Hello.Kind.WELCOME) {
            return "it replied to the handshake with a request";
        }
        if (welcome.member().serverId() != address.serverId()) {
            return "server " + welcome.member().serverId() + " is running at that address";
        }
        if (isForeign(welcome.ensembleId())) {
            return "it belongs to ensemble " + welcome.ensembleId() + ", this server to " + ensembleId;
        }
        return versionObjection(welcome);
    }

    Hello hello(Hello.Kind kind, int peerId) {
        return new Hello(kind, self, peerId, ensembleId, null, null, ProtocolVersions.neededAt(featureLevel), ProtocolVersions.NEWEST,
                options.self());
    }

    private long tickNanos() {
        return TimeUnit.MILLISECONDS.toNanos(Math.min(TICK_MILLIS, options.silenceMillis() / 4));
    }

    private void tick() {
        long now = System.nanoTime();
        long gap = now - tickedAt - tickNanos();
        tickedAt = now;
        long silence = TimeUnit.MILLISECONDS.toNanos(options.silenceMillis());
        // Who slept himself cannot say that others were silent.
        long slept = gap > silence / 4 ? gap : 0;
        for (Peer peer : peerList) {
            if (!closed) {
                peer.checkSilence(now, slept, silence);
            }
            peer.keepLifeline();
        }
        if (!dialable.equals(options.peers())) {
            updateDialable();
        }
    }

    /** Runs {@code task} on the event loop, later; not at all once the loop has ended. */
    void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("The event loop has stopped", e);
        }
    }

    @Override
    public void close() {
        if (loop.inEventLoop()) {
            closeAll();
        } else if (!loop.isShuttingDown()) {
            loop.submit(this::closeAll).syncUninterruptibly();
            door.close().syncUninterruptibly();
        }
    }

    private void closeAll() {
        door.close();
        closeConnections(false);
    }

    /** @param lives whether this process goes on */
    private void closeConnections(boolean lives) {
        if (closed) {
            return;
        }
        closed = true;
        ticker.cancel(false);
        arrivals.closeAll();
        peers.values().forEach(peer -> peer.close(lives));
        frames.forget();
    }

    boolean isClosed() {
        return closed;
    }

    EventLoop loop() {
        return loop;
    }

    MemberId self() {
        return self;
    }

    TcpOptions options() {
        return options;
    }

    RandomGenerator random() {
        return random;
    }

    TransportListener listener() {
        return listener;
    }

    CopyGuard copies() {
        return copies;
    }

    Frames frames() {
        return frames;
    }

    RateLimitedLog rareLog() {
        return rareLog;
    }

    long nanoTime() {
        return System.nanoTime();
    }
}
