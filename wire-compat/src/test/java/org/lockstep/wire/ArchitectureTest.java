package org.lockstep.wire;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Records are for everybody, the door behind them for the server alone. */
@Tag("slow")
class ArchitectureTest {
    private final JavaClasses classes = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS).importPackages("org.lockstep.wire");

    @Test
    void recordsKnowOnlyTheJdk() {
        noClasses().that().resideInAPackage("org.lockstep.wire")
                .should().dependOnClassesThat().resideOutsideOfPackages("org.lockstep.wire", "java..", "org.jspecify..").check(classes);
    }
}
