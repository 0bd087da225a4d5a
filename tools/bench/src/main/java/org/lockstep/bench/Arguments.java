package org.lockstep.bench;

import java.io.PrintStream;
import java.util.List;
import org.lockstep.bench.support.UsageException;
import org.lockstep.server.admin.Version;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Parses zkBench's command lines with picocli. Every error is one line that starts with the offending argument. */
final class Arguments {
    private static final int HELP_WIDTH = 110;
    private static final int HELP_OPTION_WIDTH = 30;

    private Arguments() {}

    /** Fills in the command's options. Returns false if it printed the help or the version instead. */
    static boolean parse(BenchCommand command, List<String> words, PrintStream out) throws UsageException {
        CommandLine parser = new CommandLine(command).setOverwrittenOptionsAllowed(true).setExpandAtFiles(false)
                .setPosixClusteredShortOptionsAllowed(false).setUsageHelpWidth(HELP_WIDTH)
                .setUsageHelpLongOptionsMaxWidth(HELP_OPTION_WIDTH);
        try {
            parser.parseArgs(words.toArray(String[]::new));
        } catch (ParameterException e) {
            throw new UsageException(describe(e));
        }
        if (parser.isUsageHelpRequested()) {
            parser.getCommandSpec().usageMessage().footer(command.helpFooter().toArray(String[]::new));
            parser.usage(out, Ansi.OFF);
            return false;
        }
        if (parser.isVersionHelpRequested()) {
            out.println("zkBench, Lockstep " + Version.withCommit());
            return false;
        }
        return true;
    }

    /** Returns the value if it is between {@code min} and {@code max}, inclusive. */
    static int integer(String name, int value, int min, int max) throws UsageException {
        if (value < min || value > max) {
            throw new UsageException(name + " " + value + ": must be a whole number from " + min + " to " + max);
        }
        return value;
    }

    /** Returns the value if it is between {@code min} and {@code max}, inclusive. */
    static double number(String name, double value, double min, double max) throws UsageException {
        if (value >= min && value <= max) {
            return value;
        }
        throw new UsageException(name + " " + value + ": must be a number from " + min + " to " + max);
    }

    private static String describe(ParameterException error) {
        if (error instanceof UnmatchedArgumentException unknown && !unknown.getUnmatched().isEmpty()) {
            List<String> similar = unknown.isUnknownOption() ? unknown.getSuggestions() : List.of();
            return unknown.getUnmatched().get(0) + (unknown.isUnknownOption() ? ": unknown option. " : ": unexpected argument. ")
                    + (similar.isEmpty() ? "See --help." : "Did you mean " + String.join(" or ", similar) + "?");
        }
        if (error instanceof MissingParameterException missing && missing.getMissing().get(0) instanceof OptionSpec option) {
            return option.longestName() + ": needs a value";
        }
        if (error.getArgSpec() instanceof OptionSpec option && error.getValue() != null) {
            if (option.type() == int.class || option.type() == Integer.class) {
                return option.longestName() + " " + error.getValue() + ": not a whole number";
            }
            if (option.type() == double.class || option.type() == Double.class) {
                return option.longestName() + " " + error.getValue() + ": not a number";
            }
        }
        return error.getMessage();
    }
}
