package org.lockstep.search.sim;

import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Implements {@code --search} and {@code --replay} of {@code bin/simulate.sh}. */
public final class SearchMain {
    private SearchMain() {}

    public static void main(String[] args) throws InterruptedException {
        System.exit(run(List.of(args), System.out, System.err));
    }

    /** Returns the exit code. */
    static int run(List<String> args, PrintStream out, PrintStream err) throws InterruptedException {
        List<String> words = new ArrayList<>(args);
        try {
            boolean passed = words.contains("--replay") ? replay(words, out) : search(words, out);
            return passed ? 0 : 1;
        } catch (IllegalArgumentException e) {
            err.println("simulate.sh: " + e.getMessage() + ". See --help.");
            return 2;
        }
    }

    private static boolean search(List<String> words, PrintStream out) throws InterruptedException {
        String time = take(words, "--search").orElse("");
        require(time.matches("\\d{1,6}[smh]"), "--search needs a time such as 90s, 15m or 2h");
        List<Target> all = Target.all(null);
        List<Target> targets = take(words, "--only")
                .map(names -> Stream.of(names.split(",", -1))
                        .map(name -> named(name, all))
                        .toList())
                .orElse(all);
        require(words.isEmpty(), "--search cannot be combined with " + String.join(" ", words));
        out.println("Searching new seeds for " + time + ".");
        return new SeedSearch(targets, out).run(Duration.parse("PT" + time));
    }

    private static boolean replay(List<String> words, PrintStream out) {
        String run = take(words, "--replay").orElseThrow();
        require(run.matches("[^:]+:\\d{1,18}"), "--replay needs KIND:SEED, such as servers:17");
        String[] parts = run.split(":");
        Target target = named(parts[0], Target.all(words.remove("--trace") ? out : null));
        long seed = Long.parseLong(parts[1]);
        require(seed >= 1 && seed <= target.maxSeed(), "the seed must be from 1 to " + target.maxSeed());
        require(words.isEmpty(), "--replay cannot be combined with " + String.join(" ", words));
        try {
            target.run().accept(seed);
        } catch (RuntimeException | Error e) {
            out.println("FAILED " + run + ": " + SeedSearch.summaryOf(e));
            e.printStackTrace(out);
            return false;
        }
        out.println("Passed " + run);
        return true;
    }

    /** Removes the option from the words, and returns its value. */
    private static Optional<String> take(List<String> words, String option) {
        int index = words.indexOf(option);
        if (index < 0) {
            return Optional.empty();
        }
        words.remove(index);
        require(index < words.size(), option + " needs a value");
        return Optional.of(words.remove(index));
    }

    private static Target named(String name, List<Target> all) {
        String names = all.stream().map(Target::name).collect(Collectors.joining(", "));
        return all.stream()
                .filter(target -> target.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown kind '" + name + "'; choose from " + names));
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }
}
