package org.lockstep.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The performance page and its charts. Only the text between the page's markers is ever replaced. */
@NullMarked
final class ReportFiles {
    private static final String END = "<!-- /zkBench -->";

    private final Path page;

    private ReportFiles(Path page) {
        this.page = page;
    }

    /** Checks the page now, so that a mistake does not show only after a long run. */
    static ReportFiles open(Path directory) throws UsageException, IOException {
        Path page = directory.resolve("performance.md");
        if (!Files.isRegularFile(page) || !Files.isWritable(page)) {
            throw new UsageException("--report " + directory
                    + ": contains no writable performance.md. Name the docs directory, or a copy of it.");
        }
        String text = Files.readString(page);
        for (String name : ReportTopic.words()) {
            if (!section(name).matcher(text).find()) {
                throw new UsageException("--report " + directory + ": performance.md needs the line " + start(name)
                        + ", followed by " + END);
            }
        }
        return new ReportFiles(page);
    }

    /** Rewrites these sections, and leaves the others as they are. */
    void writePage(Map<String, String> sections) throws IOException {
        String text = Files.readString(page);
        for (Map.Entry<String, String> entry : sections.entrySet()) {
            String replacement = start(entry.getKey()) + "\n\n" + entry.getValue() + "\n\n" + END;
            text = section(entry.getKey()).matcher(text).replaceFirst(Matcher.quoteReplacement(replacement));
        }
        Files.writeString(page, text);
    }

    void writeChart(String fileName, String svg) throws IOException {
        Files.writeString(page.resolveSibling(fileName), svg);
    }

    private static String start(String name) {
        return "<!-- zkBench " + name + " -->";
    }

    /** Does not match across another comment: a missing end marker must not swallow the text up to the next one. */
    private static Pattern section(String name) {
        return Pattern.compile(Pattern.quote(start(name)) + "(?:[^<]++|<(?!!--))*+" + Pattern.quote(END));
    }
}
