package org.lockstep.ensemble.tcp;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.lockstep.ensemble.core.ForeignServer;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way to one other server: dials until there is a connection, takes or refuses those that come in, and says when it is lost.
 *
 * <p><b>One connection.</b> Both sides dial, so that either finds out that the other is gone. Where two dials meet, the lower
 * server id's stands: its side refuses the other's once its own hello is sent, the other side gives its own up. A dial counts
 * only from the first frame of the dialer on, so one that was given up is never heard of.
 *
 * <p><b>The connected one stays.</b> Whoever comes while a connection stands waits until that has answered a ping, and is refused
 * then. If it does not answer in time it is a dead process's, and is closed first; so nothing of a dead process comes after
 * the first word of its successor, and a second process with the same id takes the place of a living one only if it
 * runs at the listed address ({@link CopyGuard}).
 *
 * <p><b>A {@link Lifeline}</b> beside the connection tells when the process is dead.
 *
 * <p><b>A guest</b> is a server that is not listed. It is never dialed, and it is forgotten when its connection ends.
 */
final class Peer implements Dial.Outcome {
    private static final Logger LOG = LoggerFactory.getLogger(Peer.class);
    private static final long BACK_OFF_MILLIS = 50;
    private static final long BACK_OFF_MILLIS_MAX = 1000;
    private static final long NAME_HEAD_START_MILLIS = 100;
    private static final int DOUBLINGS_MAX = 5;
    private static final int SHORT_LIVED_DOUBLINGS_MAX = 2;
    private static final int LIFELINES_MAX = 4;
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final TcpTransport transport;
    private PeerAddress ordered;
    private PeerAddress address;
    /** The address in the hello of the process that dialed {@link #current}; null if there was none. */
    private PeerAddress announced;
    private boolean streamsUseAnnounced;
    private final List<BulkStream> streams = new ArrayList<>();
    private final List<Lifeline> lifelines = new ArrayList<>();
    private Dial lifelineDial;
    /** Whether this side has dialed {@link #current}: then it dials the lifeline, too. */
    private boolean dialed;
    /** Where {@link #current} was dialed, if {@link #dialed}. */
    private PeerAddress dialedAt;
    private PeerConnection current;
    private Dial dial;
    private Dial lastDial;
    /** Runs beside {@link #dial} until its TCP connection is up, and then replaces it. */
    private Dial hintedDial;
    /** Where the last dial failed; null if the name did not resolve, or the server has connected since. */
    private InetAddress unreachableAt;
    /** Whether the last dial of the listed address found nobody. */
    private boolean vacant;
    /** Whether the server has answered as one of another ensemble, and has not connected since. */
    private ForeignServer foreign;
    private Waiting waiting;
    private ScheduledFuture<?> retry;
    private int failures;
    private int attempts;
    private MemberId lastMember;
    private boolean lastIsDead;
    /** An earlier pong may have been sent before the process exited. */
    private boolean pingedSinceLifelineEnded;
    private boolean goneTold;
    private long connectedAt;
    private boolean guest;

    /** A newcomer that waits for the connection that stands to answer. */
    private record Waiting(Channel channel, HelloReader reader, Hello hello, ScheduledFuture<?> limit) {}

    Peer(TcpTransport transport, PeerAddress address) {
        this.transport = transport;
        this.ordered = address;
        this.address = address;
    }

    static Peer guest(TcpTransport transport, PeerAddress address) {
        Peer peer = new Peer(transport, address);
        peer.guest = true;
        return peer;
    }

    boolean isGuest() {
        return guest;
    }

    PeerAddress address() {
        return address;
    }

    /** The server is listed at this address. If it has moved, or will, a connection that stands is as good as before. */
    void setAddress(PeerAddress next) {
        if (guest) {
            endGuestStatus(next);
        }
        boolean moved = !next.equals(ordered);
        ordered = next;
        address = moved ? next : address;
        if (moved && dial != null) {
            dial.abandon();
            dial = null;
            dial();
        }
    }

