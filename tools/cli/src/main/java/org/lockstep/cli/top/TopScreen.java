package org.lockstep.cli.top;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Where top's updates go: a full-screen terminal, or one after the other to standard output. The terminal is set up
 * with stty, because JLine does not restore all of its settings.
 */
@NullMarked
public final class TopScreen implements AutoCloseable {
    private static final int UNLIMITED = Integer.MAX_VALUE;
    private static final int KEY_POLL_MILLIS = 50;
    private static final String ENTER_SCREEN = "\033[?1049h\033[?25l\033[2J";
    private static final String LEAVE_SCREEN = "\033[?25h\033[?1049l";
    private static final String HOME = "\033[H";
    private static final String CLEAR_LINE = "\033[2K";
    private static final String CLEAR_BELOW = "\033[J";

    private final boolean onTerminal;
    private final PrintWriter out;
    private final PrintWriter err;

    /** The terminal's settings before top took it over; empty unless top uses the full screen. */
    private final String savedSettings;

    private boolean closed;

    private record Size(int rows, int columns) {}

    private TopScreen(boolean onTerminal, String savedSettings, PrintWriter out, PrintWriter err) {
        this.onTerminal = onTerminal;
        this.savedSettings = savedSettings;
        this.out = out;
        this.err = err;
    }

    /**
     * Prepares the output.
     *
     * @param onTerminal whether standard input and standard output are a terminal
     * @param repeats whether there will be more than one update; a single one stays visible after the exit
     */
    public static TopScreen open(boolean onTerminal, boolean repeats, PrintWriter out, PrintWriter err) {
        TopScreen screen = new TopScreen(onTerminal, onTerminal && repeats ? stty("-g") : "", out, err);
        if (screen.isFullScreen()) {
            Runtime.getRuntime().addShutdownHook(new Thread(screen::close));
            stty("-icanon", "-echo");
            screen.print(ENTER_SCREEN);
        }
        return screen;
    }

    public void show(TopText text) {
        Size size = size();
        draw(text.lines(size.columns(), size.rows()), size, out);
    }

    public void showError(List<String> lines) {
        draw(lines, size(), err);
    }

    /** Waits until the next update is due. Returns true as soon as the user presses q. */
    public boolean awaitQuit(long millis) throws IOException, InterruptedException {
        long start = System.nanoTime();
        do {
            Thread.sleep(Math.min(millis, KEY_POLL_MILLIS));
            while (isFullScreen() && System.in.available() > 0) {
                if (System.in.read() == 'q') {
                    return true;
                }
            }
        } while (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) < millis);
        return false;
    }

    /** Restores the terminal. A signal makes the shutdown hook call this while updates are still being drawn. */
    @Override
    public synchronized void close() {
        if (isFullScreen() && !closed) {
            print(LEAVE_SCREEN);
            stty(savedSettings);
        }
        closed = true;
    }

    private boolean isFullScreen() {
        return !savedSettings.isEmpty();
    }

    /** The usable size. The last row stays empty, because a line break there would scroll. */
    private Size size() {
        String size = onTerminal ? stty("size") : "";
        if (!size.matches("[1-9][0-9]* [1-9][0-9]*")) {
            return new Size(UNLIMITED, UNLIMITED);
        }
        String[] numbers = size.split(" ");
        return new Size(isFullScreen() ? Integer.parseInt(numbers[0]) - 1 : UNLIMITED, Integer.parseInt(numbers[1]));
    }

    /** Draws over the previous update instead of clearing the screen first, so that nothing flickers. */
    private void draw(List<String> lines, Size size, PrintWriter plain) {
        if (!isFullScreen()) {
            lines.forEach(plain::println);
            return;
        }
        StringBuilder screen = new StringBuilder(HOME);
        for (String line : lines.subList(0, Math.min(lines.size(), size.rows()))) {
            screen.append(CLEAR_LINE)
                    .append(line, 0, Math.min(line.length(), size.columns()))
                    .append("\r\n");
        }
        print(screen.append(CLEAR_BELOW).toString());
    }

    private synchronized void print(String text) {
        if (!closed) {
            out.print(text);
            out.flush();
        }
    }

    /** Runs stty on standard input. Returns its output, or an empty string if it fails. */
    private static String stty(String... arguments) {
        List<String> command =
                Stream.concat(Stream.of("stty"), Stream.of(arguments)).toList();
        try {
            Process stty = new ProcessBuilder(command)
                    .redirectInput(ProcessBuilder.Redirect.INHERIT)
                    .start();
            String output = new String(stty.getInputStream().readAllBytes(), StandardCharsets.UTF_8).trim();
            return stty.onExit().join().exitValue() == 0 ? output : "";
        } catch (IOException e) {
            return "";
        }
    }
}
