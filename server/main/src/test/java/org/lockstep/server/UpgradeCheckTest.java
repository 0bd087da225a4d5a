package org.lockstep.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.Founding;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.files.StorageOptions;
import org.lockstep.server.serving.TestServer;
import org.lockstep.wire.door.FreePorts;

/** Which old peers keep a server from starting. No test builds those releases, so a socket gives their answer. */
class UpgradeCheckTest {
    @TempDir
    Path dataDir;

    @ParameterizedTest
    @CsvSource({"6, 0, false", "6, 1, true", "7, 1, false", "7, 2, true", "8, 2, false"})
    void aStrayOldServerBlocksOnlyDataThatWouldChange(int level, int oldPeers, boolean isRefused) throws Exception {
        DataDirectory.found(dataDir, dataDir, StorageOptions.DEFAULT, Founding.joining(UUID.randomUUID()));
        FeatureLevelMark.remove(dataDir);
        FeatureLevelMark.write(dataDir, level);
        Files.writeString(dataDir.resolve("myid"), "1");
        try (ServerSocket second = oldServer();
                ServerSocket third = oldServer()) {
            Optional<String> refusal = UpgradeCheck.refusal(TestServer.config(
                    dataDir,
                    "server.1",
                    address(FreePorts.next()),
                    "server.2",
                    address(oldPeers > 0 ? second.getLocalPort() : FreePorts.next()),
                    "server.3",
                    address(oldPeers > 1 ? third.getLocalPort() : FreePorts.next())));
            assertEquals(
                    isRefused ? Optional.of("server 2 runs a release before 0.9.0") : Optional.empty(),
                    refusal.map(text -> text.split(",")[0]));
        }
    }

    private static String address(int port) {
        return "127.0.0.1:" + port + ":" + FreePorts.next();
    }

    private static ServerSocket oldServer() throws IOException {
        ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Thread.startVirtualThread(() -> {
            try (Socket probe = listener.accept()) {
                probe.getOutputStream().write(refusalOfTheVersion());
                probe.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException _) {
                // This case does not ask it.
            }
        });
        return listener;
    }

    /** A hello of version 2: its length, "refused", "other version", no text, and the checksum. */
    private static byte[] refusalOfTheVersion() {
        ByteBuffer hello = ByteBuffer.allocate(19).put("LOCKSTEP".getBytes(US_ASCII));
        hello.putShort((short) 2).putShort((short) 7).put(new byte[] {4, 5, 0});
        CRC32C crc = new CRC32C();
        crc.update(hello.array(), 0, hello.position());
        return hello.putInt((int) crc.getValue()).array();
    }
}