    /** A guest was authenticated for the address that it claimed. That must not entitle it to a listed server's id. */
    private void endGuestStatus(PeerAddress listed) {
        guest = false;
        turnAwayWaiting();
        String doubt = dialed ? null : transport.doubt(current.channel(), listed);
        if (doubt != null) {
            current.end("it is now listed at " + listed + ", but " + doubt);
        }
    }

    /**
     * The server is not where it was looked for. It may have moved while all stood still, of which the order knows nothing, but this
     * server's configuration does.
     */
    private void tryElsewhere() {
        address = !address.equals(ordered) ? ordered
                : transport.options().elsewhere().stream().filter(other -> other.serverId() == serverId()).findFirst().orElse(ordered);
    }

    /** Whether this side dialed the current connection. */
    boolean isDialed() {
        return dialed;
    }

    /**
     * The IP address at which the current connection reached {@code target}; null if it was not dialed there. Further connections
     * go to the same one, because the name may no longer resolve, or may have other addresses that do not work.
     */
    InetAddress connectedIp(PeerAddress target) {
        return dialed && current != null && target.equals(dialedAt) ? Sockets.remoteIp(current.channel()) : null;
    }

    /** Whether the server is connected at the IP address where it is dialed, and not through NAT or a proxy. */
    private boolean isDirect() {
        return dialed || lastDial != null && Objects.equals(lastDial.ip(), Sockets.remoteIp(current.channel()));
    }

    InetAddress unreachableAt() {
        return unreachableAt;
    }

    /** Null unless it has answered as another ensemble, and has not connected since. */
    ForeignServer foreign() {
        return foreign;
    }

    void setForeign(UUID ensembleId) {
        foreign = new ForeignServer(serverId(), ensembleId, null);
    }

    /** Where a bulk stream is dialed. */
    PeerAddress streamAddress() {
        return streamsUseAnnounced ? announced : address;
    }

    /** A stream did not reach the server. It may have moved before this server was told, so the next one tries its own address. */
    void streamFailed() {
        streamsUseAnnounced = !streamsUseAnnounced && announced != null && !announced.equals(address);
        if (!streamsUseAnnounced) {
            tryElsewhere();
        }
    }

    /** The server is no longer listed. If it is connected it stays as a guest, so that it learns of its removal and can follow. */
    void unlist() {
        guest = true;
        if (current == null) {
            transport.forget(this);
        }
    }

    int serverId() {
        return address.serverId();
    }

    /** The connection that stands or is being made, or null. */
    PeerConnection current() {
        return current;
    }

    /** The connection that stands and takes messages, or null. */
    PeerConnection connection() {
        return current != null && current.isStarted() && !current.isOver() ? current : null;
    }

    void dial() {
        cancelRetry();
        if (!transport.isClosed() && !guest && current == null && dial == null) {
            dial = new Dial(transport, address, Hello.Kind.ORDER, attempts++, this);
            lastDial = dial;
            dial.start();
        }
    }

    /** Another server is connected to this one at {@code ip}. That address is tried once, unless the name gets there first. */
    void onHint(InetAddress ip) {
        if (hintedDial != null || !needsHint() || NetUtil.createByteArrayFromIpAddressString(address.host()) != null) {
            return;
        }
        PeerAddress target = address;
        Dial hinted = new Dial(transport, target, Hello.Kind.ORDER, 0, this);
        hintedDial = hinted;
        transport.loop().schedule(() -> {
            if (needsHint()) {
                hinted.startAt(ip, reached -> adoptHintedDial(reached && target.equals(address)));
            } else {
                hintedDial = null;
            }
        }, NAME_HEAD_START_MILLIS, TimeUnit.MILLISECONDS);
    }

    private boolean needsHint() {
        return !transport.isClosed() && !guest && current == null;
    }

    private boolean adoptHintedDial(boolean usable) {
        Dial hinted = hintedDial;
        hintedDial = null;
        if (!usable || !needsHint() || dial != null && dial.isConnected()) {
            return false;
        }
        if (dial != null) {
            dial.abandon();
        }
        cancelRetry();
        dial = hinted;
        return true;
    }

