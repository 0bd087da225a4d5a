package org.lockstep.bench.support;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** An enum constant that can be named on the command line. */
@NullMarked
public interface Choice {
    String name();

    /** The name on the command line, such as {@code no-sync} for {@code NO_SYNC}. */
    default String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static List<String> words(Collection<? extends Choice> choices) {
        return choices.stream().map(Choice::word).toList();
    }

    static List<String> words(Choice[] choices) {
        return words(List.of(choices));
    }

    static <C extends Choice> Optional<C> find(C[] choices, String word) {
        return Stream.of(choices).filter(choice -> choice.word().equals(word)).findFirst();
    }

    /** Parses an option's value. */
    static <C extends Choice> C parse(String option, C[] choices, String word) throws UsageException {
        String message = option + " " + word + ": must be one of " + String.join(", ", words(choices));
        return find(choices, word).orElseThrow(() -> new UsageException(message));
    }

    /** One line of help for each choice, as a format string for picocli. */
    static <C extends Choice> List<String> help(Collection<C> choices, Function<C, String> description) {
        return choices.stream()
                .map(choice -> "  %-19s %s".formatted(choice.word(), description.apply(choice)))
                .map(line -> line.replace("%", "%%"))
                .toList();
    }
}
