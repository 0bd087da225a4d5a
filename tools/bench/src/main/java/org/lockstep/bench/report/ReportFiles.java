package org.lockstep.bench.report;

import static java.util.function.Predicate.not;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.UsageException;

/** The two pages of benchmark results, and the README's table. Only the text between markers is ever replaced. */
@NullMarked
public final class ReportFiles {
    /** The section of each page that names the commit, the machine and the date. */
    static final String RUN = "run";

    static final String UNMEASURED = "Not measured.";

    private static final String END = "<!-- /zkBench -->";

    private record Page(Path file, List<String> topics) {}

    private final Path readme;
    private final List<Page> pages;

    private ReportFiles(Path directory) {
        readme = directory.resolve("../README.md");
        List<String> others =
                Report.PUBLISHED.stream().filter(not(Report.MAIN::contains)).toList();
        pages = List.of(
                new Page(directory.resolve("reference/performance.md"), Report.MAIN),
                new Page(directory.resolve("reference/more-benchmarks.md"), others));
    }

    /** Checks the pages now, so that a mistake does not show only after a long run. */
    public static ReportFiles open(Path directory) throws UsageException, IOException {
        ReportFiles files = new ReportFiles(directory);
        for (Page page : files.pages) {
            Path name = directory.relativize(page.file());
            if (!Files.isRegularFile(page.file()) || !Files.isWritable(page.file())) {
                throw new UsageException("--report " + directory + ": contains no writable " + name
                        + ". Name the docs directory, or a copy of it.");
            }
            String text = Files.readString(page.file());
            for (String section :
                    Stream.concat(Stream.of(RUN), page.topics().stream()).toList()) {
                if (!section(section).matcher(text).find()) {
                    throw new UsageException("--report " + directory + ": " + name + " needs the line " + start(section)
                            + ", followed by " + END);
                }
            }
        }
        return files;
    }

    /** The text between a topic's markers. Empty if no page has it. */
    String read(String topic) throws IOException {
        return readFromPageOf(topic, topic);
    }

    /** The run that the page of this topic names. */
    String runOf(String topic) throws IOException {
        return readFromPageOf(topic, RUN);
    }

    private String readFromPageOf(String topic, String name) throws IOException {
        for (Page page : pages) {
            Matcher section = section(name).matcher(Files.readString(page.file()));
            if (page.topics().contains(topic) && section.find()) {
                return section.group().replace(start(name), "").replace(END, "").strip();
            }
        }
        return "";
    }

    /** Empties each page whose topics a new run covers, so that no older table stays if the run is cut short. */
    void clear(Collection<String> topics, String run) throws IOException {
        for (Page page : pages) {
            if (topics.containsAll(page.topics())) {
                Map<String, String> sections = new HashMap<>(Map.of(RUN, run));
                page.topics().forEach(topic -> sections.put(topic, UNMEASURED));
                replace(page.file(), sections);
            }
        }
    }

    /** Rewrites those of these tables that a page has, and leaves the others as they are. */
    void writeTables(Map<String, String> tables) throws IOException {
        for (Page page : pages) {
            replace(page.file(), tables);
        }
    }

    /** Rewrites the table of a README beside the docs directory, if it has one, from the main page's tables. */
    void writeHeadlines() throws IOException {
        if (Files.isRegularFile(readme) && Files.readString(readme).contains(start(Report.HEADLINES))) {
            replace(readme, Map.of(Report.HEADLINES, Headlines.table(mainTables())));
        }
    }

    /** The text of each topic of the main page. */
    Map<String, String> mainTables() throws IOException {
        Map<String, String> tables = new HashMap<>();
        for (String topic : Report.MAIN) {
            tables.put(topic, read(topic));
        }
        return tables;
    }

    private static void replace(Path file, Map<String, String> sections) throws IOException {
        String text = Files.readString(file);
        for (Map.Entry<String, String> entry : sections.entrySet()) {
            String replacement = start(entry.getKey()) + "\n\n" + entry.getValue() + "\n\n" + END;
            text = section(entry.getKey()).matcher(text).replaceFirst(Matcher.quoteReplacement(replacement));
        }
        Files.writeString(file, text);
    }

    private static String start(String name) {
        return "<!-- zkBench " + name + " -->";
    }

    /** Does not match across another comment: a missing end marker must not swallow the text up to the next one. */
    private static Pattern section(String name) {
        return Pattern.compile(Pattern.quote(start(name)) + "(?:[^<]++|<(?!!--))*+" + Pattern.quote(END));
    }
}
