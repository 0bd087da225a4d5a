package org.lockstep.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rooms of the server. Those of the other modules are tested there; what a module may not use, its pom does not offer. */
@Tag("slow")
class ArchitectureTest {
    private final JavaClasses classes = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS).importPackages("org.lockstep.server");

    @Test
    void noTwoRoomsNeedEachOther() {
        slices().matching("org.lockstep.server.(*)..").should().beFreeOfCycles().check(classes);
    }

    @Test
    void onlyThreeClassesUseTheOldStateEngine() {
        JavaClasses all = new ClassFileImporter().withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("-tests.jar")).importPackages("org.lockstep");
        noClasses().that().resideOutsideOfPackage("org.lockstep.store.legacy")
                .and().haveNameNotMatching("org\\.lockstep\\.store\\.(StateFiles|StateStore|Migration)")
                .should().dependOnClassesThat().resideInAPackage("org.lockstep.store.legacy").check(all);
    }

    @Test
    void theConfigurationKnowsNoRoom() {
        noClasses().that().resideInAPackage("org.lockstep.server.config..").should().dependOnClassesThat()
                .resideInAnyPackage("org.lockstep.replica..", "org.lockstep.directory..", "org.lockstep.log..", "org.lockstep.store..", "org.lockstep.files..", "org.lockstep.state..").check(classes);
    }
}
