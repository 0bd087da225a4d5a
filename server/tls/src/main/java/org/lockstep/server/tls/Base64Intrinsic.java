package org.lockstep.server.tls;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns off the machine code in the JDK's Base64 decoder (CVE-2026-114938) where the JVM was started without the
 * scripts' flag. The JDK's TLS calls that decoder by itself, if a certificate or revocation list arrives as PEM text.
 */
@NullMarked
final class Base64Intrinsic {
    private static final Logger LOG = LoggerFactory.getLogger(Base64Intrinsic.class);
    private static final String FLAG = "UseBASE64Intrinsics";
    /**
     * Only the optimizing compiler uses that code, so it must neither compile the decoder nor inline it. JDK 17 accepts
     * the directive {@code DisableIntrinsic}, but ignores it.
     */
    private static final String DIRECTIVES = """
            [{match: "java/util/Base64$Decoder.*", c2: {Exclude: true}},
             {match: "*.*", c2: {inline: "-java/util/Base64$Decoder.*"}}]
            """;

    private Base64Intrinsic() {}

    /** Affects only what the JVM compiles from now on. */
    static void disable() {
        try {
            if (isEnabled()) {
                addDirectives();
            }
        } catch (IOException | JMException | RuntimeException | LinkageError e) { // a runtime may lack jdk.management
            LOG.warn(
                    "Cannot turn off the JVM's Base64 intrinsic, which has a known flaw (CVE-2026-114938): {}. Start Java with -XX:-{}",
                    e.toString(),
                    FLAG);
        }
    }

    private static boolean isEnabled() {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return jvm != null && Boolean.parseBoolean(jvm.getVMOption(FLAG).getValue());
        } catch (IllegalArgumentException noSuchFlag) {
            return false;
        }
    }

    private static void addDirectives() throws IOException, JMException {
        Path file = Files.createTempFile("lockstep-compiler-directive", ".json");
        try {
            Files.writeString(file, DIRECTIVES);
            Object answer = ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "compilerDirectivesAdd",
                            new Object[] {new String[] {"\"" + file + "\""}},
                            new String[] {String[].class.getName()});
            if (!String.valueOf(answer).contains("directives added")) {
                throw new JMException(String.valueOf(answer).strip());
            }
        } finally {
            Files.delete(file);
        }
    }
}
