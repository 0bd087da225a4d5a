package org.lockstep.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.lockstep.zkfiles.ZooKeeperDataException;

/** Who the old servers are, and whether they have ended. */
class OldEnsembleTest {
    @Test
    void everyFormOfALineIsUnderstood() {
        OldEnsemble old = OldEnsemble.of("server.1=a:2888:3888:participant;0.0.0.0:2181\nserver.2=b:2888:3888:observer;c:2182\n"
                + "server.3=[::1]:2888:3888;2183\nserver.4=d:1:2|e:1:2:participant\nversion=100000000");
        assertEquals(List.of("a", "b", "[::1]", "d"), old.servers().stream().map(OldEnsemble.Server::host).toList());
        assertEquals(List.of(true, false, true, true), old.servers().stream().map(OldEnsemble.Server::isVoter).toList());
        assertEquals("a", old.servers().get(0).clients().getHostString());
        assertEquals("c", old.servers().get(1).clients().getHostString());
        assertEquals(2183, old.servers().get(2).clients().getPort());
        assertNull(old.servers().get(3).clients());
        assertThrows(ZooKeeperDataException.class, () -> OldEnsemble.of("version=0"));
    }

    /** As images for containers write it. */
    @Test
    void aServerThatListensEverywhereIsWhereItWasAsked() {
        String told = "server.1=0.0.0.0:2888:3888;2181\nserver.2=zk2:2888:3888;0.0.0.0:2181";
        OldEnsemble old = OldEnsemble.of(OldEnsemble.named(told, InetSocketAddress.createUnresolved("zk1", 2181)));
        assertEquals(List.of("zk1", "zk2"), old.servers().stream().map(OldEnsemble.Server::host).toList());
        assertEquals("zk1", old.servers().get(0).clients().getHostString());
        assertTrue(OldEnsemble.named("server.1=[::]:1:2", InetSocketAddress.createUnresolved("::1", 2181)).contains("=[::1]:1:2"));
    }

    @Test
    void anotherProcessReadsTheSame() {
        OldEnsemble old = OldEnsemble.of("server.1=a:2888:3888:participant clients=a:2181,b:2182");
        assertEquals(old.text(), OldEnsemble.of(old.text()).text());
        assertEquals(2182, old.clients().get(1).getPort());
    }

    /**
     * Two of three must have ended; a machine that says nothing counts as a server that lives, until somebody vouches for its
     * end.
     */
    @Test
    void onlyARefusalSaysThatAServerHasEnded() throws Exception {
        try (Socket deaf = new Socket(); ServerSocket election = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            deaf.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)); // it refuses, and nobody else gets its port
            int free = deaf.getLocalPort();
            String ended = "127.0.0.1:" + free + ":" + free;
            String alive = "127.0.0.1:" + free + ":" + election.getLocalPort();
            OldEnsemble old = OldEnsemble.of("server.1=" + ended + " server.2=" + alive + " server.3=no.such.host.invalid:1:2");
            assertEquals(1, old.goneVoters(Set.of()));
            assertFalse(old.hasLostQuorum(Set.of()));
            assertTrue(old.hasLostQuorum(Set.of(3L)));

            OldEnsemble weighted = OldEnsemble.of(old.lines() + "\ngroup.1=1:2:3\nweight.2=10 clients=a:2181");
            assertFalse(OldEnsemble.of(weighted.text()).hasLostQuorum(Set.of(3L)), "server 2 commits alone");
            assertTrue(weighted.hasLostQuorum(Set.of(2L, 3L)));
            assertFalse(OldEnsemble.of("server.1=" + ended + " server.2=" + alive).hasLostQuorum(Set.of()), "with an oracle, too");
        }
    }
}