    private void cancelRetry() {
        if (retry != null) {
            retry.cancel(false);
            retry = null;
        }
    }

    private void dialLater() {
        long most = Math.min(BACK_OFF_MILLIS_MAX, BACK_OFF_MILLIS << Math.min(failures, DOUBLINGS_MAX));
        failures++;
        long delay = most / 2 + transport.random().nextLong(most / 2 + 1);
        cancelRetry();
        retry = transport.loop().schedule(this::dial, delay, TimeUnit.MILLISECONDS);
    }

    @Override
    public void onWelcome(Channel channel, HelloReader reader, Hello welcome) {
        dial = null;
        if (current != null) {
            channel.close();
            return;
        }
        PeerConnection connection = new PeerConnection(transport, this, channel, welcome);
        current = connection;
        dialed = true;
        dialedAt = address;
        announced = null;
        streamsUseAnnounced = false;
        takeOver(channel, reader, connection);
        connection.sendNow(transport.frames().of(Frames.START));
        begin(connection);
    }

    private static void takeOver(Channel channel, HelloReader reader, ChannelHandler next) {
        channel.pipeline().addLast(next);
        channel.pipeline().remove(reader);
    }

    @Override
    public void onRefused(Refusal refusal, String text) {
        dial = null;
        vacant = false;
        if (refusal == Refusal.OTHER_ENSEMBLE) {
            foreign = OtherEnsembleText.read(serverId(), text);
        }
        if (!refusal.isQuiet()) {
            transport.rareLog().warn("refused by " + serverId() + refusal, "Server " + serverId() + " at " + address
                    + " refused this server: " + text + refusal.advice());
            tryElsewhere();
        }
        dialLater();
    }

    @Override
    public void onFailed(String why) {
        unreachableAt = dial.ip();
        if (address.equals(ordered)) {
            vacant = dial.foundVacant();
        }
        dial = null;
        transport.rareLog().warn("unreachable " + serverId(), "Cannot reach server " + serverId() + " at " + address + ": " + why
                + "; retrying");
        transport.loopbackListener().ifPresent(own -> transport.rareLog().warn("loopback", own.warning()));
        tryElsewhere();
        dialLater();
    }

    /** A process says that it is this server. Everything else in its hello was checked. */
    void onArrival(Channel channel, HelloReader reader, Hello hello) {
        if (current != null) {
            makeWait(channel, reader, hello);
        } else if (dial != null && dial.isHelloSent() && transport.self().serverId() < serverId()) {
            HelloReader.refuse(channel, Refusal.NOT_NEEDED, "a connection in the other direction is being set up");
        } else if (!guest && transport.copies().refuseUntilCalledBack(channel, hello, ordered, vacant)) {
            dial();
        } else {
            accept(channel, reader, hello);
        }
    }

    private void accept(Channel channel, HelloReader reader, Hello hello) {
        if (dial != null) {
            dial.abandon();
            dial = null;
        }
        cancelRetry();
        announced = AnnouncedAddress.of(hello, channel).orElse(null);
        streamsUseAnnounced = false;
        if (guest && announced != null) {
            ordered = announced;
            address = announced;
        }
        current = new PeerConnection(transport, this, channel, hello);
        dialed = false;
        takeOver(channel, reader, current);
        channel.writeAndFlush(Unpooled.wrappedBuffer(transport.hello(Hello.Kind.WELCOME, serverId()).encode()));
        transport.tellIfInvited(hello, address);
    }

    private void makeWait(Channel channel, HelloReader reader, Hello hello) {
        if (waiting != null) {
            HelloReader.refuse(channel, Refusal.NOT_NEEDED, "another connection is already waiting");
            return;
        }
        long limitMillis = transport.options().probeMillis();
        Waiting newcomer = new Waiting(channel, reader, hello, transport.loop().schedule(() -> current.end(
                "it does not respond, and a new connection is waiting"), limitMillis, TimeUnit.MILLISECONDS));
        waiting = newcomer;
        channel.closeFuture().addListener(closed -> {
            if (waiting == newcomer) {
                stopWaiting();
            }
        });
        if (current.isStarted()) {
            current.ping();
        }
    }

