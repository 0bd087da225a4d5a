package org.lockstep.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rooms of the server. Those of the other modules are tested there; what a module may not use, its pom does not offer. */
@Tag("slow")
class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter().withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar")).importPackages("org.lockstep");

    /** Every package is a slice. So are the two classes that all may use, and that stay in the top package for embedding programs. */
    private static final class Packages implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            if (belongToAnyOf(ExitCode.class, StartException.class).test(type)) {
                return SliceIdentifier.of("exit codes");
            }
            return type.getName().startsWith("org.lockstep.") ? SliceIdentifier.of(type.getPackageName()) : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "the packages of the server and its modules";
        }
    }

    @Test
    void noPackagesFormACycle() {
        slices().assignedFrom(new Packages()).should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void theConfigurationKnowsNoRoom() {
        noClasses().that().resideInAPackage("org.lockstep.server.config..").should().dependOnClassesThat()
                .resideInAnyPackage("org.lockstep.replica..", "org.lockstep.directory..", "org.lockstep.log..", "org.lockstep.store..", "org.lockstep.files..", "org.lockstep.state..").check(CLASSES);
    }
}
