package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Transaction;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** The admin server's page at {@code /}, and what its script asks for. */
@Tag("slow")
class PageTest {
    private static final int TRANSFER_BYTES_MAX = 300_000;

    private static ServerProcess server;
    private static ZooKeeper client;
    private static int port;

    @TempDir
    static Path directory;

    @BeforeAll
    static void start() throws Exception {
        port = FreePorts.next();
        server = new LockstepProcess(new ServerOptions(directory).heapMegabytes(192).set("admin.enableServer", "true")
                .set("slowRequestMillis", "20").set("admin.serverAddress", "127.0.0.1")
                .set("admin.serverPort", Integer.toString(port))).start();
        AdminHttp.awaitListening(server, port);
        client = FourLetterShapeTest.use(server);
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        server.close();
    }

    private static JsonNode status(long after) throws Exception {
        return AdminHttp.JSON.readTree(AdminHttp.get(port, "/page/status?after=" + after).body());
    }

    @Test
    void itIsSmallAndNeedsNobodyElse() throws Exception {
        int bytes = 0;
        for (String path : new String[] {"/", "/page.css", "/element.js", "/page.js", "/znodes", "/znodes.js", "/events.js",
            "/sign-in.js", "/sessions", "/sessions.js"}) {
            HttpResponse<String> file = AdminHttp.get(port, path);
            assertEquals(200, file.statusCode(), path);
            assertFalse(file.body().replace("http://www.w3.org/2000/svg", "").contains("://"), path);
            String policy = file.headers().firstValue("Content-Security-Policy").orElseThrow();
            assertTrue(policy.startsWith("default-src 'none'; script-src 'self';"), policy);
            bytes += file.body().length();
        }
        assertTrue(bytes < TRANSFER_BYTES_MAX, bytes + " bytes");
    }

    @Test
    void itKnowsTheServer() throws Exception {
        JsonNode status = status(0);
        assertEquals("standalone", status.get("mode").textValue());
        assertEquals("pause", status.at("/restart/answer").textValue());
        assertEquals(1, status.get("connections").intValue());
        assertEquals(1, status.get("ephemerals").intValue());
        assertTrue(status.get("disk_free_bytes").longValue() > 0);
    }

    /** Each write that is made from now on is in one of the samples that come. */
    @Test
    void whatHappensIsInTheSamples() throws Exception {
        int writes = 1;
        assertEquals("writes", status(0).get("measured").get(writes).textValue());
        long last = awaitSample(System.currentTimeMillis()).get(0).longValue();
        for (int i = 0; i < 20; i++) {
            client.setData("/p", new byte[i], -1);
        }
        int seen = 0;
        while (seen < 20) {
            JsonNode sample = awaitSample(last);
            last = sample.get(0).longValue();
            int count = sample.get(1 + 3 * writes).intValue();
            seen += count;
            assertEquals(count == 0, sample.get(2 + 3 * writes).isNull());
            assertEquals(count == 0, sample.get(3 + 3 * writes).isNull());
        }
        assertEquals(20, seen);
    }

