package io.quorlite.jdbc;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.conditions.ArchConditions.have;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.quorlite.testing.SingleJdk;
import org.jspecify.annotations.NullMarked;

@AnalyzeClasses(packages = "io.quorlite.jdbc", importOptions = ImportOption.DoNotIncludeTests.class)
@SingleJdk
class ArchitectureTest {
    /** The driver runs in users' applications, so it must have no dependencies. */
    @ArchTest
    static final ArchRule BRINGS_NOTHING_WITH_IT = classes()
            .should()
            .onlyDependOnClassesThat(
                    resideInAnyPackage("io.quorlite.jdbc..", "java..", "javax.sql..", "org.jspecify.."));

    @ArchTest
    static final ArchRule THE_PORT_KNOWS_NOBODY = knowsNobody("io.quorlite.jdbc.session..");

    @ArchTest
    static final ArchRule THE_PORT_KNOWS_NO_JDBC = noClasses()
            .that()
            .resideInAPackage("io.quorlite.jdbc.session..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("java.sql..", "javax.sql.."));

    @ArchTest
    static final ArchRule DISTANCE_KNOWS_THE_PORT_ALONE = noClasses()
            .that()
            .resideInAPackage("io.quorlite.jdbc.remote..")
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage("java.sql..", "javax.sql..", "io.quorlite.jdbc", "io.quorlite.jdbc.value.."));

    @ArchTest
    static final ArchRule VALUES_KNOW_NOBODY = knowsNobody("io.quorlite.jdbc.value..");

    private static ArchRule knowsNobody(String of) {
        return noClasses()
                .that()
                .resideInAPackage(of)
                .should()
                .dependOnClassesThat(
                        resideInAPackage("io.quorlite..").and(DescribedPredicate.not(resideInAPackage(of))));
    }

    @ArchTest
    static final ArchRule NAMES_SAY_WHAT_A_CLASS_IS = noClasses()
            .should()
            .haveSimpleNameEndingWith("Impl")
            .orShould()
            .haveSimpleNameEndingWith("Manager")
            .orShould()
            .haveSimpleNameEndingWith("Util")
            .orShould()
            .haveSimpleNameEndingWith("Helper");

    @ArchTest
    static final ArchRule PACKAGES_ARE_NULL_MARKED = classes()
            .should(have(DescribedPredicate.describe(
                    "a package-info with @NullMarked",
                    (JavaClass type) -> type.getPackage().isAnnotatedWith(NullMarked.class))));
}
