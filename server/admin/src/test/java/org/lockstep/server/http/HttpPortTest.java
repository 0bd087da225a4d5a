package org.lockstep.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clients that hold on, ask without reading, or ask for what takes long must neither keep others out nor fill the memory. */
class HttpPortTest {
    private static final int IDLE_MILLIS = 600_000;
    private static final int CONNECTIONS = 300;
    private static final int LARGE_BYTES = 8 << 20;
    private static final int PATIENCE_MILLIS = 60_000;

    private final List<Socket> sockets = new ArrayList<>();
    private int port;

    private void open(Function<Query, Answer> pages) throws IOException {
        port = new HttpPort().open("127.0.0.1", true, 0, IDLE_MILLIS, null, uri -> false, pages);
    }

    @AfterEach
    void closeAll() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private Socket send(String text) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(4 << 10);
        socket.setSoTimeout(PATIENCE_MILLIS);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    private static Answer large(AtomicInteger count) {
        count.incrementAndGet();
        return new Answer(200, "text/plain", new byte[LARGE_BYTES]);
    }

    private static String get(String path) {
        return "GET " + path + " HTTP/1.1\r\nHost: here\r\n\r\n";
    }

    /** The first line of the answer. */
    private String ask(String path) throws IOException {
        return new BufferedReader(new InputStreamReader(send(get(path)).getInputStream(), StandardCharsets.ISO_8859_1)).readLine();
    }

    @Test
    void thoseThatOnlyHoldOnKeepNobodyOut() throws IOException {
        open(query -> Answer.text(200, "here"));
        for (int i = 0; i < CONNECTIONS; i++) {
            send("GET / HT");
        }
        assertEquals("HTTP/1.1 200 OK", ask("/"));
    }

    @Test
    void whoReadsNothingGetsOneAnswerAndNoMore() throws IOException {
        AtomicInteger answers = new AtomicInteger();
        open(query -> query.path().equals("/") ? Answer.text(200, "here") : large(answers));
        Socket greedy = send(get("/large").repeat(100));
        while (answers.get() == 0) {
            Thread.onSpinWait();
        }
        for (int i = 0; i < 100; i++) { // each goes through the same threads behind what was asked for before
            assertEquals("HTTP/1.1 200 OK", ask("/"));
        }
        assertEquals(1, answers.get());
        for (int read = 0; read < LARGE_BYTES * 2;) {
            read += greedy.getInputStream().readNBytes(LARGE_BYTES).length;
        }
        assertTrue(answers.get() > 1, "the next comes when the first is read");
    }

    @Test
    void whatManyDoNotReadIsBoundedTogether() throws IOException {
        AtomicInteger answers = new AtomicInteger();
        open(query -> large(answers));
        int count = (int) (Runtime.getRuntime().maxMemory() / 16 / LARGE_BYTES) + 3;
        for (int i = 0; i < count; i++) {
            send(get("/large"));
            while (answers.get() <= i) {
                Thread.onSpinWait();
            }
        }
        assertTrue(read(sockets.get(0)) < LARGE_BYTES, "who has not read for longest gets the rest all the same");
    }

    /** How many bytes come before the connection ends. */
    private static long read(Socket socket) throws IOException {
        long count = 0;
        byte[] part = new byte[64 << 10];
        try {
            for (int length = socket.getInputStream().read(part); length >= 0; length = socket.getInputStream().read(part)) {
                count += length;
            }
        } catch (SocketException e) {
            // it was cut off
        }
        return count;
    }

    @Test
    void probesWaitForNobody() throws IOException {
        CountDownLatch over = new CountDownLatch(1);
        CountDownLatch begun = new CountDownLatch(2);
        open(query -> {
            if (query.path().equals("/slow")) {
                begun.countDown();
                awaitUninterruptibly(over);
            }
            return Answer.text(200, "here");
        });
        send(get("/slow"));
        send(get("/slow"));
        awaitUninterruptibly(begun);
        assertEquals("HTTP/1.1 200 OK", ask("/health/live"));
        assertEquals("HTTP/1.1 200 OK", ask("/health/ready"));
        over.countDown();
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
