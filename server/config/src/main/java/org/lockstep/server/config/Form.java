package org.lockstep.server.config;

/**
 * What may stand behind the {@code =} of a key, as data: {@link ConfigSource} reads by it, and the documentation is written from
 * it.
 *
 * @param min the least number or size; without meaning for words and text
 * @param max the largest
 * @param yes the word for true, where there are two
 * @param no the word for false
 * @param hint for text: what to write there
 * @param place where the value may come from
 */
record Form(Kind kind, long min, long max, String yes, String no, String hint, Place place) {
    /** The limit on sizes that have none of their own. */
    static final long BYTES_MAX = 1L << 50;

    /** What a text becomes. */
    enum Kind {
        /** An {@code Integer}. */
        NUMBER,
        /** A {@code Long}. */
        LONG,
        /** An {@code Integer}, where everything below 1 is 0 and means no limit, as in ZooKeeper. */
        LIMIT,
        /** A {@code Double} from 0 to 1. */
        FRACTION,
        /** A {@code Long}: bytes, with an optional suffix k, m or g. */
        BYTES,
        /** A {@code Boolean}: one of two words and nothing else, for the keys that ZooKeeper is strict about. */
        EITHER,
        /** A {@code Boolean}, as ZooKeeper reads most switches: whatever is not {@code true} is false. */
        TRUE,
        /** A {@code Boolean}, as ZooKeeper reads {@code skipACL}: whatever is not {@code yes} is no. */
        YES,
        /** A {@code Boolean}, as ZooKeeper reads {@code forceSync}: whatever is not {@code no} is yes. */
        NOT_NO,
        /** A {@code String}, of which a reader makes more. */
        TEXT
    }

    /** Where a key may be given. */
    enum Place {
        /** In zoo.cfg only, as the keys that ZooKeeper parses. */
        FILE,
        /** There, or as {@code -Dzookeeper.KEY}. */
        PREFIXED,
        /** There, as {@code -Dzookeeper.KEY}, or as {@code -DKEY}. */
        UNPREFIXED
    }

    static Form number(int min, int max) {
        return new Form(Kind.NUMBER, min, max, null, null, null, Place.PREFIXED);
    }

    static Form longFrom(long min) {
        return new Form(Kind.LONG, min, Long.MAX_VALUE, null, null, null, Place.PREFIXED);
    }

    static Form limit() {
        return new Form(Kind.LIMIT, Integer.MIN_VALUE, Integer.MAX_VALUE, null, null, null, Place.PREFIXED);
    }

    static Form fraction() {
        return new Form(Kind.FRACTION, 0, 1, null, null, null, Place.PREFIXED);
    }

    static Form bytes(long min, long max) {
        return new Form(Kind.BYTES, min, max, null, null, null, Place.PREFIXED);
    }

    static Form either(String yes, String no) {
        return new Form(Kind.EITHER, 0, 0, yes, no, null, Place.PREFIXED);
    }

    static Form isTrue() {
        return new Form(Kind.TRUE, 0, 0, "true", "false", null, Place.PREFIXED);
    }

    static Form isYes() {
        return new Form(Kind.YES, 0, 0, "yes", "no", null, Place.PREFIXED);
    }

    static Form isNotNo() {
        return new Form(Kind.NOT_NO, 0, 0, "yes", "no", null, Place.PREFIXED);
    }

    static Form text(String hint) {
        return new Form(Kind.TEXT, 0, 0, null, null, hint, Place.PREFIXED);
    }

    Form in(Place newPlace) {
        return new Form(kind, min, max, yes, no, hint, newPlace);
    }

    /** Limits a computed default to the allowed range. */
    long clamp(long value) {
        return Math.max(min, Math.min(max, value));
    }

    /** What may be written there, in words. */
    String range() {
        return switch (kind) {
            case NUMBER -> max == Integer.MAX_VALUE ? "≥" + min : min + " to " + max;
            case LONG -> "≥" + min;
            case LIMIT -> "≤0: unlimited";
            case FRACTION -> "0.0 to 1.0";
            case BYTES -> max == BYTES_MAX ? "≥" + sizeText(min) : sizeText(min) + " to " + sizeText(max);
            case EITHER, TRUE, YES, NOT_NO -> yes + ", " + no;
            case TEXT -> hint;
        };
    }

    private static String sizeText(long bytes) {
        String[] units = {"", "k", "m", "g"};
        int unit = 0;
        long rest = bytes;
        while (rest != 0 && rest % 1024 == 0 && unit < units.length - 1) {
            rest /= 1024;
            unit++;
        }
        return rest + units[unit];
    }
}
