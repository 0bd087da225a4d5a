package org.lockstep.server.admin;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Builds iterators that format a line only when it is read. A stream's iterator would buffer all that a flatMap yields.
 */
@NullMarked
final class Lines {
    private Lines() {}

    static Iterator<String> of(String line) {
        return List.of(line).iterator();
    }

    static <T> Iterator<String> map(List<T> items, Function<T, String> line) {
        return items.stream().map(line).iterator();
    }

    static Iterator<String> headed(String heading, Iterator<String> lines) {
        return concat(List.of(of(heading), lines));
    }

    static Iterator<String> concat(List<Iterator<String>> parts) {
        return flatMap(parts, part -> part);
    }

    static <T> Iterator<String> flatMap(Iterable<T> items, Function<T, Iterator<String>> lines) {
        Iterator<T> remaining = items.iterator();
        return new Iterator<>() {
            private Iterator<String> current = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                while (!current.hasNext() && remaining.hasNext()) {
                    current = lines.apply(remaining.next());
                }
                return current.hasNext();
            }

            @Override
            public String next() {
                hasNext();
                return current.next();
            }
        };
    }
}
