package io.quorlite.agent;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.conditions.ArchConditions.have;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.quorlite.testing.SingleJdk;
import org.jspecify.annotations.NullMarked;

/** Enforces the allowed dependencies between the agent's packages. */
@AnalyzeClasses(packages = "io.quorlite.agent", importOptions = ImportOption.DoNotIncludeTests.class)
@SingleJdk
class ArchitectureTest {
    private static final String REFUSAL = "io.quorlite.agent.refusal..";
    private static final String HTTP = "io.quorlite.agent.http..";
    private static final String CONFIG = "io.quorlite.agent.config..";
    private static final String PKI = "io.quorlite.agent.pki..";
    private static final String TOKEN = "io.quorlite.agent.token..";
    private static final String JOIN = "io.quorlite.agent.join..";
    private static final String BACKUP = "io.quorlite.agent.backup..";
    private static final String ACTIVITY = "io.quorlite.agent.activity..";
    private static final String ADMIN = "io.quorlite.agent.admin..";
    private static final String DEMO = "io.quorlite.agent.demo..";
    private static final String NODE = "io.quorlite.agent.node..";
    private static final String PAGE = "io.quorlite.agent.page..";
    private static final String REHEARSAL = "io.quorlite.agent.rehearsal..";
    private static final String SERVICE = "io.quorlite.agent.service..";
    private static final String SYSINFO = "io.quorlite.agent.sysinfo..";
    private static final String COPY = "io.quorlite.agent.copy..";
    private static final String RECOVER = "io.quorlite.agent.recover..";
    private static final String TRACING = "io.quorlite.agent.tracing..";
    private static final String INSPECTION = "io.quorlite.agent.inspection..";
    private static final String UPGRADE = "io.quorlite.agent.upgrade..";
    private static final String MONITORING = "io.quorlite.agent.monitoring..";

    private static final String DATABASES = "io.quorlite.agent.databases..";
    private static final String SQL = "io.quorlite.agent.sql..";
    private static final String TABLES = "io.quorlite.agent.tables..";

    @ArchTest
    static final ArchRule errorPackageHasNoDependencies = dependsOnlyOn(REFUSAL);

    @ArchTest
    static final ArchRule httpKnowsNoRoutes = dependsOnlyOn(HTTP, REFUSAL);

    @ArchTest
    static final ArchRule configKnowsOnlyRefusals = dependsOnlyOn(CONFIG, REFUSAL);

    @ArchTest
    static final ArchRule pkiKnowsNoTokensAndNoServers = dependsOnlyOn(PKI, REFUSAL);

    @ArchTest
    static final ArchRule tokensKnowOnlyPins = dependsOnlyOn(TOKEN, PKI, REFUSAL);

    @ArchTest
    static final ArchRule joinKnowsTokensAndCertificates = dependsOnlyOn(JOIN, TOKEN, PKI, HTTP, REFUSAL);

    @ArchTest
    static final ArchRule backupsKnowOnlySettings = dependsOnlyOn(BACKUP, CONFIG, HTTP, REFUSAL);

    @ArchTest
    static final ArchRule activityDependsOnlyOnBackup = dependsOnlyOn(ACTIVITY, BACKUP);

    @ArchTest
    static final ArchRule adminDependsOnlyOnServedPackages =
            dependsOnlyOn(ADMIN, TRACING, ACTIVITY, BACKUP, JOIN, TOKEN, PKI, CONFIG, HTTP, REFUSAL);

    @ArchTest
    static final ArchRule nodeKnowsNoTerminal =
            dependsOnlyOn(NODE, ADMIN, TRACING, ACTIVITY, BACKUP, JOIN, TOKEN, PKI, CONFIG, HTTP, REFUSAL);

    @ArchTest
    static final ArchRule pageDependsOnlyOnAdmin = dependsOnlyOn(PAGE, ADMIN, HTTP, REFUSAL);

    @ArchTest
    static final ArchRule demoKnowsNoTerminal = dependsOnlyOn(DEMO, NODE, ADMIN, CONFIG, REFUSAL);

    @ArchTest
    static final ArchRule servicesKnowOnlySettings = dependsOnlyOn(SERVICE, CONFIG, REFUSAL);

    @ArchTest
    static final ArchRule sysinfoKnowsOnlySettings = dependsOnlyOn(SYSINFO, CONFIG, REFUSAL);

    @ArchTest
    static final ArchRule recoverDependsOnlyOnErrors = dependsOnlyOn(RECOVER, REFUSAL);

    @ArchTest
    static final ArchRule monitoringKnowsNoServers = dependsOnlyOn(MONITORING, REFUSAL);

    @ArchTest
    static final ArchRule copyingKnowsNoNode = dependsOnlyOn(COPY, PKI, CONFIG, REFUSAL);

    @ArchTest
    static final ArchRule tracingKnowsOnlySettings = dependsOnlyOn(TRACING, CONFIG, REFUSAL);

    @ArchTest
    static final ArchRule inspectionDependsOnlyOnConfigAndPki = dependsOnlyOn(INSPECTION, CONFIG, PKI, REFUSAL);

    @ArchTest
    static final ArchRule upgradesKnowNoTerminal =
            dependsOnlyOn(UPGRADE, NODE, SERVICE, SYSINFO, COPY, ADMIN, BACKUP, CONFIG, HTTP, REFUSAL);

    @ArchTest
    static final ArchRule warmupHasNoDependencies = dependsOnlyOn(REHEARSAL);

    @ArchTest
    static final ArchRule theShellKnowsNoNode = dependsOnlyOn(SQL, REFUSAL);

    @ArchTest
    static final ArchRule databaseImportDependsOnlyOnSql = dependsOnlyOn(DATABASES, SQL, REFUSAL);

    @ArchTest
    static final ArchRule tablesOfKeysKnowNoTerminal = dependsOnlyOn(TABLES, SQL, ADMIN, HTTP, REFUSAL);

    @ArchTest
    static final ArchRule onlyTheAdminServerAndClientsOfEtcdsApiKnowNetty = noClasses()
            .that()
            .resideOutsideOfPackages(ADMIN, COPY, REHEARSAL, DEMO, UPGRADE)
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
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("io.quorlite.agent.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule everyPackageIsNullMarked = classes()
            .should(have(DescribedPredicate.describe(
                    "a package-info with @NullMarked", c -> c.getPackage().isAnnotatedWith(NullMarked.class))));

    @ArchTest
    static final ArchRule classNamesHaveNoVagueSuffix =
            noClasses().should().haveNameMatching(".*(Impl|Manager|Utils?|Helper)(\\$.*)?");

    /**
     * Returns the rule that classes in {@code from} depend on no agent packages except their own and those in
     * {@code to}.
     */
    private static ArchRule dependsOnlyOn(String from, String... to) {
        DescribedPredicate<JavaClass> others = resideInAPackage("io.quorlite.agent..")
                .and(resideOutsideOfPackages(to))
                .and(DescribedPredicate.not(resideInAPackage(from)));
        return noClasses().that().resideInAPackage(from).should().dependOnClassesThat(others);
    }
}
