package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Defaults that depend on the machine or on another key must be values that an operator could also write. */
class ComputedDefaultsTest {
    private static final List<Setting> COMPUTED = List.of(
            Setting.IO_THREADS,
            Setting.CACHE_BYTES,
            Setting.WATCH_BYTES,
            Setting.EPHEMERAL_BYTES,
            Setting.MIN_SESSION_TIMEOUT,
            Setting.MAX_SESSION_TIMEOUT);

    @ParameterizedTest
    @CsvSource({"1, 8m, 1, 1", "192, 32g, 107374182, 64"})
    void stayInRangeOnTheSmallestAndLargestMachines(int processors, String heap, String tickTime, String ioThreads)
            throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:ActiveProcessorCount=" + processors,
                        "-Xms8m",
                        "-Xmx" + heap,
                        "-cp",
                        System.getProperty("java.class.path"),
                        ComputedDefaultsTest.class.getName(),
                        tickTime)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);

        Properties defaults = new Properties();
        defaults.load(new StringReader(output));
        for (Setting setting : COMPUTED) {
            long value = Long.parseLong(defaults.getProperty(setting.key));
            assertTrue(
                    value >= Math.max(1, setting.form.min()) && value <= setting.form.max(), setting.key + "=" + value);
        }
        assertEquals(ioThreads, defaults.getProperty("ioThreads"));
    }

    /** Prints the computed defaults of this JVM for the given {@code tickTime}. */
    public static void main(String[] arguments) throws ConfigException {
        ServerConfig config = ServerConfig.ofArguments("2181", "data", arguments[0]);
        COMPUTED.forEach(setting -> System.out.println(setting.key + "=" + config.text(setting)));
    }
}
