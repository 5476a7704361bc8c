package io.quorlite.jdbc.session;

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
import org.jspecify.annotations.NullMarked;

@AnalyzeClasses(
        packages = {"io.quorlite.jdbc.session", "io.quorlite.common"},
        importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    /** gRPC is an optional dependency, because applications that use only the driver do not have it. */
    @ArchTest
    static final ArchRule onlyTheFramingNeedsMoreThanTheJdk = classes()
            .that()
            .resideOutsideOfPackage("..internal.grpc")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                    "io.quorlite.jdbc.session",
                    "io.quorlite.common.internal",
                    "io.quorlite.jdbc.session.internal",
                    "io.quorlite.jdbc.session.internal.remote",
                    "java..",
                    "javax.net.ssl..",
                    "org.jspecify.."));

    @ArchTest
    static final ArchRule commonCodeKnowsNothingOfSessions = noClasses()
            .that()
            .resideInAPackage("io.quorlite.common..")
            .should()
            .dependOnClassesThat(resideInAPackage("io.quorlite.jdbc.."));

    @ArchTest
    static final ArchRule sessionsDoNotDependOnJdbc =
            noClasses().should().dependOnClassesThat(resideInAnyPackage("java.sql..", "javax.sql.."));

    @ArchTest
    static final ArchRule theSessionInterfaceDoesNotDependOnItsWireFormat = noClasses()
            .that()
            .resideOutsideOfPackage("..internal.remote")
            .should()
            .dependOnClassesThat(resideInAPackage("..internal.remote"));

    @ArchTest
    static final ArchRule classNamesHaveNoGenericSuffix = noClasses()
            .should()
            .haveSimpleNameEndingWith("Impl")
            .orShould()
            .haveSimpleNameEndingWith("Manager")
            .orShould()
            .haveSimpleNameEndingWith("Util")
            .orShould()
            .haveSimpleNameEndingWith("Helper");

    @ArchTest
    static final ArchRule everyPackageIsNullMarked = classes()
            .should(have(DescribedPredicate.describe(
                    "a package-info with @NullMarked",
                    (JavaClass type) -> type.getPackage().isAnnotatedWith(NullMarked.class))));
}
