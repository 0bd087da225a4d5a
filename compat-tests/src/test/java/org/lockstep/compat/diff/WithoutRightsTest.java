package org.lockstep.compat.diff;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.diff.Requests.Op;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** A client without rights tries everything on nodes that are closed to it, and is told what ZooKeeper tells it and no more. */
@Tag("slow")
class WithoutRightsTest {
    private static final int OWNER = 0;
    private static final int STRANGER = 1;
    private static final Acl OWNERS = new Acl(Perms.ALL, new Id("auth", ""));
    private static final byte[] DATA = Requests.bytes("classified");
    private static final byte[] VAULT = Requests.bytes("/p/vault");
    private static final byte[] KEY = Requests.bytes("/p/vault/key");
    private static final byte[] LEASE = Requests.bytes("/p/vault/lease");
    private static final byte[] LATER = Requests.bytes("/p/vault/later");
    /** The stranger never asks for this one. */
    private static final byte[] UNGUESSED = Requests.bytes("/p/vault/unguessed");
    private static final List<byte[]> GUESSED = List.of(VAULT, KEY, LEASE, LATER, Requests.bytes("/p/vault/none/below"));

    @TempDir
    static Path directory;
    @AutoClose
    private static ServerPair pair;
    private final Requests requests = new Requests();
    private final List<Step> steps = new ArrayList<>();
    private List<Acl> acl;

    @BeforeAll
    static void start() throws IOException {
        pair = new ServerPair(Profile.STOCK, Kind.LOCKSTEP, directory);
    }

    /** @param granted to everybody; no right but that to read may show anything */
    @ParameterizedTest
    @ValueSource(ints = {0, Perms.WRITE, Perms.CREATE, Perms.DELETE, Perms.ADMIN})
    void readsAndWrites(int granted) throws IOException {
        furnish(granted);
        for (byte[] path : GUESSED) {
            read(path);
            write(path, 99);
            write(path, -1);
        }
        assertLearnsNoMore();
    }

    @Test
    void watches() throws IOException {
        furnish(0);
        for (int mode = 0; mode <= 1; mode++) { // persistent, and recursive
            send(STRANGER, Requests.pathType(OpCode.ADD_WATCH, Requests.bytes(Program.ROOT), mode));
            for (byte[] path : GUESSED) {
                send(STRANGER, Requests.pathType(OpCode.ADD_WATCH, path, mode));
            }
        }
        GUESSED.forEach(this::read);
        changeEverything();
        assertLearnsNoMore();
    }

    /** A client may claim to have had any watches, at any time: before the nodes were made, or after. */
    @ParameterizedTest
    @CsvSource({"3, 0", "3, 1000", "5, 0", "5, 1000"})
    void watchesThatAreSetAgain(int lists, long seen) throws IOException {
        furnish(0);
        steps.add(new Step.Burst(STRANGER, List.of(Requests.setWatches(seen, Collections.nCopies(lists, GUESSED)))));
        changeEverything();
        assertLearnsNoMore();
    }

    private void furnish(int granted) {
        acl = granted == 0 ? List.of(OWNERS) : List.of(OWNERS, new Acl(granted, new Id("world", "anyone")));
        for (int slot : List.of(OWNER, STRANGER)) {
            steps.add(new Step.Connect(slot, slot, false, 120_000, Step.Password.RIGHT, true, false, 0, List.of()));
        }
        steps.add(new Step.Burst(OWNER, List.of(Requests.auth(0, "digest", Requests.bytes("owner:secret")))));
        send(OWNER, Requests.create(VAULT, DATA, acl, 0), Requests.create(KEY, DATA, acl, 0),
                Requests.create(LEASE, DATA, acl, 1), Requests.create(UNGUESSED, DATA, acl, 1));
    }

    private void read(byte[] path) {
        for (int opcode : List.of(OpCode.EXISTS, OpCode.GET_DATA, OpCode.GET_CHILDREN, OpCode.GET_CHILDREN2)) {
            send(STRANGER, Requests.read(opcode, path, true));
        }
        for (int opcode : List.of(OpCode.GET_ACL, OpCode.GET_EPHEMERALS, OpCode.GET_ALL_CHILDREN_NUMBER, OpCode.SYNC)) {
            send(STRANGER, Requests.path(opcode, path));
        }
        send(STRANGER, Requests.pathType(OpCode.CHECK_WATCHES, path, 3), Requests.multi(OpCode.MULTI_READ,
                List.of(Requests.read(OpCode.GET_DATA, path, true), Requests.read(OpCode.GET_CHILDREN, path, true))));
    }

    /** Which error comes first tells of existence, versions and children. */
    private void write(byte[] path, int version) {
        for (Op op : List.of(Requests.create(path, null, List.of(new Acl(Perms.ALL, new Id("ip", "10.0.0.1"))), 0),
                Requests.setData(path, null, version), Requests.pathVersion(OpCode.DELETE, path, version))) {
            send(STRANGER, Requests.multi(OpCode.MULTI, List.of(op)), op);
        }
        send(STRANGER, Requests.multi(OpCode.MULTI, List.of(Requests.pathVersion(OpCode.CHECK, path, version))),
                Requests.setAcl(path, Requests.OPEN_ACL, 99));
    }

    private void changeEverything() {
        send(OWNER, Requests.create(LATER, DATA, acl, 0), Requests.setData(KEY, null, -1), Requests.setData(UNGUESSED, null, -1),
                Requests.multi(OpCode.MULTI, List.of(Requests.pathVersion(OpCode.DELETE, UNGUESSED, -1),
                        Requests.create(UNGUESSED, DATA, acl, 1))), Requests.pathVersion(OpCode.DELETE, KEY, -1),
                Requests.bare(OpCode.CLOSE_SESSION));
    }

    private void send(int slot, Op... ops) {
        for (Op op : ops) {
            steps.add(new Step.Burst(slot, List.of(requests.request(op))));
        }
    }

    private void assertLearnsNoMore() throws IOException {
        send(STRANGER, Requests.read(OpCode.GET_DATA, VAULT, false));
        Comparison comparison = pair.run(new Program(0, Profile.STOCK, steps));
        assertTrue(comparison.isEqual(), comparison::differenceText);
        String told = comparison.actual().stream().flatMap(List::stream).filter(line -> line.startsWith("slot " + STRANGER))
                .collect(Collectors.joining("\n"));
        assertTrue(told.contains("err=" + ErrorCode.NO_AUTH), told);
        assertFalse(told.contains("unguessed"), told);
    }
}
