package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that every relative link in the manual leads to a file, and every anchor to a heading. */
class ManualLinksTest {
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern ABSOLUTE_URL = Pattern.compile("[a-z]+:.*");
    private static final Pattern CODE_SPAN = Pattern.compile("`[^`]*`");
    private static final Pattern HEADING = Pattern.compile("#{1,6} +(.*)");

    @Test
    void everyRelativeLinkResolves() throws IOException {
        List<Path> pages = new ArrayList<>();
        pages.add(Build.ROOT.resolve("README.md"));
        pages.add(Build.ROOT.resolve("CHANGELOG.md"));
        try (Stream<Path> files = Files.walk(Build.ROOT.resolve("docs"))) {
            files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
        }

        List<String> links = new ArrayList<>();
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            links.addAll(relativeLinks(page));
            for (String link : brokenLinks(page)) {
                broken.add(Build.ROOT.relativize(page) + ": " + link);
            }
        }

        assertFalse(links.isEmpty(), "no links found in " + pages);
        assertEquals(List.of(), broken);
    }

    @Test
    void missingFilesAndHeadingsAreDetected(@TempDir Path directory) throws IOException {
        Path page = directory.resolve("a.md");
        Files.writeString(directory.resolve("b.md"), "# `zoo.cfg`, point-in-time\n## Twice\n## Twice\n");
        String text = """
                # Top
                [ok](#top) [ok](b.md#zoocfg-point-in-time) [ok](b.md#twice-1) [ok](https://example.org/)
                [bad](c.md) ![bad](c.png) [bad](b.md#top) [bad](#comment) `[code](d.md)`

                    [code](e.md)

                ```sh
                # Comment
                [code](f.md)
                ```
                """;
        Files.writeString(page, text);

        assertEquals(List.of("c.md", "c.png", "b.md#top", "#comment"), brokenLinks(page));
    }

    private static List<String> brokenLinks(Path page) throws IOException {
        List<String> broken = new ArrayList<>();
        for (String link : relativeLinks(page)) {
            String[] parts = link.split("#", 2);
            Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
            boolean hasAnchor = parts.length == 2;
            if (!Files.exists(target) || (hasAnchor && !anchors(target).contains(parts[1]))) {
                broken.add(link);
            }
        }
        return broken;
    }

    private static List<String> relativeLinks(Path page) throws IOException {
        List<String> links = new ArrayList<>();
        for (String line : linesOutsideCodeBlocks(page)) {
            Matcher link = LINK.matcher(CODE_SPAN.matcher(line).replaceAll(""));
            while (link.find()) {
                if (!ABSOLUTE_URL.matcher(link.group(1)).matches()) {
                    links.add(link.group(1));
                }
            }
        }
        return links;
    }

    /** GitHub's rules: lower case, no punctuation except - and _, hyphens for spaces, a number after repeats. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        for (String line : linesOutsideCodeBlocks(page)) {
            Matcher heading = HEADING.matcher(line);
            if (heading.matches()) {
                String title = LINK.matcher(heading.group(1).strip()).replaceAll("");
                String words = title.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}_ -]", "");
                String slug = words.replace(' ', '-');
                String anchor = slug;
                for (int repeat = 1; anchors.contains(anchor); repeat++) {
                    anchor = slug + "-" + repeat;
                }
                anchors.add(anchor);
            }
        }
        return anchors;
    }

    private static List<String> linesOutsideCodeBlocks(Path page) throws IOException {
        List<String> lines = new ArrayList<>();
        boolean fenced = false;
        for (String line : Files.readAllLines(page)) {
            if (line.startsWith("```")) {
                fenced = !fenced;
            } else if (!fenced && !line.startsWith("    ")) {
                lines.add(line);
            }
        }
        return lines;
    }
}
