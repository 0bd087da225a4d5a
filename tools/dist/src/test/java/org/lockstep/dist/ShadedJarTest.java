package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What the jar of lockstep-testing contains. ConsumerBuildTest runs it. */
class ShadedJarTest {
    private static final String SHADED = "org/lockstep/shaded/";
    private static final Pattern OWN_NAME = Pattern.compile("(org/lockstep/|org/apache/curator/test/|META-INF/maven/"
            + "|META-INF/native/liborg_lockstep_shaded_).*"
            + "|META-INF/MANIFEST.MF|META-INF/THIRD-PARTY-NOTICES.txt|lockstep-version.properties|logback-\\w+.xml");

    private static Archive jar;

    @BeforeAll
    static void read() throws IOException {
        jar = Archive.ofJar(Files.readAllBytes(Build.SHADED_JAR));
    }

    @Test
    void nothingCanShadowAnotherLibrary() {
        List<String> foreign = jar.files().keySet().stream()
                .filter(name -> !OWN_NAME.matcher(name).matches() || name.equals("logback-test.xml"))
                .toList();
        assertEquals(List.of(), foreign);
    }

    @Test
    void everyRelocatedClassThatTheServerUsesIsThere() {
        Pattern reference = Pattern.compile(SHADED + "(?:[a-z0-9_]+/)+[A-Z]\\w*");
        Set<String> used = new TreeSet<>();
        jar.files().forEach((name, content) -> {
            if (name.endsWith(".class") && !name.startsWith(SHADED)) {
                // In a class file, a tag byte or a semicolon follows each name.
                String constants = new String(content, StandardCharsets.ISO_8859_1);
                reference.matcher(constants).results().map(MatchResult::group).forEach(used::add);
            }
        });
        assertTrue(used.contains(SHADED + "io/netty/channel/epoll/Epoll"), used.toString());
        used.removeIf(name -> jar.files().containsKey(name + ".class"));
        assertEquals(Set.of(), used);
    }

    /**
     * The user's build chooses SLF4J. A method that only version 2 has would stop the server when it first logs that
     * line.
     */
    @Test
    void everyCallOfSlf4jWorksWithItsOldestVersion() throws Exception {
        Set<Call> calls = new HashSet<>();
        jar.files().forEach((name, content) -> {
            if (name.endsWith(".class") && new String(content, StandardCharsets.ISO_8859_1).contains("org/slf4j/")) {
                calls.addAll(Call.allIn(content));
            }
        });
        calls.removeIf(call -> !call.owner().startsWith("org/slf4j/"));
        assertTrue(calls.stream().anyMatch(call -> call.name().equals("warn")), calls.toString());
        URL[] oldest = {Build.OLDEST_SLF4J.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(oldest, ClassLoader.getPlatformClassLoader())) {
            calls.removeIf(call -> call.resolvesIn(loader));
        }
        assertEquals(Set.of(), calls);
    }

    @Test
    void everyBundledJarIsListedWithItsLicence() throws IOException {
        Map<String, byte[]> bundled = new TreeMap<>();
        for (Map.Entry<String, byte[]> candidate :
                Archive.ofTarball(Build.TARBALL).jars().entrySet()) {
            if (Archive.ofJar(candidate.getValue()).files().keySet().stream().anyMatch(ShadedJarTest::isBundledCode)) {
                bundled.put(candidate.getKey(), candidate.getValue());
            }
        }
        Notices.parse(jar.text("META-INF/THIRD-PARTY-NOTICES.txt")).assertCovers(bundled);
    }

    private static boolean isBundledCode(String name) {
        String nativeName = name.replace("/libnetty", "/liborg_lockstep_shaded_netty");
        return (name.endsWith(".class") || name.endsWith(".so"))
                && (jar.files().containsKey(nativeName) || jar.files().containsKey(SHADED + name));
    }
}
