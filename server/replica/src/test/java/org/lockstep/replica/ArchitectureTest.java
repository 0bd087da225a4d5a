package org.lockstep.replica;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a simulator could not run: in the replica, and in the state machine and the ensemble's core, which it drives. */
@Tag("slow")
class ArchitectureTest {
    private static JavaClasses classesOf(String room) {
        return new ClassFileImporter().withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS).importPackages(room);
    }

    @Test
    void theReplicaKnowsNeitherSocketsNorTheDisk() {
        noClasses().should().dependOnClassesThat().resideInAnyPackage("org.lockstep.wire.door..", "org.lockstep.ensemble.tcp..",
                "org.lockstep.directory..", "org.lockstep.log..", "org.lockstep.store..", "org.lockstep.files..", "org.lockstep.server..", "io.netty..", "org.lmdbjava..")
                .check(classesOf("org.lockstep.replica"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"org.lockstep.replica", "org.lockstep.state", "org.lockstep.ensemble.core"})
    void noThreadIsMadeNoClockReadAndNothingDrawn(String room) {
        noClasses().should().dependOnClassesThat().belongToAnyOf(Thread.class, Executors.class, java.util.Random.class,
                        java.security.SecureRandom.class, java.time.Clock.class, java.time.Instant.class)
                .orShould().callMethod(System.class, "nanoTime")
                .orShould().callMethod(System.class, "currentTimeMillis")
                .orShould().callMethod(Math.class, "random")
                .orShould().callMethod(java.util.UUID.class, "randomUUID").check(classesOf(room));
    }

    @ParameterizedTest
    @ValueSource(strings = {"org.lockstep.state", "org.lockstep.ensemble.core"})
    void whatIsDrivenSeesNoFileNoSocketAndNoOtherThread(String room) {
        noClasses().should().dependOnClassesThat().resideInAnyPackage("java.io..", "java.nio.file..", "java.nio.channels..",
                "java.net..", "java.util.concurrent..").check(classesOf(room));
    }

    @Test
    void noConstructorHasMoreThanTwelveParameters() {
        assertEquals(List.of(), classesOf("org.lockstep.replica").stream().flatMap(type -> type.getConstructors().stream())
                .filter(constructor -> constructor.getParameters().size() > 12).toList());
    }

    @Test
    void noPackagesNeedEachOther() {
        slices().matching("org.lockstep.(**)").should().beFreeOfCycles().check(classesOf("org.lockstep.replica"));
    }

    @Test
    void theCoreIsDrivenThroughItsMemberOnly() {
        noClasses().should().dependOnClassesThat().resideInAPackage("..ensemble.core.[context|steady|election|following]")
                .check(classesOf("org.lockstep.replica"));
    }
}
