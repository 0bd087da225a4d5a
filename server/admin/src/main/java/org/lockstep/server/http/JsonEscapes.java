package org.lockstep.server.http;

import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Escapes the characters that would hide or reorder text in a terminal. A parser still gets the original. */
@NullMarked
final class JsonEscapes extends CharacterEscapes {
    private static final long serialVersionUID = 1;

    private final int[] asciiEscapes = standardAsciiEscapesForJSON();

    @Override
    public int[] getEscapeCodesForAscii() {
        return asciiEscapes;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE -> new SerializedString("\\u%04X".formatted(character));
            default -> null;
        };
    }
}
