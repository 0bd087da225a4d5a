package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.process.PeerPortError;
import org.lockstep.wire.door.FreePorts;
import org.slf4j.LoggerFactory;

/** How a server of an ensemble says that it cannot start. */
class EnsembleStartTest {
    @TempDir
    Path directory;

    private ServerConfig config(String host, String... more) throws Exception {
        return config(host, 2888, more);
    }

    private ServerConfig config(String host, int port, String... more) throws Exception {
        Properties zooCfg = new Properties();
        zooCfg.setProperty("dataDir", directory.toString());
        zooCfg.setProperty("clientPort", "0");
        zooCfg.setProperty("electionPortBindRetry", "1");
        zooCfg.setProperty("server.1", host + ":" + port + ":3888");
        zooCfg.setProperty("server.2", "other.invalid:2888:3888");
        for (String line : more) {
            zooCfg.setProperty(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
        }
        Files.writeString(directory.resolve("myid"), "1");
        return ServerConfig.of(zooCfg);
    }

    private String bindError(ServerConfig config) {
        StartException error = PeerPortError.of(config.ensemble(), new BindException("Address already in use"));
        assertEquals(14, error.exitCode().value());
        return error.getMessage();
    }

    @Test
    void anAddressOfAnotherMachineIsNamed() throws Exception {
        // 192.0.2.0/24 is set aside for documentation: no machine has it.
        assertEquals("server.1=192.0.2.1:2888:3888:participant: 192.0.2.1 (192.0.2.1) is not an address of this machine; correct "
                + "the line, correct myid if this is not server 1, or set quorumListenOnAllIPs=true", bindError(config("192.0.2.1")));
        assertTrue(bindError(config("name.invalid")).contains("name.invalid does not resolve; correct the line, correct myid"));
    }

    @Test
    void aPortThatIsTakenIsNamed() throws Exception {
        String expected = "cannot listen on port 2888 for the other servers (Address already in use); stop the process that uses the port";
        for (ServerConfig config : new ServerConfig[] {config("127.0.0.1"), config("0.0.0.0"),
            config("192.0.2.1", "quorumListenOnAllIPs=true")}) {
            assertTrue(bindError(config).contains(expected), bindError(config));
        }
    }

    /** As in a container whose name is known only a while after it has started. */
    @Test
    void whatHindersListeningMayPass() throws Exception {
        Logger log = (Logger) LoggerFactory.getLogger(PeerPort.class);
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getFormattedMessage());
            }
        };
        appender.start();
        log.addAppender(appender);
        ServerSocket taken = new ServerSocket(FreePorts.next(), 1, InetAddress.getLoopbackAddress());
        try {
            ServerConfig config = config("127.0.0.1", taken.getLocalPort(), "electionPortBindRetry=0");
            FutureTask<LockstepServer> start = new FutureTask<>(() -> LockstepServer.start(config));
            new Thread(start, "start").start();
            String warning = lines.poll(180, TimeUnit.SECONDS);
            assertTrue(warning.contains("cannot listen on port " + taken.getLocalPort()), warning);
            taken.close();
            start.get(180, TimeUnit.SECONDS).close();
        } finally {
            taken.close();
            log.detachAppender(appender);
        }
    }

    @Test
    void aStartWhosePeerPortIsTakenEndsWithThatError() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ServerConfig config = config("127.0.0.1", taken.getLocalPort());
            StartException error = assertThrows(StartException.class, () -> LockstepServer.start(config));
            assertEquals(14, error.exitCode().value());
            assertTrue(error.getMessage().contains("cannot listen on port " + taken.getLocalPort()), error.getMessage());
        }
    }
}
