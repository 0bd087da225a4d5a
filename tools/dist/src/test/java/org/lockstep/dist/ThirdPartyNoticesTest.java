package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The generator, run as the build runs it, refuses a jar whose licence it cannot document. */
@Tag("slow")
class ThirdPartyNoticesTest {
    @TempDir
    Path directory;

    @Tag("release")
    @ParameterizedTest
    @CsvSource({
        "'', META-INF/LICENSE, declares no licence in its POM",
        "MIT, org/example/License.class, contains no licence text; add org.example/widget to",
        "MIT, libwidget.so, contains native code of unknown licence"
    })
    void refusesAJarWithoutALicence(String licence, String entry, String message) throws Exception {
        Path repository = directory.resolve("repository");
        Path artifact = Files.createDirectories(repository.resolve("org/example/widget/1.0"));
        Files.writeString(
                artifact.resolve("widget-1.0.pom"),
                "<project><licenses><license><name>" + licence + "</name></license></licenses></project>");
        Path jar = artifact.resolve("widget-1.0.jar");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            zip.putNextEntry(new ZipEntry(entry));
        }
        Path output = directory.resolve("notices.txt");
        Path jspecify = Path.of(NullMarked.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());

        Commands.Result result = Commands.run(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-classpath",
                jspecify.toString(),
                Build.DIST
                        .resolve("src/main/java/org/lockstep/dist/ThirdPartyNotices.java")
                        .toString(),
                Files.writeString(directory.resolve("jars.txt"), jar.toString()).toString(),
                repository.toString(),
                Build.DIST.resolve("src/licenses").toString(),
                output.toString()));

        assertEquals(1, result.exitCode(), result.output());
        assertTrue(result.output().contains("widget-1.0.jar " + message), result.output());
        assertFalse(Files.exists(output));
    }
}
