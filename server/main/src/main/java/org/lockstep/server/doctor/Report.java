package org.lockstep.server.doctor;

import java.io.PrintStream;

/** Prints a line for each thing that was looked at, and remembers how bad it is. */
final class Report {
    private final PrintStream out;
    private int warnings;
    private int failures;

    Report(PrintStream out) {
        this.out = out;
    }

    /** All is well. */
    void ok(String subject, String what) {
        line("ok", subject, what);
    }

    /** A server runs so, and not as well as it could. */
    void warn(String subject, String what) {
        warnings++;
        line("warn", subject, what);
    }

    /** A server does not start so, or does not serve. */
    void fail(String subject, String what) {
        failures++;
        line("FAIL", subject, what);
    }

    private void line(String level, String subject, String what) {
        out.printf("%-5s %-14s %s%n", level, subject, what);
    }

    /** Prints the sum; returns whether a server can run. */
    boolean end() {
        out.println(failures + warnings == 0 ? "No problems found."
                : count(failures, "error") + ", " + count(warnings, "warning") + ".");
        return failures == 0;
    }

    private static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
