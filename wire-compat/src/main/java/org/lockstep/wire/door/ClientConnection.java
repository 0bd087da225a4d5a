package org.lockstep.wire.door;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.Certificate;
import java.util.List;
import java.util.concurrent.TimeUnit;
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
 * <p><b>Output</b> is gathered in one buffer and leaves with {@link #flush()}, so a burst of replies costs one system call.
 * Output may be gated ({@link #holdOutput()}): then it is gathered, in order, until released.
 */
public final class ClientConnection extends ChannelInboundHandlerAdapter {
    private static final Logger DETAILS = LoggerFactory.getLogger(ClientConnection.class);
    private static final ClientLog LOG = ClientLog.of(ClientConnection.class);
    private static final int OUTPUT_BYTES_INITIAL = 2048;
    /** As much as this is handed to the socket even within a burst, so that the water marks see a client that does not read. */
    private static final int OUTPUT_BYTES_MAX = 256 * 1024;
    /** Data of this size is copied to the socket's buffer by the I/O thread, if the connection has one. */
    private static final int IO_THREAD_COPY_BYTES_MIN = 64 * 1024;
    private static final int LAST_WORDS_MILLIS_MAX = 5_000;
    /** How long {@link #closeGracefully} waits for the client to close its end. */
    private static final int LINGER_MILLIS = 500;
    private static final int REPLY_HEADER_BYTES = 16;
    private static final int HANDSHAKE_ANSWER_BYTES_MAX = 64;
    private static final int REQUEST_HEADER_BYTES = 8;
    /** After so many {@linkplain OpCode#isQuick quick} requests the clock is looked at. */
    private static final int QUICK_REQUESTS_MAX = 16;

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
    /** Null for a socket on an I/O thread. */
    private FrameSplitter splitter;
    /** Both null for a socket on the main event loop. */
    private ReadSwitch readSwitch;
    private IoThreadReader ioReader;
    private Phase phase = Phase.FIRST_BYTES;
    private final FrameQueue input = new FrameQueue();
    private ReadSizes readSizes;
    private InputAccount account;
    private ByteBuf output;
    private int pauses;
    private boolean parsing;
    private long arrivalCount;
    /** How many of the next frames {@link #prefetch} has seen. */
    private int previewedFrames;
    /** How long the requests of this burst have taken; a burst is all that is read from the socket in one go. */
    private long burstNanos;
    /** Whether the last request was {@linkplain OpCode#isQuick quick}, and its answer short. */
    private boolean quick;
    /** The last burst was a long one: the next waits for a time slice. */
    private boolean mustWait;
    private boolean heldOutput;
    private final FramesInDoubt inDoubt = new FramesInDoubt();
    private boolean accepted;
    private boolean answersWord;
    private boolean knowsReadOnly = true;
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
        readSwitch = new ReadSwitch(pipeline.channel(), budget);
        ioReader = new IoThreadReader(new FrameSplitter(options.frameBytesMax(), pipeline.channel().alloc()), readSwitch);
        pipeline.addLast(ioReader).addLast(main, this);
    }

    public ConnectionStats stats() {
        return stats;
    }

    /** Counts a refusal of this client; returns {@code kind}, for the line in the {@link ClientLog}. */
    public Refusal refused(Refusal kind) {
        return reception.refusals().add(kind);
    }

    /** Whatever the reception ties to this connection. */
    public Object attachment() {
        return attachment;
    }

    public void attach(Object newAttachment) {
        attachment = newAttachment;
    }

    public boolean isOpen() {
        return phase != Phase.CLOSING && context.channel().isActive();
    }

    /** False while any {@link Pause} is in force; that for a time slice is over in a moment and does not count. */
    public boolean isReading() {
        return (pauses & ~(1 << Pause.SLICE.ordinal())) == 0 && !answersWord;
    }

    /** Whether the client sent a four-letter word. Such a connection closes itself when the answer is sent, or stalls. */
    public boolean isAnsweringWord() {
        return answersWord;
    }

    /** True while reading is paused for this reason, whatever others there are. */
    public boolean isPaused(Pause reason) {
        return (pauses & 1 << reason.ordinal()) != 0;
    }

    public boolean isWritable() {
        return context.channel().isWritable();
    }

    /** Bytes accepted for this client that its socket has not taken yet. */
    public long pendingOutputBytes() {
        long held = output == null ? 0 : output.readableBytes();
        ChannelOutboundBuffer sending = context.channel().unsafe().outboundBuffer();
        return sending == null ? held : held + sending.totalPendingWriteBytes();
    }

    /**
     * Bytes that wait for room in the socket. Unlike {@link #pendingOutputBytes}, this leaves out held output, and falls while a
     * large reply is being sent. It is only an estimate while an I/O thread is writing.
     */
    public long unsentBytes() {
        ChannelOutboundBuffer sending = context.channel().unsafe().outboundBuffer();
        return sending == null ? 0 : sending.totalPendingWriteBytes() - sending.currentProgress();
    }

    // ---- output

    /** Answers the handshake with a session and lets requests in. */
    public void acceptSession(int timeoutMillis, long sessionId, byte[] password, boolean readOnly) {
        writeConnectResponse(timeoutMillis, sessionId, password, readOnly);
        phase = Phase.OPEN;
        flush();
        resumeReading(Pause.HANDSHAKE);
    }

    /** Tells the client that its session is gone for good (timeout 0), then closes. */
    public void refuseSession() {
        writeConnectResponse(0, 0, new byte[16], false);
        closeAfterFlush();
    }

    private void writeConnectResponse(int timeoutMillis, long sessionId, byte[] password, boolean readOnly) {
        ByteBuf out = output(HANDSHAKE_ANSWER_BYTES_MAX);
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
        if (phase == Phase.CLOSING) {
            return;
        }
        int bodyBytes = body == null ? 0 : body.length();
        ByteBuf out = beginReply(xid, zxid, err, bodyBytes, bodyBytes);
        if (bodyBytes > 0) {
            out.writeBytes(body.array(), 0, bodyBytes);
        }
    }

    /**
     * Appends a successful reply with {@code data} inserted at {@code offset} of {@code body}, which saves copying it there.
     * {@code data} must never change, because an I/O thread may read it later.
     */
    public void replySpliced(int xid, long zxid, JuteWriter body, int offset, byte[] data) {
        if (phase == Phase.CLOSING) {
            return;
        }
        if (ioReader == null || heldOutput || data.length < IO_THREAD_COPY_BYTES_MIN) {
            replyCopied(xid, zxid, body, offset, data);
            return;
        }
        int bodyBytes = body.length() + data.length;
        ByteBuf head = beginReply(xid, zxid, 0, bodyBytes, offset).writeBytes(body.array(), 0, offset);
        output = null;
        ByteBuf tail = Unpooled.copiedBuffer(body.array(), offset, body.length() - offset);
        context.writeAndFlush(Unpooled.wrappedBuffer(head, Unpooled.wrappedBuffer(data), tail).asReadOnly(), context.voidPromise());
    }

    /** As {@link #replySpliced}, but keeps no reference to {@code data}. */
    public void replyCopied(int xid, long zxid, JuteWriter body, int offset, byte[] data) {
        if (phase != Phase.CLOSING) {
            int bodyBytes = body.length() + data.length;
            beginReply(xid, zxid, 0, bodyBytes, bodyBytes)
                    .writeBytes(body.array(), 0, offset)
                    .writeBytes(data)
                    .writeBytes(body.array(), offset, body.length() - offset);
        }
    }

    /** @param gatheredBytes how much of the body the caller will write to the returned buffer */
    private ByteBuf beginReply(int xid, long zxid, int err, int bodyBytes, int gatheredBytes) {
        ByteBuf out = output(Integer.BYTES + REPLY_HEADER_BYTES + gatheredBytes);
        stats.lastReplyBytes = REPLY_HEADER_BYTES + bodyBytes;
        stats.sentCount++;
        return out.writeInt(REPLY_HEADER_BYTES + bodyBytes).writeInt(xid).writeLong(zxid).writeInt(err);
    }

    /** Appends a watch event; {@code zxid} is that of the change, -1 for the catch-up events of setWatches. */
    public void event(int type, String path, long zxid) {
        if (phase == Phase.CLOSING) {
            return;
        }
        JuteWriter frame = scratch.event(type, path, zxid);
        output(frame.length()).writeBytes(frame.array(), 0, frame.length());
        stats.sentCount++;
    }

    /**
     * As {@link #event}, but it may yet be taken back. Only while output is held, and until then.
     *
     * @return a number for {@link #settleEvent}
     */
    public int eventInDoubt(int type, String path, long zxid) {
        event(type, path, zxid);
        return phase == Phase.CLOSING ? 0 : inDoubt.add(output, scratch.event(type, path, zxid).length());
    }

    /**
     * Marks the end of the held output: {@link #sendSettled} sends nothing behind it until the mark is settled.
     *
     * @return a number for {@link #settleEvent}
     */
    public int markOutput() {
        return phase == Phase.CLOSING ? 0 : inDoubt.add(output(0), 0);
    }

    /** Says what becomes of an event that was in doubt. */
    public void settleEvent(int number, boolean stays) {
        if (phase != Phase.CLOSING) {
            inDoubt.settle(output, number, stays);
        }
    }

    /** Sends, though output is held, what stands before the first unsettled event or mark. */
    public void sendSettled() {
        if (!heldOutput || output == null) {
            return;
        }
        int bytes = inDoubt.settledBytes(output);
        if (bytes > 0) {
            ByteBuf out = context.alloc().directBuffer(bytes);
            inDoubt.cut(output, bytes, out);
            context.writeAndFlush(out, context.voidPromise());
        }
        if (isPaused(Pause.HELD_OUTPUT) && output.readableBytes() < OUTPUT_BYTES_MAX) {
            resumeReading(Pause.HELD_OUTPUT);
        }
    }

    /** Whether the only output that is still held stands behind this {@linkplain #markOutput mark}. */
    public boolean isSentUpTo(int mark) {
        return phase != Phase.CLOSING && inDoubt.isAtStart(output, mark);
    }

    /** Sends a copy of {@code bytes} ahead of the held output. For a frame that is streamed at a mark, once {@link #isSentUpTo} it. */
    public void sendAhead(JuteWriter bytes) {
        context.writeAndFlush(context.alloc().directBuffer(bytes.length()).writeBytes(bytes.array(), 0, bytes.length()), context.voidPromise());
    }

    /** Hands what was gathered to the socket. */
    public void flush() {
        if (output != null && !heldOutput && output.isReadable()) {
            ByteBuf out = output;
            output = null;
            context.writeAndFlush(out, context.voidPromise());
        }
    }

    /** From here on output is gathered but not sent. */
    public void holdOutput() {
        flush();
        heldOutput = true;
    }

    /** Ends {@link #holdOutput()} and sends what was gathered meanwhile. */
    public void releaseOutput() {
        heldOutput = false;
        flush();
        if (isPaused(Pause.HELD_OUTPUT)) {
            resumeReading(Pause.HELD_OUTPUT);
            flush();
        }
    }

    /**
     * Sends what was gathered, then closes; a client that does not take it in time is closed without. Later output is dropped.
     */
    public void closeAfterFlush() {
        if (phase == Phase.CLOSING) {
            return;
        }
        phase = Phase.CLOSING;
        heldOutput = false;
        ByteBuf out = output;
        output = null;
        if (out != null && out.isReadable()) {
            ChannelFuture sent = context.writeAndFlush(out).addListener(ChannelFutureListener.CLOSE);
            if (!sent.isDone()) {
                context.executor().schedule(() -> context.close(), LAST_WORDS_MILLIS_MAX, TimeUnit.MILLISECONDS);
            }
        } else {
            if (out != null) {
                out.release();
            }
            context.close();
        }
    }

    /**
     * Sends the output that is not held, then the end of the stream, and discards input until the client closes its end. Closing a
     * socket that has unread input would reset the connection, and the client could lose replies that it has not read yet.
     */
    public void closeGracefully() {
        if (phase == Phase.CLOSING) {
            return;
        }
        flush();
        phase = Phase.CLOSING;
        if (output != null) {
            output.release();
            output = null;
        }
        setReading(true);
        context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> {
            if (sent.isSuccess() && context.channel() instanceof DuplexChannel socket) {
                socket.shutdownOutput();
                context.executor().schedule(() -> context.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
            } else {
                context.close();
            }
        });
    }

    /** Closes without a word. */
    public void close() {
        phase = Phase.CLOSING;
        if (output != null) {
            output.release();
            output = null;
        }
        context.close();
    }

    /** Where {@code more} bytes go. A burst of requests, each small, does not gather answers without limit. */
    private ByteBuf output(int more) {
        if (output != null && output.readableBytes() + more > OUTPUT_BYTES_MAX) {
            if (heldOutput) {
                pauseReading(Pause.HELD_OUTPUT);
            } else {
                flush();
            }
        }
        if (output == null) {
            output = context.alloc().directBuffer(Math.max(OUTPUT_BYTES_INITIAL, more));
        }
        return output.ensureWritable(more);
    }

    // ---- input

    /** How often bytes have come. While it stays the same, every request that is handed over had come before. */
    public long arrivalCount() {
        return arrivalCount;
    }

    /** Charges the {@link InputBudget} for a request that the reception keeps. The same size, negated, ends that. */
    public void countKeptRequest(int bytes) {
        account.countRequest(bytes);
    }

    void onMemoryReserved() {
        reception.onMemoryReserved(this);
    }

    private void setReading(boolean value) {
        if (readSwitch == null) {
            context.channel().config().setAutoRead(value);
        } else {
            readSwitch.setWanted(value);
        }
    }

    public void pauseReading(Pause reason) {
        pauses |= 1 << reason.ordinal();
        // Most clients at the limit send nothing before their reply. Waiting for more input saves them two system calls.
        boolean canWait = reason == Pause.OUTSTANDING_LIMIT && input.isEmpty();
        if (phase != Phase.CLOSING && !canWait) {
            setReading(false);
        }
    }

    public void resumeReading(Pause reason) {
        pauses &= ~(1 << reason.ordinal());
        if (pauses != 0 || phase == Phase.CLOSING) {
            return;
        }
        long before = stats.receivedCount;
        parse();
        flush(); // what was answered on the spot: no read from the socket will end this burst
        if (stats.receivedCount != before) {
            reception.onReadComplete(this);
        }
        if (pauses == 0 && phase != Phase.CLOSING) {
            setReading(true);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        readSizes = ReadSizes.of(ctx.channel(), budget);
        account = new InputAccount(this, budget, input, readSizes);
        if (ioReader == null) {
            splitter = new FrameSplitter(options.frameBytesMax(), ctx.alloc());
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        accepted = reception.onAccept(this);
        if (!accepted) {
            close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof IoThreadReader.Read read) {
            input.addAll(read.frames);
            try {
                onInput();
            } finally {
                readSwitch.arrived(read.socketBytes); // only now, or the socket could be read again just before a pause
            }
            endBurst();
        } else {
            if (readSizes.isOverrun()) {
                splitter.close();
            }
            splitter.split((ByteBuf) message, input);
            onInput();
        }
    }

    private void onInput() {
        if (phase == Phase.CLOSING) {
            discardInput();
            return;
        }
        if (pauses != 0) {
            setReading(false);
        }
        arrivalCount++;
        if (account.cancelWaitIfComplete()) {
            onMemoryReserved();
        } else {
            parse();
        }
    }

    private void discardInput() {
        if (ioReader == null) {
            splitter.close();
        } else {
            ioReader.discardInput();
        }
        if (!parsing) {
            input.clear();
        }
        account.release();
        account.countInput();
    }

    /** Everybody who stood in line before has had a slice. */
    void takeSlice() {
        if (phase != Phase.CLOSING) {
            burstNanos = 0;
            mustWait = false;
            resumeReading(Pause.SLICE);
            endBurst();
        }
    }

    private void endBurst() {
        mustWait |= burstNanos >= TimeSlices.LONG_NANOS;
        burstNanos = 0;
        reception.onReadComplete(this);
    }

    private void parse() {
        if (parsing || input.isEmpty()) {
            return; // a reception that resumes reading from within a call is served by the loop already running
        }
        if (mustWait) {
            standInLine();
            countInput();
            return;
        }
        handOver();
        input.releaseHandled();
        if (phase == Phase.CLOSING) {
            discardInput();
        }
        if (mustWait && !input.isEmpty() && pauses == 0) {
            standInLine();
        }
        countInput();
    }

    /** Hands over the requests that have come whole, as far as the time of this burst goes. */
    private void handOver() {
        parsing = true;
        long last = slices.nanoTime();
        int unclocked = 0;
        try {
            while (!mustWait && pauses == 0 && phase != Phase.CLOSING && parseOne()) {
                if (quick && ++unclocked < QUICK_REQUESTS_MAX) {
                    continue; // a look at the clock takes as long as a good part of such a request
                }
                unclocked = 0;
                long now = slices.nanoTime();
                burstNanos += now - last;
                last = now;
                mustWait = burstNanos >= TimeSlices.SLICE_NANOS;
            }
        } catch (RuntimeException e) {
            closeAfterError(e); // the caller may be a task of the loop, where it would end the process
        } finally {
            parsing = false;
        }
        if (unclocked > 0) {
            burstNanos += slices.nanoTime() - last;
        }
    }

    /** Accounts for the input that is left over. */
    private void countInput() {
        account.countInput();
        if (input.hasFrame()) {
            input.compact();
        } else if (isReading() && phase != Phase.CLOSING) {
            account.reserveIfNeeded();
        }
    }

    private void standInLine() {
        if (!isPaused(Pause.SLICE)) {
            pauseReading(Pause.SLICE);
            slices.await(this);
        }
    }

    private boolean parseOne() {
        if (!input.hasFrame()) {
            if (input.invalidLength().isPresent()) {
                onInvalidLength(input.invalidLength().getAsInt());
            }
            return false;
        }
        prefetch();
        JuteReader frame = input.take(scratch);
        stats.receivedCount++;
        if (phase == Phase.OPEN) {
            request(frame);
        } else {
            phase = Phase.HANDSHAKE;
            handshake(frame);
        }
        account.release();
        return true;
    }

    private void onInvalidLength(int length) {
        if (phase != Phase.FIRST_BYTES || !answeredFourLetterWord(length)) {
            LOG.warn(refused(Refusal.FRAME_SIZE),
                    "Closing {}: the request length of {} bytes is out of range, jute.maxbuffer is {}", remoteAddress(), length,
                    options.frameBytesMax());
            close();
        }
    }

    /** Called before each complete frame. A single request has no other whose cache misses it could overlap. */
    private void prefetch() {
        if (previewedFrames > 0) {
            previewedFrames--;
        } else if (phase == Phase.OPEN && reception.wantsPrefetch()) {
            PathPreview preview = scratch.preview;
            previewedFrames = preview.scan(input.peek()) - 1;
            if (preview.count() > 1) {
                reception.prefetch(preview.hashes(), preview.count());
            }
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
        if (answer instanceof WordAnswer.Listing listing) {
            phase = Phase.CLOSING;
            listings.add(this, context, listing);
        } else {
            byte[] text = ((WordAnswer.Text) answer).text().getBytes(StandardCharsets.UTF_8);
            output(text.length).writeBytes(text);
            closeAfterFlush();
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
            pauseReading(Pause.HANDSHAKE);
            reception.onConnect(this, request);
        } catch (MalformedRecordException e) {
            LOG.warn(refused(Refusal.MALFORMED), "Closing {}: invalid ZooKeeper handshake: {}", remoteAddress(), e.getMessage());
            close();
        }
    }

    private void request(JuteReader frame) {
        int length = frame.remaining();
        if (length < REQUEST_HEADER_BYTES) {
            LOG.warn(refused(Refusal.MALFORMED), "Closing {}: a request of {} bytes has no header", remoteAddress(), length);
            close();
            return;
        }
        try {
            int xid = frame.readInt();
            int opcode = frame.readInt();
            reception.onRequest(this, xid, opcode, frame.buffer(), frame.position(), frame.remaining());
            quick = RequestType.of(opcode).isQuick(Math.max(length, stats.lastReplyBytes));
        } catch (MalformedRecordException e) {
            throw new DecoderException(e); // unreachable: the header's length was checked
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        endBurst();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent && !answersWord) {
            countDrop();
            close();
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
        discardInput();
        if (output != null) {
            output.release();
            output = null;
        }
        if (answersWord) {
            listings.closed(this);
        }
        if (accepted) {
            accepted = false;
            reception.onClosed(this);
        }
    }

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
        if (phase != Phase.CLOSING) {
            refused(Refusal.DROPPED);
        }
    }

    /** For what has gone wrong in this server with a request of this client, and concerns nobody else. */
    public void closeAfterError(Throwable cause) {
        LOG.error(refused(Refusal.INTERNAL_ERROR), "Closing {} after an internal error", remoteAddress(), cause);
        close();
    }
}
