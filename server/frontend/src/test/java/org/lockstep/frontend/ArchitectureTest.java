package org.lockstep.frontend;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("org.lockstep.frontend");

    @Test
    void thePackagesHaveNoCycles() {
        slices().matching("org.lockstep.frontend.(*)..")
                .should()
                .beFreeOfCycles()
                .check(CLASSES);
    }

    @Test
    void noSubPackageUsesThePipelineThatAssemblesThem() {
        noClasses()
                .that()
                .resideOutsideOfPackage("org.lockstep.frontend")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.lockstep.frontend")
                .check(CLASSES);
    }

    @Test
    void sessionsAuthenticationAndAdmissionDoNotKnowEachOther() {
        slices().matching("org.lockstep.frontend.(session|auth|admission)..")
                .should()
                .notDependOnEachOther()
                .check(CLASSES);
    }
}
