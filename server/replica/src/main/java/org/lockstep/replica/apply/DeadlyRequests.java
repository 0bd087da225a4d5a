package org.lockstep.replica.apply;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.state.BatchWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * Remembers across the death of the process which request was being applied. The log holds that request and hands it out again at
 * each start, so one that no server can bear would end them for ever: after the second death at the same request it is left out.
 *
 * <p>That is done only where nobody can have been told that the request succeeded: a server alone, which never got past it. In an
 * ensemble others may have applied it, and all must do the same: there it is held until they have been asked ({@link
 * HeldRequest}).
 *
 * <p>The place is kept in a file that is mapped into memory, which outlives the process at the price of a store for each request.
 * It does not outlive the machine: what a power cut leaves of it is not believed. On the main event loop, but for its making.
 */
public final class DeadlyRequests {
    /** The name of the record in the log that lists what is left out: it must be known as long as the log has the requests. */
    public static final String RECORD = "left-out-requests";
    /** The name of the record in the log that names what is held: this server has told others that it will not apply it. */
    public static final String HELD_RECORD = "held-request";
    /** The name of the file in the data directory. */
    public static final String FILE = "applying";

    private static final int DEATHS_MAX = 2;
    /** The last eight bytes belong to the data directory, which keeps the id of the run there. */
    public static final int FILE_BYTES = 4096;
    private static final int PLACE_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;
    /** Where in a place the request's number stands. */
    private static final int NUMBER = PLACE_BYTES - Integer.BYTES;
    private static final long MAGIC = 0x4c6f636b73746570L;
    private static final int BOOT_AT = 8;
    private static final int DONE_AT = 16;
    private static final int NOW_AT = DONE_AT + PLACE_BYTES;
    private static final int SUSPECT_AT = NOW_AT + PLACE_BYTES;
    private static final int DEATHS_AT = SUSPECT_AT + PLACE_BYTES;
    /** Stands for a request's number where there is none: before the first of a slot. */
    private static final int NONE = -1;
    /** Behind everything: without this file's word all that the log holds may have been done before. */
    private static final Request UNKNOWN = new Request(new Position(Long.MAX_VALUE, 0, 0), NONE);

    /**
     * A request by its place.
     *
     * @param slot the slot that holds it
     * @param number how many requests stand before it in that slot
     */
    public record Request(Position slot, int number) implements Comparable<Request> {
        @Override
        public int compareTo(Request other) {
            int bySlot = slot.compareTo(other.slot);
            return bySlot != 0 ? bySlot : Integer.compare(number, other.number);
        }

        /** Reads {@code view.index.rank.number}, as {@link #toString} writes it. */
        public static Request parse(String text) {
            String[] parts = text.trim().split("\\.");
            if (parts.length != 4) {
                throw new IllegalArgumentException("not of the form view.index.rank.number: " + text);
            }
            return new Request(new Position(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Integer.parseInt(parts[2])),
                    Integer.parseInt(parts[3]));
        }

        @Override
        public String toString() {
            return slot.viewId() + "." + slot.index() + "." + slot.rank() + "." + number;
        }
    }

    private final ByteBuffer memory;
    private final List<Request> leftOut = new ArrayList<>();
    /** To be left out as soon as the log knows. */
    private final List<Request> beingRecorded = new ArrayList<>();
    private final Request suspect;
    private final int deaths;
    private final boolean changed;
    private Request held;
    private boolean inDoubt;
    private Position slot = Position.START;
    private int number;
    private boolean again;

    private DeadlyRequests(ByteBuffer memory, long boot, List<Request> known, List<Request> heldBefore, List<Request> configured,
            boolean alone) {
        this.memory = memory;
        leftOut.addAll(known);
        configured.stream().filter(request -> !leftOut.contains(request)).forEach(leftOut::add);
        if (memory.getLong(0) != MAGIC || memory.getLong(BOOT_AT) != boot) {
            memory.putInt(DEATHS_AT, 0);
            write(NOW_AT, new Request(Position.START, NONE));
            write(SUSPECT_AT, new Request(Position.START, NONE));
            write(DONE_AT, UNKNOWN);
            memory.putLong(BOOT_AT, boot);
            memory.putLong(0, MAGIC);
        }
        Request last = read(NOW_AT);
        if (last.number() != NONE) {
            memory.putInt(DEATHS_AT, last.equals(read(SUSPECT_AT)) ? memory.getInt(DEATHS_AT) + 1 : 1);
            write(SUSPECT_AT, last);
            write(NOW_AT, new Request(last.slot(), NONE));
        }
        suspect = read(SUSPECT_AT);
        deaths = memory.getInt(DEATHS_AT);
        held = heldBefore.isEmpty() ? null : heldBefore.get(0);
        if (deaths >= DEATHS_MAX && suspect.compareTo(read(DONE_AT)) > 0) {
            held = suspect;
        }
        if (!alone && held == null && deaths >= DEATHS_MAX) {
            held = suspect;
            inDoubt = true;
            memory.putInt(DEATHS_AT, DEATHS_MAX - 1); // the next start may have more memory, and tries it once
        }
        if (alone && held != null && !leftOut.contains(held)) {
            leftOut.add(held);
        }
        held = leftOut.contains(held) ? null : held;
        changed = leftOut.size() > known.size();
    }

