package org.lockstep.backup;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SnapshotSourceTest {
    private static final String BEGINNING = "HTTP/1.1 200 OK\r\nContent-Type: application/octet-stream\r\nContent-Length: 9\r\n\r\nhalf";

    private static Socket answerHalf(ServerSocket port) {
        try {
            Socket socket = port.accept();
            socket.getInputStream().read();
            socket.getOutputStream().write(BEGINNING.getBytes(StandardCharsets.US_ASCII));
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Tag("slow")
    @Test
    @Timeout(180)
    void aServerThatFallsSilentInItsAnswerIsNotWaitedForForEver() throws IOException {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            CompletableFuture<Socket> silent = CompletableFuture.supplyAsync(() -> answerHalf(port));
            SnapshotSource source = new SnapshotSource("127.0.0.1:" + port.getLocalPort());
            assertThrows(HttpTimeoutException.class, () -> source.ask("after=1.0.0", Duration.ofSeconds(1)).body().readAllBytes());
            Socket socket = silent.getNow(null); // on a slow machine it may not have come so far
            if (socket != null) {
                socket.close();
            }
        }
    }
}
