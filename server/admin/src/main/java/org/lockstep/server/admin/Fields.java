package org.lockstep.server.admin;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads a JSON object that another process has written. A field that is missing or has another type reads as empty. */
@NullMarked
public record Fields(Map<?, ?> map) {
    public static Fields of(@Nullable Object value) {
        return new Fields(value instanceof Map<?, ?> map ? map : Map.of());
    }

    public boolean has(String name) {
        return map.get(name) != null;
    }

    public String text(String name) {
        Object value = map.get(name);
        return value == null ? "" : value.toString();
    }

    public long number(String name) {
        return map.get(name) instanceof Number number ? number.longValue() : 0;
    }

    public boolean isTrue(String name) {
        return Boolean.TRUE.equals(map.get(name));
    }

    public Fields object(String name) {
        return of(map.get(name));
    }

    public List<?> list(String name) {
        return map.get(name) instanceof List<?> list ? list : List.of();
    }

    public List<Fields> objects(String name) {
        return list(name).stream().map(Fields::of).toList();
    }
}
