package org.lockstep.cli.status;

import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.ClientText;

/**
 * What one server reports about itself.
 *
 * @param response to {@code srvr}; empty if the server is down
 */
@NullMarked
record ServerStatus(Endpoint endpoint, String response) {
    /** A backstop for what socket timeouts do not cover: name lookups and TLS handshakes. */
    private static final int DEADLINE_SECONDS = 15;

    private static final Pattern STANDBYS = Pattern.compile("; standby ([^;)]+)");
    private static final Pattern STANDBY = Pattern.compile("([0-9]{1,10}) ([a-z]+)");

    /** Sends a four-letter word on a new thread. The result is empty if the server does not respond in time. */
    static CompletableFuture<String> query(Endpoint endpoint, String word, Consumer<String> warnings) {
        CompletableFuture<String> response = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            try {
                response.complete(endpoint.send(word));
            } catch (SSLException e) {
                warnings.accept("TLS connection to " + endpoint.address() + " failed: " + e.getMessage()
                        + "; set the zookeeper.ssl.* properties in CLIENT_JVMFLAGS (see docs/security.md)");
                response.complete("");
            } catch (IOException e) {
                response.complete("");
            }
        });
        thread.setDaemon(true);
        thread.start();
        return response.completeOnTimeout("", DEADLINE_SECONDS, TimeUnit.SECONDS);
    }

    /** The text after {@code "name: "}; empty if there is no such line. */
    String field(String name) {
        String prefix = name + ": ";
        return response.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> ClientText.inOneLine(line.substring(prefix.length())))
                .findFirst()
                .orElse("");
    }

    String mode() {
        String mode = field("Mode");
        return !mode.isEmpty() ? mode : response.isBlank() ? "down" : "not serving";
    }

    boolean isServingVoter() {
        return Set.of("leader", "follower", "standalone").contains(mode());
    }

    boolean isServing() {
        return isServingVoter() || mode().equals("observer");
    }

    /** The reason for each id in a line such as {@code View: 7 (members 1,2,3; standby 4 stalled, 5 pinned)}. */
    Map<Integer, String> standbys() {
        Map<Integer, String> reasons = new TreeMap<>();
        Matcher list = STANDBYS.matcher(field("View"));
        if (list.find()) {
            STANDBY.matcher(list.group(1))
                    .results()
                    .forEach(each -> reasons.put(Integer.valueOf(each.group(1)), each.group(2)));
        }
        return reasons;
    }

    /** The ids after {@code label} in a line such as {@code View: 7 (members 1,2,3; rank 0; suspected 3)}. */
    Stream<Integer> idsInView(String label) {
        Matcher ids = Pattern.compile(label + " ([0-9]{1,10}(,[0-9]{1,10})*)").matcher(field("View"));
        return ids.find() ? Arrays.stream(ids.group(1).split(",")).map(Integer::valueOf) : Stream.empty();
    }
}
