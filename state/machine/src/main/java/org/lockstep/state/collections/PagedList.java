package org.lockstep.state.collections;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A list in small arrays. Unlike an {@link ArrayList}, it never copies much at once, and it shrinks. Not thread-safe.
 */
@NullMarked
public final class PagedList<T> {
    private static final int PAGE_BITS = 8;
    private static final int PAGE_SIZE = 1 << PAGE_BITS;
    private static final int FIRST_CAPACITY = 4;

    private final List<@Nullable Object[]> pages = new ArrayList<>(0);
    private int size;

    public int size() {
        return size;
    }

    @SuppressWarnings("unchecked")
    public @Nullable T get(int index) {
        return (T) pages.get(index >> PAGE_BITS)[index & (PAGE_SIZE - 1)];
    }

    public void set(int index, @Nullable T value) {
        @Nullable Object[] page = pages.get(index >> PAGE_BITS);
        page[index & (PAGE_SIZE - 1)] = value;
    }

    public void add(@Nullable T value) {
        if (size >> PAGE_BITS == pages.size()) {
            pages.add(new Object[size == 0 ? FIRST_CAPACITY : PAGE_SIZE]);
        } else if (size < PAGE_SIZE && size == pages.get(0).length) {
            pages.set(0, Arrays.copyOf(pages.get(0), 2 * size));
        }
        set(size++, value);
    }

    public @Nullable T removeLast() {
        T last = get(--size);
        set(size, null);
        // An empty page stays for a while, or a size that hovers at its start would allocate it again and again.
        if ((size + PAGE_SIZE / 2) >> PAGE_BITS < pages.size() - 1) {
            pages.remove(pages.size() - 1);
        }
        return last;
    }

    public PagedList<T> copy() {
        PagedList<T> copy = new PagedList<>();
        pages.forEach(page -> copy.pages.add(page.clone()));
        copy.size = size;
        return copy;
    }
}
