package org.lockstep.zkfiles.io;

import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A bar on a terminal; elsewhere a line now and then. One thread at a time. */
public final class Progress {
    private static final int WIDTH = 30;
    private static final int PERCENT = 100;
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Consumer<String> out;
    private final int stepPercent;
    private String doing = "";
    private long total = 1;
    private long done;
    private int shown;
    private int unfinishedWidth;

    private Progress(Consumer<String> out, int stepPercent) {
        this.out = out;
        this.stepPercent = stepPercent;
    }

    /** For a tool that was called by a person or a script: on standard error. */
    public static Progress ofTerminal() {
        PrintStream terminal = System.err;
        String known = System.getProperty("lockstep.terminal"); // some JDKs have a console without a terminal
        boolean isTerminal = known == null ? System.console() != null : Boolean.parseBoolean(known);
        return !isTerminal ? sparse(terminal::println, System::nanoTime) : new Progress(text -> {
            terminal.print("\r" + text);
            terminal.flush();
        }, 1);
    }

    /** Hands a line to {@code out} for every tenth. */
    public static Progress lines(Consumer<String> out) {
        return new Progress(out, PERCENT / 10);
    }

    /** Hands {@code out} at most one line in 30 seconds, and none in the first 30. */
    static Progress sparse(Consumer<String> out, LongSupplier nanos) {
        long[] lastNanos = {nanos.getAsLong()};
        return lines(line -> {
            if (nanos.getAsLong() - lastNanos[0] >= QUIET_NANOS) {
                lastNanos[0] = nanos.getAsLong();
                out.accept(line);
            }
        });
    }

    /** Shows nothing. */
    public static Progress silent() {
        return lines(line -> { });
    }

    /** {@code what} begins, and ends when {@code amount} of it is done. */
    public void begin(String what, long amount) {
        doing = what;
        total = Math.max(1, amount);
        done = 0;
        shown = 0;
    }

    public void add(long amount) {
        done += amount;
        int percent = (int) Math.min(PERCENT, done * PERCENT / total);
        if (percent >= shown + stepPercent) {
            shown = percent - percent % stepPercent;
            int full = percent * WIDTH / PERCENT;
            String bar = "[" + "#".repeat(full) + " ".repeat(WIDTH - full) + "] " + percent + " % " + doing;
            unfinishedWidth = stepPercent == 1 && percent < PERCENT ? bar.length() : 0;
            out.accept(bar + (stepPercent == 1 && percent == PERCENT ? System.lineSeparator() : ""));
        }
    }

    /** Erases an unfinished bar from the terminal, so that a line can be printed there. The next step draws it again. */
    public void erase() {
        if (unfinishedWidth > 0) {
            out.accept(" ".repeat(unfinishedWidth) + "\r");
            unfinishedWidth = 0;
        }
    }

    /** The rest is not needed. */
    public void end() {
        add(Math.max(0, total - done));
    }
}
