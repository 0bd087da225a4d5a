package org.lockstep.directory;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The disk knows nothing of clients. */
@Tag("slow")
class ArchitectureTest {
    private final JavaClasses classes = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("org.lockstep.directory", "org.lockstep.log", "org.lockstep.store", "org.lockstep.files");

    @Test
    void theLogDoesNotKnowTheDoor() {
        noClasses().should().dependOnClassesThat().resideInAPackage("org.lockstep.wire.door..").check(classes);
    }

    @Test
    void noPackagesNeedEachOther() {
        slices().matching("org.lockstep.(**)").should().beFreeOfCycles().check(classes);
    }
}
