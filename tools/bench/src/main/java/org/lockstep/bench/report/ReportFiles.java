package org.lockstep.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.UsageException;

/** The performance page and the README's table. Only the text between markers is ever replaced. */
@NullMarked
public final class ReportFiles {
    /** The section that names the commit, the machine and the date. */
    static final String RUN = "run";

    static final String UNMEASURED = "Not measured.";

    private static final String END = "<!-- /zkBench -->";

    private final Path page;

    private ReportFiles(Path page) {
        this.page = page;
    }

    /** Checks the page now, so that a mistake does not show only after a long run. */
    public static ReportFiles open(Path directory) throws UsageException, IOException {
        Path page = directory.resolve("performance.md");
        if (!Files.isRegularFile(page) || !Files.isWritable(page)) {
            throw new UsageException("--report " + directory
                    + ": contains no writable performance.md. Name the docs directory, or a copy of it.");
        }
        String text = Files.readString(page);
        for (String name :
                Stream.concat(Stream.of(RUN), Report.PUBLISHED.stream()).toList()) {
            if (!section(name).matcher(text).find()) {
                throw new UsageException("--report " + directory + ": performance.md needs the line " + start(name)
                        + ", followed by " + END);
            }
        }
        return new ReportFiles(page);
    }

    /** The text between a section's markers. */
    String read(String name) throws IOException {
        Matcher section = section(name).matcher(Files.readString(page));
        String text = section.find() ? section.group() : "";
        return text.replace(start(name), "").replace(END, "").strip();
    }

    /** Empties all tables for a new run, so that none of an older one stays if it is cut short. */
    void clear(String run) throws IOException {
        Map<String, String> sections = new HashMap<>(Map.of(RUN, run));
        Report.PUBLISHED.forEach(topic -> sections.put(topic, UNMEASURED));
        writePage(sections);
    }

    /** Rewrites those of these sections that the page has, and leaves the others as they are. */
    void writePage(Map<String, String> sections) throws IOException {
        replace(page, sections);
    }

    /** Rewrites the table of a README one directory up, if it has one, from the page's tables. */
    void writeHeadlines() throws IOException {
        Path readme = page.resolveSibling("../README.md");
        if (Files.isRegularFile(readme) && Files.readString(readme).contains(start(Report.HEADLINES))) {
            replace(readme, Map.of(Report.HEADLINES, Headlines.table(tables())));
        }
    }

    /** The text of each published topic. */
    Map<String, String> tables() throws IOException {
        Map<String, String> tables = new HashMap<>();
        for (String topic : Report.PUBLISHED) {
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
