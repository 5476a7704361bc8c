package io.quorlite.jdbc;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.conditions.ArchConditions.have;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import org.jspecify.annotations.NullMarked;

@AnalyzeClasses(
        packages = "io.quorlite.jdbc",
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.ThisModule.class})
class ArchitectureTest {
    /** Excludes the session packages, which belong to {@code datastore-sql-protocol}. */
    static final class ThisModule implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/io/quorlite/jdbc/session/");
        }
    }

    /** The driver runs in users' applications, so it must not need a third-party library. */
    @ArchTest
    static final ArchRule dependsOnlyOnSessionsAndTheJdk = classes()
            .that()
            .resideOutsideOfPackage("..orm")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                    "io.quorlite.jdbc",
                    "io.quorlite.jdbc.internal..",
                    "io.quorlite.jdbc.session",
                    "io.quorlite.common.internal",
                    "io.quorlite.jdbc.session.internal",
                    "java..",
                    "javax.sql..",
                    "org.jspecify.."));

    @ArchTest
    static final ArchRule onlyFrameworksLoadTheDialects = noClasses()
            .that()
            .resideOutsideOfPackage("..orm")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("..orm");

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("io.quorlite.(**)").should().beFreeOfCycles();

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
