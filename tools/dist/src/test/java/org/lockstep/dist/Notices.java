package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A parsed THIRD-PARTY-NOTICES.txt: the entry of each jar, and the texts by their numbers, such as "[1]". */
record Notices(Map<String, String> entries, Map<String, String> texts) {
    private static final Pattern ENTRY = Pattern.compile("(?m)^(\\S+\\.jar)\n((?: {4}.*\n)+)");
    private static final Pattern TEXT_NUMBER = Pattern.compile("\\[\\d+]");
    /** A phrase from the grant of each licence in use: Apache, EPL, MIT, BSD and OpenLDAP. */
    private static final Pattern GRANT =
            Pattern.compile("hereby\\s+grants|Permission\\s+is\\s+hereby\\s+granted|Redistribution\\s+and\\s+use");

    static Notices parse(String file) {
        String[] parts = file.split("(?m)^={80}\n(?=\\[\\d+] )");
        Notices notices = new Notices(new TreeMap<>(), new TreeMap<>());
        ENTRY.matcher(parts[0]).results().forEach(entry -> notices.entries.put(entry.group(1), entry.group(2)));
        for (int i = 1; i < parts.length; i++) {
            notices.texts.put(parts[i].substring(0, parts[i].indexOf(' ')), parts[i]);
        }
        return notices;
    }

    /** Fails unless exactly these jars are listed, each third-party one with a licence name and a licence text. */
    void assertCovers(Map<String, byte[]> jars) throws IOException {
        assertFalse(jars.isEmpty());
        assertEquals(jars.keySet(), entries.keySet());
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            String jar = entry.getKey();
            if (entry.getValue().contains("Part of Lockstep")) {
                assertFalse(
                        Archive.ofJar(jars.get(jar))
                                .below("org/lockstep/")
                                .files()
                                .isEmpty(),
                        jar);
            } else {
                Matcher name = Pattern.compile("Licence: +\\S").matcher(entry.getValue());
                assertTrue(name.find(), jar + " has no licence name");
                assertTrue(GRANT.matcher(textsOf(jar)).find(), jar + " has no licence text");
            }
        }
    }

    /** The texts of all jars whose names begin with {@code prefix}. */
    String textsOf(String prefix) {
        return entries.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(prefix))
                .flatMap(entry -> TEXT_NUMBER.matcher(entry.getValue()).results())
                .map(number -> texts.get(number.group()))
                .collect(Collectors.joining());
    }
}