    private Waiting stopWaiting() {
        Waiting newcomer = waiting;
        waiting = null;
        if (newcomer != null) {
            newcomer.limit().cancel(false);
        }
        return newcomer;
    }

    private void turnAwayWaiting() {
        Waiting newcomer = stopWaiting();
        if (newcomer != null) {
            newcomer.channel().close();
        }
    }

    /** The dialer of the accepted connection has taken it. */
    void onStart(PeerConnection connection) {
        begin(connection);
        onPong(connection);
    }

    /** The connection that stands has answered: whoever waits is not needed, or another process with the same id. */
    void onPong(PeerConnection connection) {
        lastIsDead &= !pingedSinceLifelineEnded;
        Waiting newcomer = stopWaiting();
        if (newcomer == null) {
            return;
        }
        if (newcomer.hello().member().equals(connection.member())) {
            HelloReader.refuse(newcomer.channel(), Refusal.NOT_NEEDED, "a connection already exists");
            return;
        }
        transport.refuse(newcomer.channel(), Refusal.DUPLICATE_ID, "it claims to be server " + serverId()
                + ", but another process at " + connection.remote() + " already uses that myid");
        if (!guest) {
            transport.copies().onDuplicate(connection, newcomer.hello().member(), ordered, attempts++);
        }
    }

    private void begin(PeerConnection connection) {
        connection.setStarted();
        if (isDirect()) {
            transport.copies().onDirectPeer();
        }
        unreachableAt = null;
        vacant = false;
        foreign = null;
        connectedAt = transport.nanoTime();
        lastIsDead = false;
        lastMember = connection.member();
        goneTold = false;
        LOG.info("Connected to server {} at {} (disk {}, incarnation {}){}", serverId(), connection.remote(), lastMember.diskId(),
                Long.toHexString(lastMember.incarnation()), guest ? ", which is not in this server's list of servers" : "");
        transport.tellEnsemble(connection);
        transport.introduce(connection);
        transport.listener().onConnection(serverId(), true);
        keepLifeline();
    }

    void lost(PeerConnection connection) {
        if (connection != current || transport.isClosed()) {
            return;
        }
        current = null;
        boolean lasted = transport.nanoTime() - connectedAt > LASTING_NANOS;
        if (connection.isStarted()) {
            EventTag tag = EventTag.PEER.withLostServers(List.of(serverId()));
            String text = "Lost the connection to server " + serverId() + " at " + connection.remote() + ": "
                    + (connection.endedBy() == null ? "it was closed by the peer" : connection.endedBy());
            if (transport.isMember(serverId())) {
                Events.warn(LOG, tag, "{}", text);
            } else { // a server leaves the view before a planned stop
                Events.info(LOG, tag, "{}; no write waits for it", text);
            }
            endStreams("the connection to server " + serverId() + " was lost");
            transport.listener().onConnection(serverId(), false);
            tellIfDead();
            if (transport.isClosed()) {
                return;
            }
        }
        Waiting newcomer = stopWaiting();
        if (newcomer != null && newcomer.channel().isActive()) {
            accept(newcomer.channel(), newcomer.reader(), newcomer.hello());
        } else if (guest) {
            transport.forget(this);
        } else if (connection.isStarted() && lasted) {
            failures = 0;
            dial();
        } else {
            // What does not last is not made anew at once for ever, nor is it given the patience of a server that is down.
            failures = connection.isStarted() ? Math.min(failures, SHORT_LIVED_DOUBLINGS_MAX) : failures;
            dialLater();
        }
    }

    // ---- lifelines

    List<Lifeline> lifelines() {
        return lifelines;
    }

    /** Whether a lifeline was closed as by an exit, and the process has not answered since. */
    boolean seemsDead() {
        return lastIsDead;
    }

