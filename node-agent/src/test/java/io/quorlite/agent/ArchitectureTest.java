package io.quorlite.agent;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.conditions.ArchConditions.have;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.quorlite.testing.SingleJdk;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Enforces the allowed dependencies between the agent's packages. */
@AnalyzeClasses(packages = "io.quorlite.agent", importOptions = ImportOption.DoNotIncludeTests.class)
@SingleJdk
class ArchitectureTest {
    /** The packages that each package may import, besides {@code error} and {@code records}. A name includes its subpackages. */
    private static final String IMPORTS = """
            error:
            config:
            http:
            monitoring:
            pki:
            records:
            recover:
            shell:
            warmup:
            logging:    config
            service:    config
            sysinfo:    config
            tracing:    config
            token:      pki
            kubernetes: http
            databases:  config shell
            inspection: config pki
            migration:  config pki
            backup:     config http
            activity:   backup config http kubernetes
            join:       config http pki token
            admin:      activity backup config http join pki token tracing
            page:       admin http
            kvsql:      admin http kubernetes shell
            restore:    admin backup config databases http kubernetes kvsql node pki service shell
            node:       activity admin backup config http join logging pki token tracing
            etcd:       admin config http logging node pki
            demo:       admin config node
            upgrade:    admin backup config http migration node service sysinfo
            """;

    @ArchTest
    static void packagesImportOnlyWhatTheTableAllows(JavaClasses classes) {
        IMPORTS.lines().forEach(line -> {
            String[] names = packages(line + " error records");
            noClasses()
                    .that()
                    .resideInAPackage(names[0])
                    .should()
                    .dependOnClassesThat(resideInAPackage("io.quorlite.agent..").and(resideOutsideOfPackages(names)))
                    .check(classes);
        });
    }

    @ArchTest
    static final ArchRule onlyTheAdminServerAndEtcdClientsUseGrpc = noClasses()
            .that()
            .resideOutsideOfPackages(packages("admin etcd migration warmup demo upgrade"))
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.grpc..");

    @ArchTest
    static final ArchRule commandsDoNotLog = noClasses()
            .that()
            .resideInAPackage("io.quorlite.agent.cli..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.slf4j..");

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles = slices().matching("io.quorlite.agent.(**)")
            .should()
            .beFreeOfCycles()
            // An error message can suggest any command, so the code that completes suggestions reads the list of
            // commands.
            .ignoreDependency(nameMatching(".*\\.SuggestedCommands"), nameMatching(".*\\.NodeAgent"));

    @ArchTest
    static final ArchRule everyPackageIsNullMarked = classes()
            .should(have(DescribedPredicate.describe(
                    "a package-info with @NullMarked", c -> c.getPackage().isAnnotatedWith(NullMarked.class))));

    @ArchTest
    static final ArchRule classNamesHaveNoVagueSuffix =
            noClasses().should().haveNameMatching(".*(Impl|Manager|Utils?|Helper)(\\$.*)?");

    private static String[] packages(String names) {
        return Stream.of(names.split("[: ]+"))
                .map(name -> "io.quorlite.agent." + name + "..")
                .toArray(String[]::new);
    }
}