    /** Some thousand znodes in one request: sooner or later that takes longer than 20 ms. */
    @Test
    void aSlowRequestIsInTheLog() throws Exception {
        String line = "Slow request: multi that begins with /slow of session 0x" + Long.toHexString(client.getSessionId());
        for (int round = 0; !server.logTail().contains(line); round++) {
            assertTrue(round < 100, server.logTail());
            Transaction many = client.transaction()
                    .create("/slow", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            for (int i = 0; i < 5000; i++) {
                many.setData("/slow", new byte[10], -1);
            }
            many.delete("/slow", -1).commit();
        }
        assertTrue(AdminHttp.command(port, "monitor").get("slow_requests_count").longValue() > 0);
    }

    /** What strangers have named stands there as they have named it, and is nothing else. */
    @Test
    void aBrowserShowsIt(@TempDir Path profile) throws Exception {
        String path = "/<img src=x onerror=alert(1)>";
        try (Browser browser = new Browser(profile)) {
            browser.open("http://127.0.0.1:" + port + "/");
            browser.await("document.getElementById('state')?.textContent == 'standalone'");
            String charts = "[...document.querySelectorAll('.plot .chart')].filter(chart => chart.checkVisibility())";
            browser.await(charts + ".map(chart => chart.clientHeight > 150).join() == 'true,true'");
            browser.run("document.querySelector('summary').click()");
            browser.await(charts + ".length == 9");
            for (int i = 0; i < 100; i++) {
                client.exists(path, false);
            }
            browser.await("[...document.querySelectorAll('#busiest span')].some(line => line.textContent == '" + path + "')");
            String own = "http://127.0.0.1:" + port + "/";
            assertTrue(browser.requests.stream().allMatch(url -> url.startsWith(own) || url.equals("data:,")),
                    browser.requests.toString());
            assertEquals(List.of(), browser.complaints);
        }
    }

    /** What the page has shown before is no answer to whether one may restart the server now. */
    @Tag("release")
    @Test
    void aServerThatDoesNotAnswerGivesNoAdvice(@TempDir Path profile) throws Exception {
        try (Browser browser = new Browser(profile)) {
            browser.open("http://127.0.0.1:" + port + "/");
            browser.await("document.getElementById('restart')?.textContent.includes('With a pause.') ?? false");
            server.freeze();
            try {
                browser.await("document.getElementById('restart').textContent.includes('Unknown.')");
                assertEquals(List.of(), green(browser));
            } finally {
                server.thaw();
            }
            browser.await("document.getElementById('restart').textContent.includes('With a pause.')");
            assertTrue(browser.complaints.stream().noneMatch(complaint -> complaint.contains("NaN")), browser.complaints.toString());
        }
    }

    /** Which of the badge and the frame around the view are painted in the colour for "healthy". */
    private static List<String> green(Browser browser) throws Exception {
        JsonNode names = browser.run("""
                (() => {
                    const probe = document.body.appendChild(element('i', {class: 'good'}));
                    const green = getComputedStyle(probe).color;
                    probe.remove();
                    return Object.entries({badge: '#state', frame: '.group.view'})
                        .filter(([, selector]) => getComputedStyle(document.querySelector(selector)).borderTopColor == green)
                        .map(([name]) => name);
                })()""");
        List<String> green = new ArrayList<>();
        names.forEach(name -> green.add(name.textValue()));
        return green;
    }

    @Tag("release")
    @Test
    void badgeAndFrameAreNotGreenWhileAServerIsDead(@TempDir Path profile, @TempDir Path data) throws Exception {
        List<Integer> ports = new ArrayList<>();
        try (EnsembleProcesses ensemble = new EnsembleProcesses(EnsembleProcesses.Kind.LOCKSTEP, 4, 1,
                EnsembleProcesses.Place.LOOPBACK, data, options -> {
                    ports.add(FreePorts.next());
                    options.patient().withoutDemotions().heapMegabytes(128)
                            .set("admin.enableServer", "true").set("admin.serverAddress", "127.0.0.1")
                            .set("admin.serverPort", Integer.toString(ports.get(ports.size() - 1)));
                }); Browser browser = new Browser(profile)) {
            ensemble.start();
            AdminHttp.awaitListening(ensemble.server(0), ports.get(0));
            AdminHttp.awaitListening(ensemble.server(3), ports.get(3));
            String healthy = "/^(member|observer)$/.test(document.getElementById('state')?.textContent)";
            browser.open("http://127.0.0.1:" + ports.get(0) + "/");
            browser.await(healthy);
            assertEquals("", browser.run("document.body.innerText.match(/leader|follower/)?.[0] ?? ''").asText());
            assertEquals(List.of("badge", "frame"), green(browser));

            assertEquals("good, badge good", asStandby(browser, "pinned"));
            assertEquals("warn, badge warn", asStandby(browser, "stalled"));

            ensemble.server(2).kill();
            browser.await("document.querySelector('.group:not(.view) .server span.bad')?.textContent == 'down'");
            for (int memberOrObserver : List.of(ports.get(0), ports.get(3))) {
                browser.open("http://127.0.0.1:" + memberOrObserver + "/");
                browser.await("location.port == " + memberOrObserver + " && document.querySelectorAll('.view .server').length == 2"
                        + " && document.getElementById('state').textContent.endsWith('1 of 4 servers unavailable')");
                assertEquals(List.of(), green(browser));
            }

            ensemble.server(2).start();
            browser.await(healthy + " && document.querySelectorAll('.view .server').length == 3");
            assertEquals(List.of("badge", "frame"), green(browser));
        }
    }

    /** The classes of a standby's role and of the badge. A server that really stalls may rejoin between two of the page's requests. */
    private static String asStandby(Browser browser, String reason) throws Exception {
        return browser.run("""
                ask('page/status?after=0').then(status => {
                    const standby = {...status.servers[2], state: 'standby', in_view: false, standby: {reason: '%s', why: 'of a test'}};
                    status.servers = [status.servers[0], standby];
                    showHealth(status);
                    showEnsemble(status);
                    return document.querySelector('.why').previousSibling.className + ', ' + byId('state').className;
                })""".formatted(reason)).textValue();
    }

    private static void create(String path, String data) throws Exception {
        client.create(path, data.getBytes(StandardCharsets.UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    private static String jsonView(Browser browser, String path, String data) throws Exception {
        create(path, data);
        browser.run("document.getElementById('form').value = 'JSON'; location.hash = '" + path + "'");
        browser.await("document.getElementById('path').textContent == '" + path + "'");
        return browser.run("document.getElementById('data').textContent").textValue();
    }

    @Tag("release")
    @Test
    void theJsonViewChangesNothingButWhitespace(@TempDir Path profile) throws Exception {
        String stored = """
                {"id":72057594037927937, "2":[1.0,-0,1E400,{ },[]],"1":null,
                "id":"\\u00e9\\/ \\"{a,  b}: \\\\","<b>":{"größe":true}}""";
        String shown = """
                {
                  "id": 72057594037927937,
                  "2": [
                    1.0,
                    -0,
                    1E400,
                    { },
                    []
                  ],
                  "1": null,
                  "id": "\\u00e9\\/ \\"{a,  b}: \\\\",
                  "<b>": {
                    "größe": true
                  }
                }""";
        try (Browser browser = new Browser(profile)) {
            browser.open("http://127.0.0.1:" + port + "/znodes");
            browser.await("document.querySelectorAll('#tree button').length > 1");
            assertEquals(shown, jsonView(browser, "/json", stored));
            assertEquals("72057594037927937", jsonView(browser, "/json/number", "72057594037927937"));
            assertEquals("Not valid JSON:\n{\"a\":1,}", jsonView(browser, "/json/invalid", "{\"a\":1,}"));
            String deep = "[".repeat(2_000) + "]".repeat(2_000);
            assertEquals(deep, jsonView(browser, "/json/deep", deep).replaceAll("\\s", ""));
            assertEquals("\"a\ufffdb\"", jsonView(browser, "/json/format", "\"a\u202eb\""));
            assertTrue(jsonView(browser, "/json/large", "1".repeat(70_000)).startsWith("Too large to format as JSON."));
            assertEquals(List.of(), browser.complaints);
        }
    }

    private static String treeButton(String path) {
        return "document.querySelector('#tree [data-path=\"" + path + "\"]')";
    }

    private static void awaitSelection(Browser browser, String path) throws Exception {
        browser.await("[...document.querySelectorAll('#tree [aria-current]')].map(node => node.dataset.path).join() == '" + path + "'");
    }

    @Test
    void theTreeMarksTheSelection(@TempDir Path profile) throws Exception {
        for (String path : List.of("/selection", "/selection/a", "/selection/a/deep", "/selection/b", "/selection/c\u202ed")) {
            create(path, "");
        }
        try (Browser browser = new Browser(profile)) {
            browser.open("http://127.0.0.1:" + port + "/znodes#/selection/a/deep");
            awaitSelection(browser, "/selection/a/deep");
            browser.run(treeButton("/selection/b") + ".click()");
            awaitSelection(browser, "/selection/b");
            String background = "getComputedStyle(%s).backgroundColor";
            assertNotEquals(browser.run(background.formatted(treeButton("/selection/a/deep"))),
                    browser.run(background.formatted(treeButton("/selection/b"))));
            browser.run("history.back()");
            awaitSelection(browser, "/selection/a/deep");
            browser.run(treeButton("/selection/c\u202ed") + ".click()");
            browser.await("document.getElementById('path').textContent == '/selection/c\ufffdd'");
            assertEquals("c\ufffdd", browser.run(treeButton("/selection/c\u202ed") + ".textContent").textValue());
            assertEquals(List.of(), browser.complaints);
        }
    }

    private static String marker(Browser browser, String path) throws Exception {
        return browser.run("getComputedStyle(" + treeButton(path) + ", '::before').content").textValue().replace("\"", "");
    }

    @Test
    void theTreeMarksZnodesWithChildrenBeforeTheyAreOpened(@TempDir Path profile) throws Exception {
        for (String path : List.of("/marks", "/marks/leaf", "/marks/parent", "/marks/parent/x", "/marks/secret", "/marks/secret/x")) {
            create(path, "");
        }
        client.setACL("/marks/secret", Arrays.asList(new ACL(ZooDefs.Perms.CREATE, ZooDefs.Ids.ANYONE_ID_UNSAFE)), -1);
        assertEquals("[\"parent\"]", znode("/marks", "").get("with_children").toString());
        try (Browser browser = new Browser(profile)) {
            browser.open("http://127.0.0.1:" + port + "/znodes#/marks/leaf");
            awaitSelection(browser, "/marks/leaf");
            assertEquals("", marker(browser, "/marks/leaf"));
            assertEquals("", marker(browser, "/marks/secret"));
            assertEquals("▸", marker(browser, "/marks/parent"));
            browser.run(treeButton("/marks/parent") + ".click()");
            browser.await(treeButton("/marks/parent/x") + " != null");
            assertEquals("▾", marker(browser, "/marks/parent"));
            browser.run(treeButton("/marks/parent") + ".click()");
            assertEquals("▸", marker(browser, "/marks/parent"));
            assertEquals(List.of(), browser.complaints);
        }
    }

    /** The data of one znode must never stand below the name of another. */
    @Tag("release")
    @Test
    void anAnswerThatComesLateIsLeftOut(@TempDir Path profile) throws Exception {
        for (String name : List.of("early", "late")) {
            client.create("/" + name, name.getBytes(StandardCharsets.UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        try (Browser browser = new Browser(profile)) {
            browser.open("http://127.0.0.1:" + port + "/znodes");
            browser.await("document.getElementById('path')?.textContent == '/'"
                    + " && document.querySelectorAll('#tree button').length > 2");
            browser.run("window.asks = window.fetch; window.fetch = (...what) => what[0].includes('late')"
                    + " ? new Promise(go => window.answer = () => go(asks(...what))) : asks(...what); location.hash = '/late'");
            browser.await("typeof answer == 'function'");
            browser.run("location.hash = '/early'");
            browser.await("document.getElementById('data').textContent == 'early'");
            browser.run("answer(); new Promise(go => setTimeout(go, 500))");
            assertEquals("/early early", browser.run("document.getElementById('path').textContent + ' '"
                    + " + document.getElementById('data').textContent").textValue());
        }
    }

    private static JsonNode znode(String path, String after, String... headers) throws Exception {
        return AdminHttp.JSON.readTree(AdminHttp.get(port, "/page/znode?path=" + path + "&after=" + after, headers).body());
    }

    @Test
    void longListingsComeInPages() throws Exception {
        client.create("/long", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        Transaction children = client.transaction();
        for (int i = 100; i < 350; i++) {
            children.create("/long/" + i, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        children.commit();
        JsonNode first = znode("/long", "");
        assertEquals(200, first.get("children").size());
        assertEquals("299", first.get("children").get(199).textValue());
        assertTrue(first.get("more").booleanValue());
        JsonNode second = znode("/long", "299");
        assertEquals("300", second.get("children").get(0).textValue());
        assertEquals(50, second.get("children").size());
        assertFalse(second.get("more").booleanValue());
        assertFalse(znode("/missing", "").get("exists").booleanValue());
    }

    /** As in {@code zkCli.sh}: what everybody may read, and more for who has signed in. The own address proves nothing here. */
    @Test
    void whoMayNotReadSeesNothing(@TempDir Path profile) throws Exception {
        String markup = "{\"<b>\": \"<script>alert(1)</script>\"}";
        String bob = DigestAuthenticationProvider.generateDigest("bob:secret");
        List<ACL> bobs = Arrays.asList(new ACL(ZooDefs.Perms.ALL, new Id("digest", bob)),
                new ACL(ZooDefs.Perms.READ, new Id("ip", "127.0.0.1")));
        client.create("/bobs", markup.getBytes(StandardCharsets.UTF_8), bobs, CreateMode.PERSISTENT);
        JsonNode closed = znode("/bobs", "");
        assertFalse(closed.get("may_read").booleanValue());
        assertFalse(closed.has("data"));
        assertTrue(closed.get("acl").isNull() && closed.get("children").isNull(), closed.toString());
        assertFalse(znode("/bobs", "", "Authorization", "digest bob:wrong").has("data"));
        assertTrue(znode("/bobs", "", "Authorization", "digest bob:secret").has("data"));
        try (Browser browser = new Browser(profile)) {
            browser.open("http://127.0.0.1:" + port + "/znodes");
            browser.await("[...document.querySelectorAll('#tree button')].some(node => node.textContent == 'bobs')");
            browser.run("[...document.querySelectorAll('#tree button')].find(node => node.textContent == 'bobs').click()");
            browser.await("document.getElementById('data').textContent.startsWith('Not allowed')");
            browser.run("document.getElementById('user').value = 'bob'; document.getElementById('password').value = 'secret';"
                    + "document.querySelector('#sign button').click()");
            browser.await("document.getElementById('data').textContent == '" + markup + "'");
            browser.run("document.getElementById('form').value = 'hex';"
                    + "document.getElementById('form').dispatchEvent(new Event('change'))");
            browser.await("document.getElementById('data').textContent.startsWith('000000  7b 22 3c 62 3e ')");
            assertEquals(List.of(), browser.complaints);
            assertSendsNoPasswordWhereHttpsIsRequired(browser);
        }
    }

    /** The client port is on loopback, so other hosts need HTTPS. */
    private static void assertSendsNoPasswordWhereHttpsIsRequired(Browser browser) throws Exception {
        assertFalse(browser.passwords.isEmpty(), "on the server's host, the page has sent it");
        browser.pretendToUseAProxy();
        browser.open("http://" + Browser.OTHER_HOST + ":" + port + "/znodes");
        browser.await("document.getElementById('error')?.textContent.includes('needs HTTPS') ?? false");
        browser.passwords.clear();
        browser.run("document.getElementById('error').textContent = ''; document.getElementById('user').value = 'bob';"
                + "document.getElementById('password').value = 'secret'; document.querySelector('#sign button').click()");
        browser.await("document.getElementById('error').textContent.includes('needs HTTPS')");
        assertEquals(List.of(), browser.passwords);
    }

    @Test
    void theHistoryShowsWhoDeletedAZnode(@TempDir Path profile) throws Exception {
        String path = "/history/<img src=x onerror=alert(1)> 100%#?&+";
        create("/history", "");
        create(path, "");
        client.delete(path, -1);
        String newest = "[...document.querySelectorAll('#changes tr:first-child td')].slice(2).map(cell => cell.textContent).join('|')"
                + " == 'deleted|session 0x" + Long.toHexString(client.getSessionId()) + "|" + path + "'";
        try (Browser browser = new Browser(profile)) {
            browser.open("http://127.0.0.1:" + port + "/znodes#/history");
            browser.await("document.querySelectorAll('#changes tr').length == 3 && " + newest);
            browser.run("document.querySelector('#changes td:last-child a').click()");
            browser.await("document.querySelectorAll('#changes tr').length == 2 && " + newest);
            assertEquals("there is no such znode", browser.run("document.getElementById('error').textContent").textValue());
            assertTrue(browser.run("document.getElementById('history-note').textContent").textValue().contains("reaches back to"));
            assertEquals(List.of(), browser.complaints);
        }
    }

    private static JsonNode awaitSample(long after) throws Exception {
        while (true) {
            JsonNode samples = status(after).get("samples");
            if (!samples.isEmpty()) {
                return samples.get(0);
            }
            assertTrue(server.isAlive());
            Thread.sleep(50);
        }
    }
}
