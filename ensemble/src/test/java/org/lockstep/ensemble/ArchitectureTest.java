package org.lockstep.ensemble;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The core, and what carries its messages. That a simulator can run it is tested with the replica. */
@Tag("slow")
class ArchitectureTest {
    private final JavaClasses classes = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS).importPackages("org.lockstep.ensemble");

    @Test
    void theCoreKnowsOnlyTheFsyncPolicyAndTheJdk() {
        noClasses().that().resideInAPackage("org.lockstep.ensemble.core..")
                .should().dependOnClassesThat().resideOutsideOfPackages("org.lockstep.ensemble.core..",
                        "org.lockstep.fsync..", "java..", "org.jspecify..")
                .check(classes);
    }

    @Test
    void theRulesOfBallotsAndOfHealthNeedNoClockAndNoContext() {
        noClasses().that().haveNameMatching(".*[.](Proposer|AcceptorRules|health[.].*)")
                .should().dependOnClassesThat().resideInAnyPackage("..core.context..", "..core.time..", "..core.steady..")
                .check(classes);
    }

    @Test
    void theCodecKnowsOnlyTheCoreAndTheJdk() {
        noClasses().that().resideInAPackage("org.lockstep.ensemble.codec..")
                .should().dependOnClassesThat().resideOutsideOfPackages("org.lockstep.ensemble.codec..",
                        "org.lockstep.ensemble.core..", "org.lockstep.fsync..", "java..", "org.jspecify..")
                .check(classes);
    }

    @Test
    void theTransportKnowsOnlyTheCoreAndItsCodec() {
        noClasses().that().resideInAPackage("org.lockstep.ensemble.tcp..")
                .should().dependOnClassesThat().resideOutsideOfPackages("org.lockstep.ensemble.tcp..",
                        "org.lockstep.ensemble.codec..", "org.lockstep.ensemble.core..", "io.netty..", "org.slf4j..", "java..", "jdk.net..",
                        "org.jspecify..", "org.lockstep.metrics..")
                .check(classes);
    }

    @Test
    void noPackagesNeedEachOther() {
        slices().matching("org.lockstep.(**)").should().beFreeOfCycles().check(classes);
    }
}
