package org.lockstep.cli;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Reports a wrong command line in two lines: what is wrong, with a suggestion for a typo, and how to get help. */
@NullMarked
final class UsageErrors implements IParameterExceptionHandler {
    @Override
    public int handleParseException(ParameterException error, String[] arguments) {
        CommandLine command = error.getCommandLine();
        CommandSpec spec = command.getCommandSpec();
        command.getErr().println(spec.qualifiedName() + ": " + describe(error));
        command.getErr().println("Run '" + spec.qualifiedName() + " --help' for usage.");
        return spec.exitCodeOnInvalidInput();
    }

    /** A mistyped option often leaves a required one missing. The typo is the cause, so it is reported first. */
    private static String describe(ParameterException error) {
        CommandLine command = error.getCommandLine();
        List<String> unmatched = command.getUnmatchedArguments();
        if (unmatched.isEmpty()) {
            return String.valueOf(error.getMessage());
        }
        String word = unmatched.get(0);
        if (word.startsWith("-")) {
            return unknown(
                    "option",
                    word.split("=", 2)[0],
                    command.getCommandSpec().optionsMap().keySet());
        }
        return command.getSubcommands().isEmpty()
                ? "Unexpected argument '" + word + "'."
                : unknown("command", word, command.getSubcommands().keySet());
    }

    /**
     * Names an unknown word, and suggests the closest known one. picocli's own suggestions match options by their first
     * two letters only, so they miss typos such as {@code --srver}.
     */
    static String unknown(String kind, String word, Collection<String> known) {
        String typed = bare(word);
        Optional<String> closest = known.stream()
                .filter(name -> resembles(typed, bare(name)))
                .min(Comparator.comparingInt(name -> distance(typed, bare(name))));
        return "Unknown " + kind + " '" + word + "'."
                + closest.map(name -> " Did you mean '" + name + "'?").orElse("");
    }

    private static String bare(String word) {
        return word.replace("-", "").toLowerCase(Locale.ROOT);
    }

    private static boolean resembles(String typed, String name) {
        int allowedEdits = Math.min(name.length() - 1, Math.max(1, name.length() / 3));
        return distance(typed, name) <= allowedEdits || (typed.length() > 2 && name.startsWith(typed));
    }

    /** The number of insertions, deletions, substitutions and swaps of neighbours that turn one word into the other. */
    private static int distance(String from, String to) {
        int[][] edits = new int[from.length() + 1][to.length() + 1];
        for (int i = 0; i <= from.length(); i++) {
            for (int j = 0; j <= to.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                int substitution = edits[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                edits[i][j] = Math.min(substitution, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
                if (i > 1
                        && j > 1
                        && from.charAt(i - 1) == to.charAt(j - 2)
                        && from.charAt(i - 2) == to.charAt(j - 1)) {
                    edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }
        return edits[from.length()][to.length()];
    }
}
