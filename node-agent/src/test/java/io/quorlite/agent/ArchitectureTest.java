package io.quorlite.agent;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.conditions.ArchConditions.have;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.node.internal.support.http.Json;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Enforces the allowed dependencies between the packages of the agent and of the node library. */
@AnalyzeClasses(
        packages = {"io.quorlite.agent", "io.quorlite.node"},
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.NoTestJars.class})
class ArchitectureTest {
    /**
     * The packages that each package may import, besides {@code support.error}, {@code support.progress} and
     * {@code support.records}. A name includes its subpackages in both modules, and {@code node} also stands for the
     * library's {@code runtime} and {@code setup}.
     */
    private static final String IMPORTS = """
            admin:              cluster.join cluster.pki cluster.settings cluster.token data.backup host.config observe.activity observe.tracing support.http support.kubernetes
            cluster.join:       cluster.pki cluster.token host.config support.http
            cluster.pki:
            cluster.recover:    admin cluster.pki host.config node support.http
            cluster.replicas:   admin.api host.config
            cluster.settings:   data.backup.targets host.config support.http
            cluster.token:      cluster.pki
            cluster.upgrade:    admin data.backup data.migration host.config host.service host.sysinfo node support.http
            data.backup:        cluster.settings host.config support.http
            data.keys:          admin host.config support.http
            data.migration:     admin cluster.pki data.keys host.config
            data.restore:       admin cluster.pki cluster.settings data.backup data.keys host.config host.service node sql.databases sql.shell support.http support.kubernetes
            embedded:           admin cluster data.restore host.config node
            etcd:               admin cluster.pki cluster.replicas data.restore host.config node observe.logging support.http
            host.config:
            host.service:       host.config
            host.sysinfo:       host.config
            node:               admin cluster.join cluster.pki cluster.settings cluster.token data.backup host.config host.service host.sysinfo observe.activity observe.logging observe.tracing support.http
            observe.activity:   data.backup host.config support.http support.kubernetes
            observe.inspection: admin cluster.pki host.config host.service host.sysinfo support.http
            observe.logging:    host.config
            observe.monitoring:
            observe.page:       admin support.http
            observe.tracing:    host.config
            sql.databases:      host.config sql.shell
            sql.kvsql:          data.keys sql.shell support.http support.kubernetes
            sql.shell:          host.config
            support.demo:       admin host.config node support.load
            support.error:
            support.http:
            support.kubernetes: support.http
            support.load:
            support.progress:
            support.records:
            """;

