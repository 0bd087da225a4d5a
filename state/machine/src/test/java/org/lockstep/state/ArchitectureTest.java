package org.lockstep.state;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the state machine is made of. That a simulator can run it is tested with the replica. */
@Tag("slow")
class ArchitectureTest {
    private final JavaClasses classes = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS).importPackages("org.lockstep.state");

    @Test
    void theStateMachineKnowsOnlyRecordsAndTheJdk() {
        noClasses().that().resideInAPackage("org.lockstep.state..")
                .should().dependOnClassesThat().resideOutsideOfPackages("org.lockstep.state..", "org.lockstep.wire",
                        "java..", "org.jspecify..")
                .check(classes);
    }

    @Test
    void packagesHaveNoCycles() {
        // The pattern starts above the module's own package, so that this one is a slice too.
        slices().matching("org.lockstep.(**)").should().beFreeOfCycles().check(classes);
    }
}
