package org.lockstep.compat.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.security.auth.module.UnixSystem;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A headless Chromium with one page, steered by its DevTools protocol. */
final class Browser implements AutoCloseable {
    private static final Pattern LISTENING = Pattern.compile("DevTools listening on ws://127.0.0.1:([0-9]+)/");
    private static final int PATIENCE_SECONDS = 180;
    /** An environment variable, for containers: Chromium's sandbox needs user namespaces, which Docker denies. */
    private static final String NO_SANDBOX = "CHROMIUM_NO_SANDBOX";

    /** Leads to 127.0.0.1, but pages take it for another host. */
    static final String OTHER_HOST = "other-host.test";

    /** What the page complained of: scripts that failed, and what its Content-Security-Policy has kept it from. */
    final List<String> complaints = new CopyOnWriteArrayList<>();
    /** Every address that the page has asked. */
    final List<String> requests = new CopyOnWriteArrayList<>();
    /** The value of every Authorization header that the page has sent. */
    final List<String> passwords = new CopyOnWriteArrayList<>();
    private final Process process;
    private final WebSocket socket;
    private final Map<Integer, CompletableFuture<JsonNode>> waiting = new ConcurrentHashMap<>();
    private int calls;

    /** @param directory for the browser's files, of this test alone */
    Browser(Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of("chromium", "--headless", "--disable-gpu", "--hide-scrollbars",
                "--disable-dev-shm-usage", "--no-first-run", "--disable-quic", "--disable-background-networking",
                "--disable-component-update", "--disable-sync", "--remote-debugging-port=0", "--user-data-dir=" + directory,
                "--no-proxy-server", "--host-resolver-rules=MAP " + OTHER_HOST + " 127.0.0.1"));
        if (new UnixSystem().getUid() == 0 || "true".equals(System.getenv(NO_SANDBOX))) {
            command.add("--no-sandbox"); // Chromium refuses to run as root with its sandbox
        }
        command.add("about:blank");
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
        JsonNode pages = AdminHttp.JSON.readTree(AdminHttp.get(listening(), "/json/list").body());
        String page = pages.get(0).get("webSocketDebuggerUrl").textValue();
        socket = HttpClient.newHttpClient().newWebSocketBuilder().buildAsync(URI.create(page), new Ear())
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        for (String domain : List.of("Log", "Runtime", "Network", "Page")) {
            call(domain + ".enable", Map.of());
        }
    }

    /** The port at which it takes commands. What it says later nobody reads, but it must not wait for that. */
    private int listening() throws IOException {
        BufferedReader out = process.inputReader();
        StringBuilder said = new StringBuilder();
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            said.append(line).append('\n');
            Matcher found = LISTENING.matcher(line);
            if (found.find()) {
                Thread drain = new Thread(() -> out.lines().forEach(rest -> { }), "chromium-output");
                drain.setDaemon(true);
                drain.start();
                return Integer.parseInt(found.group(1));
            }
        }
        String advice = said.indexOf("sandbox") < 0 ? "" : "To run it without its sandbox, set " + NO_SANDBOX + "=true";
        throw new AssertionError("chromium has ended:\n" + said + advice);
    }

    private JsonNode call(String method, Map<String, ?> parameters) throws Exception {
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        waiting.put(++calls, answer);
        ObjectNode message = AdminHttp.JSON.createObjectNode().put("id", calls).put("method", method);
        message.set("params", AdminHttp.JSON.valueToTree(parameters));
        socket.sendText(message.toString(), true).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    void open(String url) throws Exception {
        call("Page.navigate", Map.of("url", url));
    }

    /** From now on, servers take this browser for one on another host. */
    void pretendToUseAProxy() throws Exception {
        call("Network.setExtraHTTPHeaders", Map.of("headers", Map.of("X-Forwarded-For", "192.0.2.1")));
    }

    /** What {@code script} comes to in the page; its exceptions fail the test. */
    JsonNode run(String script) throws Exception {
        JsonNode answer = call("Runtime.evaluate", Map.of("expression", script, "returnByValue", true, "awaitPromise", true));
        if (answer.has("exceptionDetails")) {
            throw new AssertionError(script + ": " + answer.get("exceptionDetails"));
        }
        return answer.at("/result/value");
    }

    /** Fails if the page is wider than the window. Leaves screenshots in {@code target/screenshots}. */
    void assertFitsPhoneAndDesktop(String name) throws Exception {
        Path directory = Files.createDirectories(Path.of("target/screenshots"));
        for (int width : new int[] {360, 1280}) {
            call("Emulation.setDeviceMetricsOverride", Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
            String png = call("Page.captureScreenshot", Map.of("captureBeyondViewport", true)).get("data").asText();
            Files.write(directory.resolve(name + "-" + width + ".png"), Base64.getDecoder().decode(png));
            if (run("document.documentElement.scrollWidth").intValue() > width) {
                throw new AssertionError(name + " is wider than " + width + " pixels");
            }
        }
    }

    /** Waits until {@code script} comes to true. */
    void await(String script) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!run(script).booleanValue()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("waited in vain for " + script + "; the page has:\n"
                        + run("document.body.innerText").asText() + "\n" + complaints);
            }
            Thread.sleep(20);
        }
    }

    @Override
    public void close() {
        socket.abort();
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }

    /** Hears answers and events, which may come in pieces. */
    private final class Ear implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
            text.append(data);
            if (last) {
                try {
                    hear(AdminHttp.JSON.readTree(text.toString()));
                } catch (IOException e) {
                    complaints.add("not to be read: " + text);
                }
                text.setLength(0);
            }
            from.request(1);
            return null;
        }

        private void hear(JsonNode message) {
            if (message.has("id")) {
                waiting.remove(message.get("id").intValue()).complete(message.path("result"));
                return;
            }
            JsonNode about = message.get("params");
            switch (message.get("method").textValue()) {
                case "Network.requestWillBeSent" -> {
                    requests.add(about.at("/request/url").textValue());
                    passwords.addAll(about.at("/request/headers").findValuesAsText("Authorization"));
                }
                case "Runtime.exceptionThrown" -> complaints.add(about.toString());
                case "Log.entryAdded" -> complaints.add(about.at("/entry/text").textValue());
                default -> { }
            }
        }
    }
}
