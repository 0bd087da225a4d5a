package org.lockstep.state.tree;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.lockstep.state.Node;

/**
 * The text of a quota node: {@code count=N,bytes=M}, then, if there are others, {@code =;key=value} each (the odd equals sign is
 * for ZooKeeper's oldest parsers). What cannot be read as a number counts as unset; -1 is unset.
 */
public final class QuotaRecord {
    private final TreeMap<String, Long> others = new TreeMap<>();
    private long count = -1;
    private long bytes = -1;

    public QuotaRecord(long count, long bytes) {
        this.count = count;
        this.bytes = bytes;
    }

    /** Parses a node's data; null data is a record with nothing set, and so is one that is too long for a quota. */
    QuotaRecord(byte[] text) {
        String record = text == null || text.length > Node.QUOTA_TEXT_BYTES_MAX ? "" : new String(text, StandardCharsets.UTF_8);
        for (String pair : record.split("[,;]+")) {
            int equals = pair.indexOf('=');
            if (equals > 0) {
                int end = pair.indexOf('=', equals + 1);
                set(pair.substring(0, equals), pair.substring(equals + 1, end < 0 ? pair.length() : end));
            }
        }
    }

    /** Whether ZooKeeper would accept this as a quota node's data, and all of it counts here. */
    public static boolean isValid(byte[] text) {
        if (text == null || text.length > Node.QUOTA_TEXT_BYTES_MAX) {
            return false;
        }
        return text.length == 0 || Stream.of(new String(text, StandardCharsets.UTF_8).split("[,;]+")).allMatch(QuotaRecord::isValidPair);
    }

    private static boolean isValidPair(String pair) {
        String[] parts = pair.split("=");
        if (parts.length < 2 || parts[0].isEmpty()) {
            return false;
        }
        try {
            Long.parseLong(parts[1].isEmpty() ? "-1" : parts[1]);
            return true;
        } catch (NumberFormatException e) {
            return false;
        }
    }

    private void set(String key, String text) {
        long value;
        try {
            value = Long.parseLong(text);
        } catch (NumberFormatException e) {
            value = -1;
        }
        switch (key) {
            case "count" -> count = value;
            case "bytes" -> bytes = value;
            default -> others.put(key, value);
        }
    }

    long count() {
        return count;
    }

    long bytes() {
        return bytes;
    }

    long countHardLimit() {
        return others.getOrDefault("countHardLimit", -1L);
    }

    long byteHardLimit() {
        return others.getOrDefault("byteHardLimit", -1L);
    }

    void add(long countDelta, long bytesDelta) {
        count += countDelta;
        bytes += bytesDelta;
    }

    public byte[] encode() {
        StringBuilder text = new StringBuilder(32).append("count=").append(count).append(",bytes=").append(bytes);
        if (!others.isEmpty()) {
            text.append('=');
            for (Map.Entry<String, Long> other : others.entrySet()) {
                text.append(';').append(other.getKey()).append('=').append(other.getValue());
            }
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
