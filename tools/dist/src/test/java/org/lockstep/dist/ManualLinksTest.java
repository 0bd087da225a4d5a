package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that every link in the manual, or to it, leads to a file, and every anchor to a heading. */
class ManualLinksTest {
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern ABSOLUTE_URL = Pattern.compile("[a-z]+:.*");
    private static final Pattern CODE_SPAN = Pattern.compile("`[^`]*`");
    private static final Pattern HEADING = Pattern.compile("#{1,6} +(.*)");
    private static final Pattern PAGE_PATH = Pattern.compile("\\bdocs/[\\w/-]+(\\.md(#[\\w-]+)?)?");
    private static final Pattern LITERAL_CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");
    private static final Pattern SHIPPED = Pattern.compile("(bin|conf)/.*|tools/dist/src/(?!test/).*|.*/src/main/.*");

    @Test
    void alertsMessagesPackagesAndTheChartLeadToPages() throws IOException {
        List<String> sources = new ArrayList<>();
        List<String> broken = new ArrayList<>();
        for (Path file : shippedFiles()) {
            for (String link : pagePaths(Files.readString(file, StandardCharsets.ISO_8859_1))) {
                sources.add(file.getFileName().toString());
                if (!resolves(Build.ROOT.resolve("README.md"), link)) {
                    broken.add(Build.ROOT.relativize(file) + ": " + link);
                }
            }
        }

        assertEquals(List.of(), broken);
        List<String> expected = List.of("alerts.yml", "WaitReason.java", "lockstep.service", "values.yaml", "lockstep");
        assertTrue(sources.containsAll(expected), "no links were found in some of " + expected);
    }

    @Test
    void pathsAreFoundInMessagesAndUnits() {
        String text = """
                "See docs/tasks/" + "a.md#b-c." Documentation=file:/usr/share/lockstep/docs/d.md (docs/gone)
                """;

        assertEquals(List.of("docs/tasks/a.md#b-c", "docs/d.md", "docs/gone"), pagePaths(text));
    }

    @Test
    void theFrontPageListsEveryPage() throws IOException {
        Path front = Build.ROOT.resolve("docs/README.md");
        List<Path> listed = relativeLinks(front).stream()
                .map(link -> front.resolveSibling(link.split("#", 2)[0]))
                .toList();

        try (Stream<Path> files = Files.walk(front.getParent())) {
            List<Path> unlisted = files.filter(file -> file.toString().endsWith(".md"))
                    .filter(page -> !page.equals(front) && !listed.contains(page))
                    .toList();
            assertEquals(List.of(), unlisted);
        }
    }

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
            if (!resolves(page, link)) {
                broken.add(link);
            }
        }
        return broken;
    }

    private static boolean resolves(Path page, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
    }

    private static List<String> pagePaths(String text) {
        return PAGE_PATH
                .matcher(LITERAL_CONCATENATION.matcher(text).replaceAll(""))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private static List<Path> shippedFiles() throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(Build.ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                boolean isGenerated = Stream.of("target", ".git", "data", "logs")
                        .anyMatch(
                                name -> directory.endsWith(name) && Files.exists(directory.resolveSibling("pom.xml")));
                return isGenerated ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()
                        && SHIPPED.matcher(Build.ROOT.relativize(file).toString())
                                .matches()) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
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
