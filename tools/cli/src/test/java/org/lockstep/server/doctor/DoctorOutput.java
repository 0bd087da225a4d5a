package org.lockstep.server.doctor;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Runs the doctor in this JVM. */
public final class DoctorOutput {
    private DoctorOutput() {}

    public static String of(Path zooCfg) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        Doctor.examine(new PrintStream(text, true, StandardCharsets.UTF_8), zooCfg.toString());
        return text.toString(StandardCharsets.UTF_8);
    }
}