    /**
     * Reads what the process before has left, and counts its death if it died over a request.
     *
     * @param file is made when it is missing
     * @param bootId names the time since the machine was started
     * @param record what {@link #encode} returned last; null for none
     * @param heldRecord what {@link #encodeHeld} returned last; null for none
     * @param configured what the operator wants to be left out
     * @param alone whether this server is the only one
     */
    public static DeadlyRequests open(Path file, String bootId, byte[] record, byte[] heldRecord,
            List<Request> configured, boolean alone) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            if (channel.size() < FILE_BYTES) {
                channel.write(ByteBuffer.allocate(FILE_BYTES), 0); // a hole could find the disk full later, which ends a JVM
            }
            return open(channel.map(FileChannel.MapMode.READ_WRITE, 0, FILE_BYTES), bootId, record, heldRecord, configured, alone);
        }
    }

    /** The same on {@code memory}, which has {@link #FILE_BYTES} and outlives the process. */
    public static DeadlyRequests open(ByteBuffer memory, String bootId, byte[] record, byte[] heldRecord, List<Request> configured,
            boolean alone) {
        return new DeadlyRequests(memory, bootId.hashCode(), decode(record), decode(heldRecord), configured, alone);
    }

    /** One that forgets with the process. */
    public static DeadlyRequests inMemory() {
        return new DeadlyRequests(ByteBuffer.allocate(FILE_BYTES), 0, List.of(), List.of(), List.of(), false);
    }

    private static List<Request> decode(byte[] record) {
        List<Request> requests = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(record == null ? new byte[0] : record);
        while (in.remaining() >= PLACE_BYTES) {
            requests.add(new Request(new Position(in.getLong(), in.getLong(), in.getInt()), in.getInt()));
        }
        return requests;
    }

    /** What is left out, for the log: to be stored there before anything is applied, if it {@link #hasChanged}. */
    public byte[] encode() {
        return encode(leftOut);
    }

    private static byte[] encode(List<Request> requests) {
        ByteBuffer out = ByteBuffer.allocate(requests.size() * PLACE_BYTES);
        requests.forEach(request -> out.putLong(request.slot().viewId()).putLong(request.slot().index())
                .putInt(request.slot().rank()).putInt(request.number()));
        return out.array();
    }

    /** As {@link #encode}, with {@code request}, which is to be left out next. */
    public byte[] encodeWith(Request request) {
        beingRecorded.add(request);
        List<Request> all = new ArrayList<>(leftOut);
        all.addAll(beingRecorded);
        return encode(all);
    }

    /** The log knows that {@code request} is left out. */
    public void leaveOut(Request request) {
        beingRecorded.remove(request);
        leftOut.add(request);
        held = request.equals(held) ? null : held;
    }

    /** Whether {@code request} is left out, or will be as soon as the log knows. */
    public boolean isRecorded(Request request) {
        return leftOut.contains(request) || beingRecorded.contains(request);
    }

    /** Whether a request of the slot at {@code position} will be left out as soon as the log knows. */
    public boolean isBeingRecorded(Position position) {
        return !beingRecorded.isEmpty() && beingRecorded.stream().anyMatch(request -> request.slot().equals(position));
    }

    /** What is left out, never changed by who asks. */
    public List<Request> leftOut() {
        return leftOut;
    }

    /** In an ensemble: the request that this server has died over again and again, and never got past; null for none. */
    public Request held() {
        return held;
    }

    /**
     * Whether {@link #held} may have succeeded here before, so that a client may know: because it was applied again when this
     * server died over it, or because the machine has rebooted since. Others may help this server past it, but it must not be left
     * out for the deaths of this one.
     */
    public boolean isInDoubt() {
        return inDoubt;
    }

    /**
     * Whether a server that holds {@code told} never got past the request held here, and never will by itself. That is so for an
     * earlier one of the same slot, too: it goes on only with a state that stands behind the slot.
     */
    public boolean isHeldWith(Request told) {
        return held != null && !inDoubt && told.slot().equals(held.slot()) && told.number() <= held.number();
    }

    /** {@link #held} for the log: to be stored there before anybody is told. */
    public byte[] encodeHeld() {
        return encode(List.of(held));
    }

    /**
     * The same slots, for another server: what is left out is marked in them, and so in its log, for good. Nobody else need tell
     * it.
     */
    public List<Slot> mark(List<Slot> slots) {
        if (leftOut.isEmpty() || slots.isEmpty()) {
            return slots;
        }
        List<Slot> marked = new ArrayList<>(slots);
        for (Request request : leftOut) {
            marked.replaceAll(slot -> slot.position().equals(request.slot()) ? mark(slot, request.number()) : slot);
        }
        return marked;
    }

    private static Slot mark(Slot slot, int number) {
        try {
            return new Slot(slot.position(), BatchWriter.leaveOut(slot.payload(), number));
        } catch (MalformedRecordException e) {
            return slot; // the configuration names a request that there is not
        }
    }

    /** The last slot that this server is known to have applied since the machine started; {@link Position#START} for none. */
    public Position lastApplied() {
        Request done = read(DONE_AT);
        return done.slot().viewId() == UNKNOWN.slot().viewId() ? Position.START : done.slot(); // it may be half written
    }

    /** As {@link #lastApplied()}, from a {@code file} of any boot: a power loss can only make it older. The file may be missing. */
    public static Position lastApplied(Path file) throws IOException {
        byte[] content = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        ByteBuffer copy = ByteBuffer.wrap(Arrays.copyOf(content, FILE_BYTES));
        return new DeadlyRequests(copy, copy.getLong(BOOT_AT), List.of(), List.of(), List.of(), false).lastApplied();
    }

    /** Whether more is left out than the record said. */
    public boolean hasChanged() {
        return changed;
    }

    private Request read(int at) {
        return new Request(new Position(memory.getLong(at), memory.getLong(at + 8), memory.getInt(at + 16)),
                memory.getInt(at + NUMBER));
    }

    private void write(int at, Request request) {
        writeSlot(at, request.slot());
        memory.putInt(at + NUMBER, request.number());
    }

    private void writeSlot(int at, Position position) {
        memory.putLong(at, position.viewId()).putLong(at + 8, position.index()).putInt(at + 16, position.rank());
    }

    // ---- while requests are applied

    /**
     * The requests of the slot at {@code position} come next.
     *
     * @param fromLog whether the log has handed it out again: then nobody waits for its requests
     */
    void slotBegins(Position position, boolean fromLog) {
        slot = position;
        number = 0;
        again = fromLog;
        writeSlot(NOW_AT, position);
        if (!again) {
            writeSlot(DONE_AT, position);
            memory.putInt(DONE_AT + NUMBER, NONE);
        }
    }

    /** The next request is about to be applied. */
    void begins() {
        memory.putInt(NOW_AT + NUMBER, number);
    }

    /** It is applied, and from now on its client may be told so. */
    void ends() {
        memory.putInt(NOW_AT + NUMBER, NONE);
        mayBeKnown();
        number++;
    }

    /** Somebody may hear of it from now on, though it may not be finished: it can never be left out. */
    void mayBeKnown() {
        if (!again) {
            memory.putInt(DONE_AT + NUMBER, number);
        }
    }

    /** All requests of the slot are applied. */
    void slotEnds() {
        Request last = new Request(slot, number);
        if (again && last.compareTo(read(DONE_AT)) > 0) {
            write(DONE_AT, last);
        }
    }

    /** Whether the next request is to be left out. */
    boolean isLeftOut() {
        return !leftOut.isEmpty() && leftOut.contains(new Request(slot, number));
    }

    /** How many processes have died in a row over the next request. */
    int deaths() {
        return deaths > 0 && number == suspect.number() && slot.equals(suspect.slot()) ? deaths : 0;
    }

    /** The next request, by its place. */
    Request next() {
        return new Request(slot, number);
    }
}
