package org.lockstep.wire.door;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.Certificate;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RequestType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's socket: frames in, replies and watch events out, in order.
 *
 * <p><b>Threads.</b> Everything happens on the main event loop, calls from the {@link Reception} included; the socket itself
 * may live on an I/O thread, which then also splits the input into frames ({@link IoThreadReader}).
 *
 * <p>This class keeps the phase of the protocol. {@link ConnectionInput} decides when frames are handled, and
 * {@link ConnectionOutput} gathers replies and events until {@link #flush()}.
 */
public final class ClientConnection extends ChannelInboundHandlerAdapter {
    private static final Logger DETAILS = LoggerFactory.getLogger(ClientConnection.class);
    private static final ClientLog LOG = ClientLog.of(ClientConnection.class);
    /** Data of this size is copied to the socket's buffer by the I/O thread, if the connection has one. */
    private static final int IO_THREAD_COPY_BYTES_MIN = 64 * 1024;
    private static final int HANDSHAKE_ANSWER_BYTES_MAX = 64;
    private static final int REQUEST_HEADER_BYTES = 8;
    /** How long {@link #closeGracefully()} waits for the client to close its end. */
    private static final int LINGER_MILLIS = 500;
    /** See {@link #allowLargeMultiReads}. */
    private static final int LARGE_MULTI_READ_BYTES_MAX = (int) Math.min(InputBudget.bytesMaxOfThisJvm(), 256 << 20);

    /** Reasons for not reading; reading goes on when none is left. */
    public enum Pause {
        HANDSHAKE,
        OUTSTANDING_LIMIT,
        SLOW_READER,
        HELD_OUTPUT,
        /** It stands in line for a {@link TimeSlices time slice}. */
        SLICE,
        /** One of its requests cannot be dispatched yet, and nothing may overtake it. */
        BLOCKED,
        /** Its incomplete frame waits for a reservation in the {@link InputBudget}. */
        MEMORY,
        /** The server is stopping. */
        DRAIN
    }

    private enum Phase {
        FIRST_BYTES,
        HANDSHAKE,
        OPEN,
        /** The socket is going to another process, so this one must neither use nor close it. */
        DETACHED,
        CLOSING
    }

    private final Reception reception;
    private final DoorOptions options;
    private final FrameScratch scratch;
    private final TimeSlices slices;
    private final InputBudget budget;
    private final WordListings listings;
    private final ConnectionStats stats = new ConnectionStats(System.currentTimeMillis());
    private ChannelHandlerContext context;
    private FrameSplitter splitter;
    /** Null for a socket on the main event loop. */
    private IoThreadReader ioReader;
    private ConnectionInput input;
    private ConnectionOutput output;
    private Phase phase = Phase.FIRST_BYTES;
    /** Null unless the socket comes from an earlier process. */
    private Consumer<ClientConnection> onAdopted;
    /** Null unless somebody waits for the client to answer a half-close. */
    private Runnable onClientClosed;
    private boolean dropped;
    private boolean discardedInput;
    private boolean accepted;
    private boolean answersWord;
    private boolean hasAnsweredHandshake;
    /** Whether a handover has paused the input, so that requests must outlast the client's hang-up. */
    private boolean keepsInput;
    private boolean defersClose;
    private boolean inputEnded;
    private boolean allowsLargeMultiReads;
    private boolean knowsReadOnly = true;
    private Refusal lastRefusal;
    private long sessionId;
    private int lastOpcode = OpCode.ERROR;
    private Object attachment;
    private List<Id> identities = List.of();
    private Certificate[] certificates;

    ClientConnection(Reception reception, DoorOptions options, FrameScratch scratch, TimeSlices slices,
            InputBudget budget, WordListings listings) {
        this.budget = budget;
        this.listings = listings;
        this.slices = slices;
        this.reception = reception;
        this.options = options;
        this.scratch = scratch;
    }

    public Channel channel() {
        return context.channel();
    }

    public InetSocketAddress remoteAddress() {
        return (InetSocketAddress) context.channel().remoteAddress();
    }

    /** Names the client in the log: its address, the session that it has or asks for, and what is refused. */
    public String describe(String operation) {
        return remoteAddress() + " (" + (sessionId == 0 ? "no session" : "session 0x" + Long.toHexString(sessionId)) + ", " + operation + ")";
    }

    /** The same where no single request is refused. */
    public String describe() {
        return describe(phase == Phase.OPEN ? "no request" : "connect");
    }

    /** For the log, if the handshake was with an earlier process. */
    public void setSessionId(long value) {
        sessionId = value;
    }

    /** Who the client has proven to be while its connection was made: by its certificate, under TLS. */
    public List<Id> identities() {
        return identities;
    }

    /** Whether the client speaks TLS. */
    public boolean isSecure() {
        return context.pipeline().get(SslHandler.class) != null;
    }

    /** What the client has shown in its first TLS handshake, its own certificate first; null for none. */
    public Certificate[] certificates() {
        return certificates == null ? null : certificates.clone();
    }

    /** To be called before the connection is part of its pipeline. */
    void prove(List<Id> proven, Certificate[] shown) {
        identities = proven;
        certificates = shown;
    }

    /**
     * Becomes the end of a pipeline whose socket lives on an I/O thread. Netty deprecates handlers with an executor of their own,
     * as it takes every user for one who wants to block there; this one owns its sessions there.
     */
    @SuppressWarnings("deprecation")
    void joinFromIoThread(ChannelPipeline pipeline, EventLoop main) {
        splitter = newSplitter(pipeline.channel().alloc());
        ioReader = new IoThreadReader(splitter, new ReadSwitch(pipeline.channel(), budget));
        pipeline.addLast(ioReader).addLast(main, this);
    }

    private FrameSplitter newSplitter(ByteBufAllocator allocator) {
        FrameSplitter created = new FrameSplitter(options.frameBytesMax(), allocator);
        if (onAdopted != null) { // its carried input is split before the reception can say what it allows
            created.raiseLimit(LARGE_MULTI_READ_BYTES_MAX);
        }
        return created;
    }

    public ConnectionStats stats() {
        return stats;
    }

    /** Counts a refusal of this client; returns {@code kind}, for the line in the {@link ClientLog}. */
    public Refusal refused(Refusal kind) {
        lastRefusal = kind;
        return reception.refusals().add(kind);
    }

    /** The last refusal that was counted for this client, or null. */
    public Refusal lastRefusal() {
        return lastRefusal;
    }

    /** Whatever the reception ties to this connection. */
    public Object attachment() {
        return attachment;
    }

    public void attach(Object newAttachment) {
        attachment = newAttachment;
    }

    public boolean isOpen() {
        return !isOver() && context.channel().isActive();
    }

    /** Whether output is dropped, and the socket needs no closing any more. */
    private boolean isOver() {
        return phase == Phase.CLOSING || phase == Phase.DETACHED;
    }

    int frameBytesMax() {
        return options.frameBytesMax();
    }

    boolean isClosing() {
        return phase == Phase.CLOSING;
    }

    boolean takesRequests() {
        return phase == Phase.OPEN;
    }

    /** False while any {@link Pause} is in force; that for a time slice is over in a moment and does not count. */
    public boolean isReading() {
        return !input.isPausedExceptFor(Pause.SLICE) && !answersWord;
    }

    /** Whether the client sent a four-letter word. Such a connection closes itself when the answer is sent, or stalls. */
    public boolean isAnsweringWord() {
        return answersWord;
    }

    /** True while reading is paused for this reason, whatever others there are. */
    public boolean isPaused(Pause reason) {
        return input.isPaused(reason);
    }

    public boolean isWritable() {
        return context.channel().isWritable();
    }

    /** The memory that this client's output takes until its socket has accepted it. */
    public long outputMemoryBytes() {
        return output.memoryBytes();
    }

    /** At least the bytes accepted for this client that its socket has not taken yet: flushed buffers count in full. */
    public long pendingOutputBytes() {
        return output.pendingBytes();
    }

    /**
     * Bytes that wait for room in the socket. Unlike {@link #pendingOutputBytes}, this leaves out held output, and falls while a
     * large reply is being sent. It is only an estimate while an I/O thread is writing.
     */
    public long unsentBytes() {
        return output.unsentBytes();
    }

    /** The length of all output so far, sent or not. */
    public long totalOutputBytes() {
        return output.totalBytes();
    }

    /** At least this much of {@link #totalOutputBytes} has been written to the socket. */
    public long writtenBytes() {
        return output.writtenBytes();
    }

    /** Whether the client or the network has ended the connection, and not this server. */
    public boolean wasDropped() {
        return dropped;
    }

    /** Whether the client may have sent requests that {@link #closeGracefully()} has kept from the reception. */
    public boolean hasDiscardedInput() {
        return discardedInput;
    }

    // ---- output

    /** Answers the handshake with a session and lets requests in. */
    public void acceptSession(int timeoutMillis, long sessionId, byte[] password, boolean readOnly) {
        writeConnectResponse(timeoutMillis, sessionId, password, readOnly);
        phase = Phase.OPEN;
        flush();
        resumeReading(Pause.HANDSHAKE);
    }

    /** Answers the handshake ahead of {@link #acceptSession}. Requests wait until then. */
    public void answerHandshake(int timeoutMillis, long sessionId, byte[] password) {
        writeConnectResponse(timeoutMillis, sessionId, password, false);
        flush();
    }

    public boolean hasAnsweredHandshake() {
        return hasAnsweredHandshake;
    }

    /** Tells the client that its session is gone for good (timeout 0), then closes. */
    public void refuseSession() {
        writeConnectResponse(0, 0, new byte[16], false);
        closeAfterFlush();
    }

    private void writeConnectResponse(int timeoutMillis, long sessionId, byte[] password, boolean readOnly) {
        if (hasAnsweredHandshake) {
            return;
        }
        hasAnsweredHandshake = true;
        this.sessionId = sessionId == 0 ? this.sessionId : sessionId;
        ByteBuf out = output.reserve(HANDSHAKE_ANSWER_BYTES_MAX);
        out.writeInt(Integer.BYTES * 3 + Long.BYTES + password.length + (knowsReadOnly ? 1 : 0));
        out.writeInt(0);
        out.writeInt(timeoutMillis);
        out.writeLong(sessionId);
        out.writeInt(password.length);
        out.writeBytes(password);
        if (knowsReadOnly) {
            out.writeBoolean(readOnly);
        }
        stats.sentCount++;
    }

    /** Appends a reply; {@code body} is copied, and ignored when {@code err} is not 0. Null stands for an empty body. */
    public void reply(int xid, long zxid, int err, JuteWriter body) {
        replyWhole(xid, zxid, err, err == 0 ? body : null);
    }

    /** As {@link #reply}, with the body in any case: whoever proves itself by SASL reads it before it looks for an error. */
    public void replyWhole(int xid, long zxid, int err, JuteWriter body) {
        if (!isOver()) {
            output.reply(xid, zxid, err, body);
        }
    }

    /**
     * Appends a successful reply with {@code data} inserted at {@code offset} of {@code body}, which saves copying it there.
     * {@code data} must never change, because an I/O thread may read it later.
     */
    public void replySpliced(int xid, long zxid, JuteWriter body, int offset, byte[] data) {
        if (ioReader == null || output.isHeld() || data.length < IO_THREAD_COPY_BYTES_MIN) {
            replyCopied(xid, zxid, body, offset, data);
        } else if (!isOver()) {
            output.replySpliced(xid, zxid, body, offset, data);
        }
    }

    /** As {@link #replySpliced}, but keeps no reference to {@code data}. */
    public void replyCopied(int xid, long zxid, JuteWriter body, int offset, byte[] data) {
        if (!isOver()) {
            output.replyCopied(xid, zxid, body, offset, data);
        }
    }

    /** Appends a watch event; {@code zxid} is that of the change, -1 for the catch-up events of setWatches. */
    public void event(int type, String path, long zxid) {
        if (!isOver()) {
            output.event(scratch.event(type, path, zxid));
        }
    }

    /**
     * As {@link #event}, but it may yet be taken back. Only while output is held, and until then.
     *
     * @return a number for {@link #settleEvent}
     */
    public int eventInDoubt(int type, String path, long zxid) {
        event(type, path, zxid);
        return isOver() ? 0 : output.doubtLast(scratch.event(type, path, zxid).length());
    }

    /**
     * Marks the end of the held output: {@link #sendSettled} sends nothing behind it until the mark is settled.
     *
     * @return a number for {@link #settleEvent}
     */
    public int markOutput() {
        return isOver() ? 0 : output.doubtLast(0);
    }

    /** Says what becomes of an event that was in doubt. */
    public void settleEvent(int number, boolean stays) {
        if (!isOver()) {
            output.settle(number, stays);
        }
    }

    /** Sends, though output is held, what stands before the first unsettled event or mark. */
    public void sendSettled() {
        if (output.sendSettled() && isPaused(Pause.HELD_OUTPUT)) {
            resumeReading(Pause.HELD_OUTPUT);
        }
    }

    /** Whether the only output that is still held stands behind this {@linkplain #markOutput mark}. */
    public boolean isSentUpTo(int mark) {
        return !isOver() && output.isSentUpTo(mark);
    }

    /** Sends a copy of {@code bytes} ahead of the held output. For a frame that is streamed at a mark, once {@link #isSentUpTo} it. */
    public void sendAhead(JuteWriter bytes) {
        input.countStreamed(bytes.length());
        output.sendAhead(bytes);
    }

    /** Hands what was gathered to the socket, now or as soon as that has sent its earlier output. */
    public void flush() {
        output.flush();
    }

    /** From here on output is gathered but not sent. */
    public void holdOutput() {
        output.hold();
    }

    /** Ends {@link #holdOutput()} and sends what was gathered meanwhile. */
    public void releaseOutput() {
        output.release();
        if (isPaused(Pause.HELD_OUTPUT)) {
            resumeReading(Pause.HELD_OUTPUT);
            flush();
        }
    }

    /**
     * Sends what was gathered, then closes; a client that does not take it in time is closed without. Later output is dropped.
     */
    public void closeAfterFlush() {
        if (!isOver()) {
            phase = Phase.CLOSING;
            output.closeAfterFlush();
        }
    }

    /**
     * Sends the output that is not held, then the end of the stream, and discards input until the client closes its end. Closing a
     * socket that has unread input would reset the connection, and the client could lose replies that it has not read yet.
     */
    public void closeGracefully() {
        closeGracefully(LINGER_MILLIS, null);
    }

    /**
     * As {@link #closeGracefully()}.
     *
     * @param clientClosed runs if the client ends its stream after ours and in time, while the socket is still open; may be null
     */
    public void closeGracefully(int lingerMillis, Runnable clientClosed) {
        if (isOver()) {
            return;
        }
        output.flushNow();
        phase = Phase.CLOSING;
        onClientClosed = clientClosed;
        discardedInput = input.hasQueuedFrames();
        if (clientClosed != null) {
            context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        }
        output.discard();
        input.setReading(true);
        output.closeGracefully(inputEnded ? 0 : lingerMillis);
    }

    /** Closes without a word. */
    public void close() {
        if (phase != Phase.DETACHED) {
            phase = Phase.CLOSING;
            onClientClosed = null;
            output.close();
        }
    }

    /** As {@link #close}, but frees the unsent output at once, also under TLS. */
    public void abort() {
        if (phase != Phase.DETACHED) {
            phase = Phase.CLOSING;
            onClientClosed = null;
            output.abort();
        }
    }

    /** While this is set, the connection stays open if the client hangs up, so that its last requests are not lost. */
    public void deferClose(boolean value) {
        if (value == defersClose) {
            return;
        }
        defersClose = value;
        if (value) {
            channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        } else if (inputEnded) {
            keepsInput = true;
            flush();
            input.reportIfHandled();
        }
    }

    boolean hasInputEnded() {
        return inputEnded;
    }

    // ---- moving to another process

    /** Whether the socket could move to another process. The state of a TLS engine cannot. */
    public boolean canDetach() {
        return isOpen() && channel() instanceof EpollSocketChannel && !isSecure();
    }

    /** Pauses reading until {@link #detach}. If the client hangs up meanwhile, its requests still go to the next process. */
    public void awaitDetach() {
        pauseForHandover(Pause.DRAIN);
    }

    private void pauseForHandover(Pause reason) {
        keepsInput = true;
        channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        pauseReading(reason);
    }

    /** No pause is in force, and every complete request has been passed on. */
    void onInputHandled() {
        keepsInput = false;
        if (inputEnded && !defersClose) {
            countDrop();
            close();
        }
    }

    /**
     * Gives up the socket without closing it. For the reception, the connection is closed when this returns. Reading
     * must be paused for {@link Pause#DRAIN}, and no output may be held.
     *
     * @param unanswered the frames of requests that the next process has to handle, ahead of the unread input
     * @param done receives the socket on the main event loop, or null if it was lost
     */
    public void detach(JuteWriter unanswered, Consumer<DetachedSocket> done) {
        output.flushNow();
        if (!isOpen()) {
            done.accept(null);
            return;
        }
        phase = Phase.DETACHED;
        output.discard();
        accepted = false;
        reception.onClosed(this);
        EpollSocketChannel socket = (EpollSocketChannel) channel();
        socket.deregister().addListener(deregistered -> {
            // This is the socket's thread. The frames that it has read reach the main event loop ahead of the task.
            byte[] unsent = output.takeUnsent();
            byte[] incomplete = socket.isOpen() ? input.takeIncomplete() : null;
            context.executor().execute(() -> {
                input.copyFrames(unanswered);
                input.discard();
                if (incomplete == null) {
                    DetachedSocket.close(socket.fd());
                    done.accept(null);
                } else {
                    unanswered.writeRaw(incomplete, 0, incomplete.length);
                    done.accept(new DetachedSocket(socket.fd(), unanswered.toByteArray(), unsent));
                }
            });
        });
    }

    /** To be called before the connection is part of its pipeline. {@code listener} runs before any input is handled. */
    void setOnAdopted(Consumer<ClientConnection> listener) {
        onAdopted = listener;
    }

    /** For an adopted socket whose handshake the earlier process has answered: input waits for {@link #resumeSession}. */
    public void awaitSession() {
        phase = Phase.HANDSHAKE;
        pauseForHandover(Pause.HANDSHAKE);
    }

    /** Lets requests in after {@link #awaitSession}. */
    public void resumeSession() {
        if (phase == Phase.HANDSHAKE) {
            phase = Phase.OPEN;
            resumeReading(Pause.HANDSHAKE);
        }
    }

    // ---- input

    /** From now on a multiRead may exceed {@code jute.maxbuffer}, up to the size of the {@link InputBudget}. */
    public void allowLargeMultiReads() {
        allowsLargeMultiReads = true;
        splitter.raiseLimit(LARGE_MULTI_READ_BYTES_MAX);
    }

    /** How often bytes have come. While it stays the same, every request that is handed over had come before. */
    public long arrivalCount() {
        return input.arrivalCount();
    }

    /** Charges the {@link InputBudget} for a request that the reception keeps. The same size, negated, ends that. */
    public void countKeptRequest(int bytes) {
        input.countKeptRequest(bytes);
    }

    void onMemoryReserved() {
        reception.onMemoryReserved(this);
    }

    public void pauseReading(Pause reason) {
        input.pause(reason);
    }

    public void resumeReading(Pause reason) {
        input.resume(reason);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        if (ioReader == null) {
            splitter = newSplitter(ctx.alloc());
        }
        input = new ConnectionInput(this, reception, scratch, slices, budget, splitter, ioReader);
        output = new ConnectionOutput(ctx, stats, () -> pauseReading(Pause.HELD_OUTPUT));
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        accepted = reception.onAccept(this);
        if (!accepted) {
            close();
        } else if (onAdopted != null) {
            onAdopted.accept(this);
            onAdopted = null;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        discardedInput |= isClosing();
        input.onRead(message);
    }

    /** Handles a frame, and returns whether it was a {@linkplain RequestType#isQuick quick} request. */
    boolean onFrame(JuteReader frame) {
        stats.receivedCount++;
        if (phase == Phase.OPEN) {
            return request(frame);
        }
        phase = Phase.HANDSHAKE;
        handshake(frame);
        return false;
    }

    /** @param opcode {@link OpCode#ERROR} unless the header has arrived */
    void onInvalidLength(int length, int opcode) {
        if (phase != Phase.FIRST_BYTES || !answeredFourLetterWord(length)) {
            LOG.warn(refused(Refusal.FRAME_SIZE),
                    "Closing {}: the request length of {} bytes is out of range, jute.maxbuffer is {}{}",
                    phase == Phase.OPEN ? describe(RequestType.of(opcode).label()) : describe(), length,
                    options.frameBytesMax(), allowsLargeMultiReads ? ", and ClickHouse's multiRead may take "
                            + LARGE_MULTI_READ_BYTES_MAX + " bytes; lower ClickHouse's max_block_size and max_insert_block_size,"
                            + " or raise jute.maxbuffer for writes and the heap for reads" : "");
            close();
        }
    }

    private boolean answeredFourLetterWord(int letters) {
        String word = FourLetters.text(letters);
        if (word == null) {
            return false;
        }
        // The answer may describe this connection.
        answersWord = true;
        stats.receivedCount++;
        WordAnswer answer = reception.onFourLetterWord(this, word);
        if (answer == null) {
            return false;
        }
        // Its sender may close its half of the socket before a long answer has left.
        context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        switch (answer) {
            case WordAnswer.Listing listing -> {
                phase = Phase.CLOSING;
                listings.add(this, context, listing);
            }
            case WordAnswer.Text whole -> {
                byte[] text = whole.text().getBytes(StandardCharsets.UTF_8);
                output.reserve(text.length).writeBytes(text);
                closeAfterFlush();
            }
        }
        return true;
    }

    private void handshake(JuteReader frame) {
        if (SurplusSockets.refusesSession(channel())) {
            close();
            return;
        }
        try {
            ConnectRequest request = ConnectRequest.decode(frame);
            knowsReadOnly = request.knowsReadOnly();
            sessionId = request.sessionId();
            pauseReading(Pause.HANDSHAKE);
            reception.onConnect(this, request);
        } catch (MalformedRecordException e) {
            LOG.warn(refused(Refusal.MALFORMED), "Closing {}: invalid ZooKeeper handshake: {}", describe(), e.getMessage());
            close();
        }
    }

    private boolean request(JuteReader frame) {
        int length = frame.remaining();
        if (length < REQUEST_HEADER_BYTES) {
            LOG.warn(refused(Refusal.MALFORMED), "Closing {}: a request of {} bytes has no header", describe(RequestType.UNKNOWN.label()), length);
            close();
            return false;
        }
        try {
            int xid = frame.readInt();
            int opcode = frame.readInt();
            lastOpcode = opcode;
            if (length > options.frameBytesMax() && !(allowsLargeMultiReads && opcode == OpCode.MULTI_READ)) {
                onInvalidLength(length, opcode);
                return false;
            }
            reception.onRequest(this, xid, opcode, frame.buffer(), frame.position(), frame.remaining());
            return RequestType.of(opcode).isQuick(Math.max(length, stats.lastReplyBytes));
        } catch (MalformedRecordException e) {
            throw new DecoderException(e); // unreachable: the header's length was checked
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        input.endBurst();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent && !answersWord) {
            if (onClientClosed != null && output.isHalfClosed()) {
                onClientClosed.run();
            }
            inputEnded = true;
            if (!keepsInput && !defersClose || isClosing()) {
                countDrop();
                close();
            }
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        reception.onWritabilityChanged(this);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        countDrop();
        phase = Phase.CLOSING;
        input.discard();
        output.discard();
        if (answersWord) {
            listings.closed(this);
        }
        if (accepted) {
            accepted = false;
            reception.onClosed(this);
        }
    }

    /** Not passed on, because the pipeline's tail may belong to an I/O thread that has stopped. */
    @Override
    public void channelUnregistered(ChannelHandlerContext ctx) {}

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof Error) {
            StrictEventLoop.report(cause); // it is not this client's alone: what was under way may be half done
        }
        if (cause instanceof IOException || cause instanceof UncheckedIOException || cause.getCause() instanceof SSLException) {
            DETAILS.debug("Connection from {} failed: {}", remoteAddress(), ClientText.shown(cause.toString()));
            countDrop();
            close();
        } else {
            closeAfterError(cause);
        }
    }

    private void countDrop() {
        if (!isOver()) {
            dropped = true;
            refused(Refusal.DROPPED);
        }
    }

    private String lastOperation() {
        return phase == Phase.OPEN ? "last request " + RequestType.of(lastOpcode).label() : "connect";
    }

    /** For what has gone wrong in this server with a request of this client, and concerns nobody else. */
    public void closeAfterError(Throwable cause) {
        LOG.error(refused(Refusal.INTERNAL_ERROR), "Closing {} after an internal error", describe(lastOperation()), cause);
        close();
    }
}
