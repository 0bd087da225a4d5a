package org.lockstep.ensemble.tcp;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.lockstep.ensemble.core.PeerAddress;

/** One attempt to connect to a server: looks its name up, connects, says hello, and waits for the answer. On the event loop. */
final class Dial {
    /** What becomes of it: exactly one of these, unless it is abandoned. Never from within {@link #start}. */
    interface Outcome {
        /** The server has answered; whoever takes the channel adds his handler and removes {@code reader}. */
        void onWelcome(Channel channel, HelloReader reader, Hello welcome);

        /** The server says no. */
        void onRefused(Refusal refusal, String text);

        /** Nobody fit to talk to is there. */
        void onFailed(String why);
    }

    /** Decides whether an attempt at a hinted address goes on. If not, the attempt ends without an outcome. */
    interface Gate {
        /** @param reached whether the TCP connection is up; if not, the answer must be false */
        boolean admits(boolean reached);
    }

    private final TcpTransport transport;
    private final PeerAddress address;
    private final Hello.Kind kind;
    private final Outcome outcome;
    private final int attempt;
    private Channel channel;
    private Gate gate;
    private InetAddress dialed;
    private boolean connected;
    private boolean helloSent;
    private boolean over;
    private boolean vacant;

    /** @param attempt counts up: of several addresses of a name each attempt takes the next */
    Dial(TcpTransport transport, PeerAddress address, Hello.Kind kind, int attempt, Outcome outcome) {
        this.transport = transport;
        this.address = address;
        this.kind = kind;
        this.attempt = attempt;
        this.outcome = outcome;
    }

    void start() {
        InetAddress known = kind == Hello.Kind.ORDER ? null : transport.peer(address.serverId()).connectedIp(address);
        if (known != null) {
            transport.execute(() -> connect(known));
        } else {
            startAtListedHost();
        }
    }

    /** Looks the name up, even if there is a connection to that server. */
    void startAtListedHost() {
        byte[] literal = NetUtil.createByteArrayFromIpAddressString(address.host());
        if (literal != null) {
            transport.execute(() -> connect(of(literal)));
            return;
        }
        Thread thread = new Thread(this::lookUp, "lockstep-lookup-" + address.serverId());
        thread.setDaemon(true);
        thread.start();
    }

    /** Connects to {@code ip} instead of looking the name up, and asks {@code gate} before it sends anything. */
    void startAt(InetAddress ip, Gate gate) {
        this.gate = gate;
        connect(ip);
    }

    private static InetAddress of(byte[] literal) {
        try {
            return InetAddress.getByAddress(literal);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("invalid IP address length: " + literal.length + " bytes", e);
        }
    }

    /** On a thread of its own: a name server that does not answer must not hold up the event loop. */
    private void lookUp() {
        InetAddress found;
        String trouble;
        try {
            InetAddress[] all = transport.options().lookup().addressesOf(address.host());
            found = all.length == 0 ? null : all[Math.floorMod(attempt, all.length)];
            trouble = "the host name has no address";
        } catch (UnknownHostException e) {
            found = null;
            trouble = "unknown host name";
        }
        InetAddress host = found;
        String why = trouble;
        transport.execute(() -> {
            if (host == null) {
                fail(why);
            } else {
                connect(host);
            }
        });
    }

    private void connect(InetAddress host) {
        if (over) {
            return;
        }
        dialed = host;
        Bootstrap bootstrap = new Bootstrap().group(transport.loop()).channel(Sockets.streamType(transport.loop()))
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) transport.options().handshakeMillis())
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel opened) {
                        if (transport.options().security() != null) {
                            transport.options().security().guardDial(opened, address);
                        }
                        opened.pipeline().addLast(new Answer());
                    }
                });
        ChannelFuture connected = bootstrap.connect(new InetSocketAddress(host, address.port()));
        channel = connected.channel();
        connected.addListener(done -> {
            Gate pending = gate;
            gate = null;
            if (pending != null && !pending.admits(done.isSuccess())) {
                abandon();
            } else if (done.isSuccess()) {
                sayHello();
            } else {
                vacant = true;
                fail(Sockets.reason(done.cause()));
            }
        });
    }

    private void sayHello() {
        if (over) {
            channel.close();
        } else if (channel.localAddress() == null || channel.localAddress().equals(channel.remoteAddress())) {
            // Nobody listens there, and the own end got the very port that was dialed.
            channel.close();
            fail("the socket connected to itself");
        } else {
            connected = true;
            // Who guards the connection may hold it back until the other end is known to be the right one.
            channel.writeAndFlush(Unpooled.wrappedBuffer(transport.hello(kind, address.serverId()).encode()))
                    .addListener(sent -> helloSent = sent.isSuccess());
        }
    }

    /** The IP address that was dialed; null until the name has resolved. */
    InetAddress ip() {
        return dialed;
    }

    /** Whether it has failed because nobody accepted the TCP connection. */
    boolean foundVacant() {
        return vacant;
    }

    /** Whether the TCP connection is up. */
    boolean isConnected() {
        return connected;
    }

    /** Whether the other end may have the hello by now. */
    boolean isHelloSent() {
        return helloSent;
    }

    /** Nothing comes of it any more. */
    void abandon() {
        over = true;
        if (channel != null) {
            channel.close();
        }
    }

    private void fail(String why) {
        if (!over) {
            over = true;
            outcome.onFailed(why);
        }
    }

    /** Reads the answer to the hello. */
    private final class Answer extends HelloReader {
        Answer() {
            super(transport.options().handshakeMillis() * 2);
        }

        @Override
        void onHello(Channel answered, Hello hello) {
            if (over) {
                answered.close();
                return;
            }
            String objection = hello.kind() == Hello.Kind.REFUSED ? null : transport.objection(hello, address);
            if (objection != null) {
                answered.close();
                fail(objection);
                return;
            }
            over = true;
            if (hello.kind() == Hello.Kind.REFUSED) {
                answered.close();
                outcome.onRefused(hello.refusal(), hello.text());
            } else {
                outcome.onWelcome(answered, this, hello);
            }
        }

        @Override
        void onBad(Channel answered, Refusal refusal, String what) {
            answered.close();
            fail("the peer is not a compatible server: " + what);
        }

        @Override
        void onLost(String why) {
            if (connected) {
                // Its log then has "Unreasonable length", which helps nobody.
                fail(why + " (the peer has just stopped, or is Apache ZooKeeper, which does not answer this protocol)");
            }
        }
    }
}
