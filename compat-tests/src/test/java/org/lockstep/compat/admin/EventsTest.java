package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.cli.Lockstep;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.wire.BulkSession;
import org.lockstep.wire.door.FreePorts;

/** {@code lockstep events}, {@code lockstep sessions} and the page, while real servers fail. */
@Tag("slow")
class EventsTest {
    private static final long OUTAGE_MILLIS = 4_000;
    private static final int SESSION_TIMEOUT_MILLIS = 4_000;
    private static final int WAVE = 6;

    private final List<Integer> ports = new ArrayList<>();
    private EnsembleProcesses ensemble;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        ensemble = new EnsembleProcesses(3, directory, options -> {
            ports.add(FreePorts.next());
            options.heapMegabytes(192).adminPort(ports.get(ports.size() - 1));
        });
        ensemble.start();
        awaitAllMembers();
    }

    @AfterEach
    void stop() {
        ensemble.close();
    }

    private void awaitAllMembers() throws Exception {
        for (int i = 0; i < 3; i++) {
            AdminHttp.awaitListening(ensemble.server(i), ports.get(i));
        }
        Await.view(ensemble.server(0), "1,2,3");
        Await.until(
                ensemble.server(0),
                () -> CommandResult.run(ports.get(0), "events", "-o", "json")
                        .out()
                        .contains("\"missing\" : [ ]"));
    }

    private List<JsonNode> events(Predicate<JsonNode> wanted) throws Exception {
        List<JsonNode> events = new ArrayList<>();
        CommandResult.json(ports.get(0), "events").get("events").forEach(events::add);
        return events.stream().filter(wanted).toList();
    }

    private JsonNode awaitEvent(Predicate<JsonNode> wanted) throws Exception {
        Await.until(ensemble.server(0), () -> !events(wanted).isEmpty());
        return events(wanted).get(0);
    }

    private static Predicate<JsonNode> says(String text) {
        return event -> event.get("text").asText().contains(text);
    }

    @Tag("release")
    @Test
    void anOutageIsListedAndShownOnThePage(@TempDir Path profile) throws Exception {
        StringWriter followed = new StringWriter();
        ExecutorService follower = Executors.newSingleThreadExecutor();
        follower.execute(() -> Lockstep.commandLine()
                .setOut(new PrintWriter(followed))
                .setErr(new PrintWriter(new StringWriter()))
                .execute("events", "--follow", "-o", "json", "--server", "127.0.0.1:" + ports.get(0)));
        try (Browser browser = new Browser(profile)) {
            browser.open("http://127.0.0.1:" + ports.get(0) + "/");
            browser.await("document.querySelectorAll('.server .version').length == 3");
            ensemble.server(1).kill();
            ensemble.server(2).kill();
            long killedMillis = System.currentTimeMillis();

            awaitEvent(says("This server is waiting"));
            CommandResult alone = CommandResult.run(ports.get(0), "events");
            assertEquals(0, alone.code());
            assertTrue(alone.out().contains("Lost the connection to server 3"), alone.out());
            assertTrue(alone.err().contains("Server 2 has not answered"), alone.err());
            assertTrue(alone.err().contains("The events of server 1 reach back to its start at"), alone.err());
            assertCardsAgreeWithStatus(browser, "waiting,down,down");
            browser.await("document.querySelectorAll('.server .since').length == 3"
                    + " && document.querySelectorAll('.server .step').length == 3");
            browser.assertFitsPhoneAndDesktop("outage");

            Thread.sleep(Math.max(0, killedMillis + OUTAGE_MILLIS - System.currentTimeMillis()));
            ensemble.server(1).launch();
            ensemble.server(2).launch();
            JsonNode view = awaitEvent(event -> event.path("pause_ms").asLong() >= OUTAGE_MILLIS);
            assertEquals("view", view.get("kind").asText());
            assertTrue(ensemble.server(0).log().contains(view.get("text").asText()), view.toString());
            awaitAllMembers();

            assertCardsAgreeWithStatus(browser, "member,member,member");
            browser.await("document.getElementById('outage').textContent.startsWith('No write could commit for')"
                    + " && document.getElementById('events').textContent.includes('Writes paused for about')"
                    + " && document.querySelector('#writes .outages').getBBox().width >= 3"
                    + " && document.querySelector('#writes .marks').getAttribute('d') != ''");
            browser.assertFitsPhoneAndDesktop("after-outage");
            String afterStorm = "takeEvents({servers: [], missing: [2], events: Array.from({length: 3000},"
                    + " (_, id) => ({id, kind: 'fsync', time: Date.now(), text: 'slow'}))});"
                    + "document.getElementById('events').textContent.includes('Writes paused for about')";
            assertTrue(browser.run(afterStorm).booleanValue());
            assertEquals(List.of(), browser.complaints);

            assertEachOnceAndInOrder(events(event -> true));
            assertEquals(3, events(says("ZooKeeper clients on")).size(), "a warm-up's servers must not show");
            Await.until(ensemble.server(0), () -> followed.toString().split("ZooKeeper clients on").length == 6);
            List<String> ids = new ArrayList<>();
            for (String line : followed.toString().lines().toList()) {
                ids.add(AdminHttp.JSON.readTree(line).get("id").asText());
            }
            assertEquals(ids.stream().distinct().toList(), ids);
            assertTrue(ids.contains(view.get("id").asText()));
            assertEquals(
                    "[]",
                    CommandResult.json(ports.get(0), "events", "--since", "2999-01-01T00:00:00Z")
                            .get("events")
                            .toString());
        } finally {
            follower.shutdownNow();
        }
    }

    private void assertCardsAgreeWithStatus(Browser browser, String states) throws Exception {
        browser.await(
                "[...document.querySelectorAll('.server')].map(card => card.querySelectorAll('span')[1].textContent)"
                        + ".join() == '" + states + "'");
        StringWriter out = new StringWriter();
        Lockstep.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(new StringWriter()))
                .execute("status", "-o", "roles", "--server", ensemble.connectString());
        List<String> roles = out.toString()
                .lines()
                .filter(line -> line.matches("[-0-9] +127.*"))
                .map(line -> line.split("  +")[2])
                .toList();
        assertEquals(states, String.join(",", roles), out.toString());
    }

    private static void assertEachOnceAndInOrder(List<JsonNode> events) {
        List<Long> times =
                events.stream().map(event -> event.get("time").asLong()).toList();
        assertEquals(times.stream().sorted().toList(), times);
        List<String> views = events.stream()
                .filter(says(" begins: "))
                .map(event -> event.get("text").asText().split(":")[0])
                .toList();
        assertFalse(views.isEmpty());
        assertEquals(views.stream().distinct().toList(), views);
    }

    @Test
    void aSessionsEndIsExplainedByAnyServer(@TempDir Path profile) throws Exception {
        List<BulkSession> silent = new ArrayList<>();
        try (Browser browser = new Browser(profile)) {
            for (int i = 0; i < WAVE; i++) {
                silent.add(new BulkSession(ensemble.addresses().get(1), SESSION_TIMEOUT_MILLIS, 0));
            }
            Await.until(ensemble.server(0), () -> sessions().size() == WAVE);
            JsonNode live = sessions().get(0);
            String id = live.get("id").asText();
            assertEquals(2, live.get("server").asInt());
            assertTrue(live.get("address").asText().matches("127.0.0.1:[0-9]+"), live.toString());

            ensemble.server(2).kill();
            awaitEvent(says("This server expired"));
            awaitEvent(says("clients lost their connection"));
            CommandResult result = CommandResult.run(ports.get(0), "sessions", "--id", id);
            assertTrue(result.out().matches("(?s).*State +expired at .*, because .*no contact.*"), result.out());
            assertTrue(result.out().contains(live.get("address").asText()), result.out());
            assertTrue(result.out().contains("Lost the connection to server 3"), result.out());
            assertTrue(result.err().contains("Server 3 is not serving or has not answered"), result.err());
            JsonNode ended =
                    CommandResult.json(ports.get(0), "sessions", "--id", id).at("/sessions/0");
            assertEquals(live.get("last_contact"), ended.get("last_contact"));

            browser.open("http://127.0.0.1:" + ports.get(0) + "/sessions#" + id);
            browser.await("(document.getElementById('end')?.textContent.includes('no contact') ?? false)"
                    + " && document.querySelector('.events').textContent.includes('server 3')");
            browser.assertFitsPhoneAndDesktop("expired-session");
            assertEquals(List.of(), browser.complaints);
        } finally {
            for (BulkSession session : silent) {
                session.close();
            }
        }
    }

    private JsonNode sessions() throws Exception {
        return CommandResult.json(ports.get(0), "sessions").get("sessions");
    }
}
