package org.lockstep.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The code blocks of a Markdown page. Indented blocks and fenced blocks without a language count as shell commands. */
record ManualPage(List<Line> lines) {
    private static final Set<String> SHELL = Set.of("", "sh", "bash", "shell");

    /** A line of a code block, with the heading above it. */
    record Line(String section, String language, String text) {}

    static ManualPage read(String path) throws IOException {
        List<Line> lines = new ArrayList<>();
        String section = "";
        String language = null;
        for (String line : Files.readAllLines(Build.ROOT.resolve(path))) {
            if (line.startsWith("```")) {
                language = language == null ? line.substring(3).strip() : null;
            } else if (language != null) {
                lines.add(new Line(section, language, line.strip()));
            } else if (line.startsWith("    ")) {
                lines.add(new Line(section, "", line.strip()));
            } else if (line.startsWith("#")) {
                section = line;
            }
        }
        return new ManualPage(lines);
    }

    /** The shell commands, without their comments. */
    List<Line> commands() {
        return lines.stream()
                .filter(line -> SHELL.contains(line.language()))
                .map(line -> new Line(line.section(), "sh", line.text().replaceFirst("(^|\\s+)#.*", "")))
                .filter(line -> !line.text().isEmpty())
                .toList();
    }

    /** All blocks in that language, joined. */
    String code(String language) {
        return String.join(
                "\n",
                lines.stream()
                        .filter(line -> line.language().equals(language))
                        .map(Line::text)
                        .toList());
    }
}
