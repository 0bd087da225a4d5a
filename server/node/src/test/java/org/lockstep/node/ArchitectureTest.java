package org.lockstep.node;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.server.config.DynamicConfigFile;
import org.lockstep.server.config.ServerConfig;

/** Keeps out of the node what the simulator could not run. */
@Tag("slow")
class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("org.lockstep.node");

    @Test
    void theNodeHasNoThreadClockOrRandomnessOfItsOwn() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(
                        Thread.class,
                        Executors.class,
                        ThreadPoolExecutor.class,
                        Random.class,
                        SecureRandom.class,
                        Clock.class,
                        Instant.class)
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(Math.class, "random")
                .orShould()
                .callMethod(UUID.class, "randomUUID")
                .check(CLASSES);
    }

    @Test
    void theNodeTouchesNeitherFilesNorSockets() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "org.lockstep.directory..",
                        "org.lockstep.log..",
                        "org.lockstep.store..",
                        "org.lockstep.files..",
                        "io.netty..",
                        "java.net..",
                        "java.nio.channels..")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Files.class, DynamicConfigFile.class, ServerConfig.class)
                .check(CLASSES);
    }

    @Test
    void thePackagesHaveNoCycles() {
        slices().matching("org.lockstep.(**)").should().beFreeOfCycles().check(CLASSES);
    }
}
