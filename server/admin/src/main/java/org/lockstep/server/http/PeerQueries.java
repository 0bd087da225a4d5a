package org.lockstep.server.http;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.Fields;
import org.lockstep.server.config.EnsembleServer;

/**
 * Asks all servers one question over the peer port, which needs no majority. Questions and answers are JSON objects in
 * notes: a type, the question's number, and for an answer the index and count of its parts.
 */
@NullMarked
final class PeerQueries {
    private static final byte QUESTION = 4;
    private static final byte ANSWER = 5;
    private static final int HEADER_BYTES = 1 + Long.BYTES + 2 * Short.BYTES;
    private static final int PART_BYTES = 60_000;
    private static final int WAITING_QUESTIONS_MAX = 32;
    private static final long TIMEOUT_MILLIS = 2_000;
    /** For a server that has missed its last question, so that a dead one slows down no page. */
    private static final long SHORT_TIMEOUT_MILLIS = 300;

    /**
     * @param byServer includes this server's
     * @param missing the servers that have not answered
     */
    record Answers(SortedMap<Integer, Fields> byServer, List<Integer> missing) {}

    private record Call(int serverId, SortedMap<Short, byte[]> parts, CompletableFuture<byte[]> answer) {}

    private record Servers(int ownId, List<Integer> otherIds) {}

    private final Facts facts;
    private final Map<String, Function<Fields, @Nullable Object>> topics = new ConcurrentHashMap<>();
    private final Map<Long, Call> calls = new ConcurrentHashMap<>();
    private final Set<Integer> silent = ConcurrentHashMap.newKeySet();
    private final Executor answering = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new ArrayBlockingQueue<>(WAITING_QUESTIONS_MAX),
            new DefaultThreadFactory("lockstep-answer", true),
            new ThreadPoolExecutor.DiscardPolicy());

    PeerQueries(Facts facts) {
        this.facts = facts;
        facts.onNote(this::onNote);
    }

    /** @param answer may wait for the main event loop, and returns null if this server cannot answer now */
    void register(String topic, Function<Fields, @Nullable Object> answer) {
        topics.put(topic, answer);
    }

    /** Waits for the answers. Returns null if this server has none itself. */
    @Nullable
    Answers askAll(String topic, Map<String, ?> parameters) {
        Map<String, Object> question = new HashMap<>(parameters);
        question.put("topic", topic);
        Servers servers = facts.ask(self -> new Servers(
                self.config().serverId(),
                self.config().ensemble().servers().stream()
                        .map(EnsembleServer::id)
                        .filter(id -> id != self.config().serverId())
                        .toList()));
        if (servers == null) {
            return null;
        }
        Map<Integer, CompletableFuture<byte[]>> pending = new TreeMap<>();
        servers.otherIds().forEach(id -> pending.put(id, ask(id, Json.bytes(question))));
        Object own = answer(new Fields(question));
        if (own == null) {
            return null;
        }
        Answers answers = new Answers(new TreeMap<>(Map.of(servers.ownId(), Fields.of(own))), new ArrayList<>());
        pending.forEach((id, future) -> {
            byte[] json = future.join();
            if (json.length == 0) {
                silent.add(id);
            }
            Fields answer = parse(json);
            if (answer.map().isEmpty()) {
                answers.missing().add(id);
            } else {
                answers.byServer().put(id, answer);
            }
        });
        return answers;
    }

    /** Completes with no bytes if the answer is late. */
    private CompletableFuture<byte[]> ask(int serverId, byte[] question) {
        long number = ThreadLocalRandom.current().nextLong();
        Call call = new Call(serverId, new TreeMap<>(), new CompletableFuture<>());
        calls.put(number, call);
        send(serverId, QUESTION, number, question);
        long timeoutMillis = silent.contains(serverId) ? SHORT_TIMEOUT_MILLIS : TIMEOUT_MILLIS;
        return call.answer()
                .completeOnTimeout(new byte[0], timeoutMillis, TimeUnit.MILLISECONDS)
                .whenComplete((answer, failure) -> calls.remove(number));
    }

    private void send(int serverId, byte type, long number, byte[] json) {
        int count = (json.length + PART_BYTES - 1) / PART_BYTES;
        for (int index = 0; index < count; index++) {
            int length = Math.min(PART_BYTES, json.length - index * PART_BYTES);
            byte[] note = ByteBuffer.allocate(HEADER_BYTES + length)
                    .put(type)
                    .putLong(number)
                    .putShort((short) index)
                    .putShort((short) count)
                    .put(json, index * PART_BYTES, length)
                    .array();
            facts.ask(self -> self.tell(serverId, note));
        }
    }

    /** On the main event loop. */
    private void onNote(int serverId, byte[] note) {
        if (note.length < HEADER_BYTES || note[0] != QUESTION && note[0] != ANSWER) {
            return;
        }
        ByteBuffer in = ByteBuffer.wrap(note).position(1);
        long number = in.getLong();
        short index = in.getShort();
        short count = in.getShort();
        byte[] part = new byte[in.remaining()];
        in.get(part);
        if (note[0] == QUESTION) {
            answering.execute(() -> send(serverId, ANSWER, number, Json.bytes(answer(parse(part)))));
            return;
        }
        silent.remove(serverId);
        Call call = calls.get(number);
        if (call != null && call.serverId() == serverId) {
            call.parts().put(index, part);
            if (call.parts().size() == count) {
                ByteArrayOutputStream whole = new ByteArrayOutputStream();
                call.parts().values().forEach(whole::writeBytes);
                call.answer().complete(whole.toByteArray());
            }
        }
    }

    private @Nullable Object answer(Fields question) {
        Function<Fields, @Nullable Object> topic = topics.get(question.text("topic"));
        return topic == null ? null : topic.apply(question);
    }

    private static Fields parse(byte[] json) {
        try {
            return Fields.of(Json.parse(json));
        } catch (IOException e) {
            return Fields.of(null);
        }
    }
}
