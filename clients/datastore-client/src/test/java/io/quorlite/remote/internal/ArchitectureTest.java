package io.quorlite.remote.internal;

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

@AnalyzeClasses(packages = "io.quorlite.remote", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    /**
     * The client runs in users' applications, so it must not pull in the datastore, SQLite, or a library whose version
     * conflicts with theirs.
     */
    @ArchTest
    static final ArchRule dependsOnlyOnSessionsAndTheJdk = classes()
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                    "io.quorlite.remote..",
                    "io.quorlite.jdbc.session",
                    "io.quorlite.common.internal",
                    "io.quorlite.jdbc.session.internal",
                    "io.quorlite.jdbc.session.internal.remote",
                    "java..",
                    "javax.net.ssl..",
                    "org.jspecify.."));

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
