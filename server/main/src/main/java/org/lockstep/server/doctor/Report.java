package org.lockstep.server.doctor;

import java.io.IOException;
import java.io.PrintStream;
import java.util.Objects;
import org.lockstep.server.config.ConfigException;
import org.lockstep.wire.IoErrors;

/** Prints a line for each thing that was looked at, and remembers how bad it is. */
final class Report {
    private final PrintStream out;
    private int warnings;
    private int failures;

    Report(PrintStream out) {
        this.out = out;
    }

    interface Check {
        void run() throws ConfigException;
    }

    /** Runs a check. One that cannot finish does not keep the others from running. */
    void attempt(String subject, Check check) {
        try {
            check.run();
        } catch (ConfigException | RuntimeException e) {
            fail(subject, "the check failed: " + reason(e));
        }
    }

    /** The error as a person would say it. A wrapper's message may be only its cause's class and message. */
    static String reason(Throwable error) {
        Throwable cause = error.getCause();
        if (cause != null && (error.getMessage() == null || error.getMessage().equals(cause.toString()))) {
            return reason(cause);
        }
        return error instanceof IOException io ? IoErrors.reason(io)
                : Objects.requireNonNullElse(error.getMessage(), "no reason was given");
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
