package org.lockstep.compat.servers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** Asks bin/jvm.bash for the JVM flags that {@code zkServer.sh} gives a server on this JDK. */
@NullMarked
final class ScriptTuning {
    private static final Map<Question, List<String>> ANSWERS = new ConcurrentHashMap<>();

    private record Question(String givenFlags, boolean isMember) {}

    private ScriptTuning() {}

    static List<String> flags(ServerOptions options) {
        String given = "-Xmx" + options.heapMegabytes() + "m " + String.join(" ", options.jvmFlags());
        Question question = new Question(given, options.serverId() != 0);
        return ANSWERS.computeIfAbsent(question, ScriptTuning::ask);
    }

    private static List<String> ask(Question question) {
        try (InputStream in = requireNonNull(ScriptTuning.class.getResourceAsStream("/jvm.bash"))) {
            String script = """
                    JAVA_MAJOR=$1 SERVER_JVMFLAGS=$2
                    %s
                    find_tuning - <<<"$3"
                    printf '%%s\\n' "${TUNING[@]}"
                    """.formatted(new String(in.readAllBytes(), UTF_8));
            String jdk = Integer.toString(Runtime.version().feature());
            String config = question.isMember() ? "server.1=" : "";
            return Command.output("bash", "-c", script, "jvm.bash", jdk, question.givenFlags(), config)
                    .lines()
                    .filter(line -> line.startsWith("-")) // bash may warn of a missing locale
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