    /** Called now and then: sees to it that there is one to the process that is connected. */
    void keepLifeline() {
        if (seemsDead() && connection() != null) {
            pingedSinceLifelineEnded = true;
            current.ping(); // an answer shows that something in between closed the lifeline
        }
        if (dialed && lifelineDial == null && connection() != null
                && lifelines.stream().noneMatch(lifeline -> lifeline.member().equals(current.member()))) {
            lifelineDial = new Dial(transport, address, Hello.Kind.LIFELINE, attempts, new LifelineDialed());
            lifelineDial.start();
        }
    }

    /** Without one a dead process is found out by its silence, so nothing is said of what fails; it is tried again. */
    private final class LifelineDialed implements Dial.Outcome {
        @Override
        public void onWelcome(Channel channel, HelloReader reader, Hello welcome) {
            lifelineDial = null;
            hold(new Lifeline(Peer.this, channel, welcome.member(), true), channel, reader).sayWord();
        }

        @Override
        public void onRefused(Refusal refusal, String text) {
            lifelineDial = null;
        }

        @Override
        public void onFailed(String why) {
            lifelineDial = null;
        }
    }

    void acceptLifeline(Channel channel, HelloReader reader, Hello hello) {
        if (lifelines.size() >= LIFELINES_MAX) {
            HelloReader.refuse(channel, Refusal.NOT_NEEDED, "too many lifeline connections");
            return;
        }
        hold(new Lifeline(this, channel, hello.member(), false), channel, reader);
        channel.writeAndFlush(Unpooled.wrappedBuffer(transport.hello(Hello.Kind.WELCOME, serverId()).encode()));
    }

    private Lifeline hold(Lifeline lifeline, Channel channel, HelloReader reader) {
        lifelines.add(lifeline);
        Sockets.keepAliveOften(channel);
        takeOver(channel, reader, lifeline);
        return lifeline;
    }

    /** @param dead whether that says that the process is dead */
    void lifelineEnded(Lifeline lifeline, boolean dead) {
        lifelines.remove(lifeline);
        if (dead && lifeline.member().equals(lastMember)) {
            lastIsDead = true;
            pingedSinceLifelineEnded = false;
            tellIfDead();
        }
    }

    /** What it has said before it died is heard first: its connection ends, too. */
    private void tellIfDead() {
        if (lastIsDead && !goneTold && current == null && !transport.isClosed()) {
            goneTold = true;
            transport.listener().onProcessGone(lastMember);
        }
    }

    // ---- streams

    int streamCount() {
        return streams.size();
    }

    /** The outgoing stream that has waited longest for the server to call back. Callbacks are interchangeable. */
    Optional<BulkOut> streamAwaitingCallback() {
        return streams.stream().filter(BulkOut.class::isInstance).map(BulkOut.class::cast).filter(BulkOut::awaitsCallback).findFirst();
    }

    void add(BulkStream stream) {
        streams.add(stream);
    }

    void remove(BulkStream stream) {
        streams.remove(stream);
    }

    /** The stream's owner need not log its failure, because streams often end with their server. */
    void endBroken(BulkStream stream, String why) {
        transport.rareLog().warn("stream " + serverId(), "Closed a transfer connection with server " + serverId() + ": " + why);
        stream.end(why);
    }

    void checkSilence(long nowNanos, long sleptNanos, long silenceNanos) {
        if (current != null) {
            current.checkSilence(nowNanos, sleptNanos, silenceNanos);
        }
        List.copyOf(streams).forEach(stream -> stream.checkSilence(nowNanos, sleptNanos, silenceNanos));
    }

    private void endStreams(String why) {
        for (BulkStream stream : List.copyOf(streams)) {
            stream.end(why);
        }
    }

    /** @param lives whether this process goes on */
    void close(boolean lives) {
        cancelRetry();
        if (dial != null) {
            dial.abandon();
        }
        if (lifelineDial != null) {
            lifelineDial.abandon();
        }
        List.copyOf(lifelines).forEach(lives ? Lifeline::end : Lifeline::letGo);
        turnAwayWaiting();
        if (current != null) {
            current.channel().close();
        }
        List.copyOf(streams).forEach(BulkStream::close);
    }
}