    static final class NoTestJars implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }

    @ArchTest
    static void packagesImportOnlyWhatTheTableAllows(JavaClasses classes) {
        IMPORTS.lines().forEach(line -> {
            String[] names = packages(line + " support.error support.progress support.records");
            noClasses()
                    .that()
                    .resideInAnyPackage(packages(line.substring(0, line.indexOf(':'))))
                    .should()
                    .dependOnClassesThat(resideInAnyPackage("io.quorlite.agent..", "io.quorlite.node..")
                            .and(resideOutsideOfPackages(names)))
                    .check(classes);
        });
    }

    @ArchTest
    static final ArchRule onlyTheAdminServerAndEtcdClientsUseGrpc = noClasses()
            .that()
            .resideOutsideOfPackages(packages("admin etcd data.migration support.load support.demo cluster.upgrade"))
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.grpc..");

    @ArchTest
    static final ArchRule theLibraryLeavesTheProcessToItsHost = noClasses()
            .that()
            .resideInAPackage("io.quorlite.node..")
            // This class has a shutdown hook only during a restore, to delete the decrypted backup.
            .and()
            .doNotHaveSimpleName("TemporaryDirectory")
            .should()
            .accessTargetWhere(
                    DescribedPredicate.describe(
                            "the process or its log is controlled",
                            access -> access.getTarget()
                                    .getFullName()
                                    .matches(
                                            "java.lang.(System|Runtime).(exit|halt|gc|addShutdownHook).*|sun.misc.Signal.*|org.slf4j.LoggerFactory.*")));

    @ArchTest
    static final ArchRule theStartPlannerIsPureAndHasNoExitCodes = noClasses()
            .that()
            .haveNameMatching(".*\\.(StartPlanner|DirectoryState)(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .haveNameMatching("java\\.(io|nio|net|time)\\..*|.*\\.(DataFolder|DataFile|ErrorKind)");

    @ArchTest
    static final ArchRule commandsDoNotLog = noClasses()
            .that()
            .resideInAPackage("io.quorlite.agent.cli..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.slf4j..");

    /**
     * {@code Output} accepts only records, so a command could print untyped JSON only through Gson or an untyped
     * component.
     */
    @ArchTest
    static final ArchRule onlyOutputUsesGson = noClasses()
            .that()
            .resideInAPackage("io.quorlite.agent.cli..")
            .and()
            .resideOutsideOfPackage("io.quorlite.agent.cli.output")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("com.google.gson..");

    @ArchTest
    static final ArchRule onlyOutputAndProgressLinesWriteJson = noClasses()
            .that()
            .resideInAPackage("io.quorlite.agent.cli..")
            .and()
            .doNotBelongToAnyOf(Output.class, ProgressLines.class)
            .should()
            .callMethod(Json.class, "write", Object.class)
            .orShould()
            .callMethod(Json.class, "tree", Object.class);

    @ArchTest
    static final ArchRule jsonRecordsHaveNoUntypedComponent = fields().that()
            .areDeclaredInClassesThat(
                    resideInAnyPackage(packages("cli admin.api admin.routes")).and(JavaClass.Predicates.RECORDS))
            .should(have(DescribedPredicate.describe(
                    "a type without Object",
                    field -> field.getAllInvolvedRawTypes().stream()
                            .noneMatch(type -> type.isEquivalentTo(Object.class)))));

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("io.quorlite.(**)").should().beFreeOfCycles();

    /** Classes that write only temporary files, caches or output for the user. */
    private static final String WRITE_NO_STATE = """
            WarmUpCommand InspectCommand DownloadedBackup SegmentDownloads StagedFile TimelineReplay SnapshotArchive StartNotice
            EtcdCommand HttpPeers TemporaryDirectory TemporaryStart RunFiles AgentHosting FileReader SqliteFile TerminalPrompt HostChecks
            Downloads Uploads UpgradeStateFile RotatingLog TrainingRun
            """;

    /** Classes with their own order of syncs, mostly for files that are too large to replace as a whole. */
    private static final String SYNC_THEMSELVES = """
            ManualBackup PackedBackup DirectoryTarget UndoWriter RetiredFiles Placeholder
            """;

    /** Other code changes files through {@code DurableFile}, so that a power cut cannot leave them empty or missing. */
    @ArchTest
    static final ArchRule stateIsWrittenOnlyThroughDurableFile = noClasses()
            .that()
            .haveNameNotMatching(".*\\.("
                    + String.join(
                            "|",
                            (WRITE_NO_STATE + " " + SYNC_THEMSELVES).strip().split("\\s+")) + ")(\\$.*)?")
            .should()
            .accessTargetWhere(
                    DescribedPredicate.describe(
                            "a file is written",
                            access -> access.getTarget()
                                    .getFullName()
                                    .matches(
                                            "java.nio.file.Files.(write|copy|move|newOutputStream|newBufferedWriter|create(File|Director)).*|java.nio.file.StandardOpenOption.(WRITE|APPEND)|java.io.(FileOutputStream|FileWriter|RandomAccessFile).<init>\\((?!java.io.FileDescriptor).*")));

    @ArchTest
    static final ArchRule everyPackageIsNullMarked = classes()
            .should(have(DescribedPredicate.describe(
                    "a package-info with @NullMarked", c -> c.getPackage().isAnnotatedWith(NullMarked.class))));

    @ArchTest
    static final ArchRule classNamesHaveNoVagueSuffix =
            noClasses().should().haveNameMatching(".*(Impl|Manager|Utils?|Helper)(\\$.*)?");

    private static String[] packages(String names) {
        return Stream.of(names.split("[: ]+"))
                .flatMap(name -> name.equals("node") ? Stream.of(name, "runtime", "setup") : Stream.of(name))
                .flatMap(name ->
                        Stream.of("io.quorlite.agent." + name + "..", "io.quorlite.node.internal." + name + ".."))
                .toArray(String[]::new);
    }
}
