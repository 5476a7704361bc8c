package io.quorlite;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.conditions.ArchConditions.have;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Enforces the dependency rules between packages, and the APIs that pure and deterministic packages may use. */
@AnalyzeClasses(
        packages = "io.quorlite",
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.ThisModule.class})
class ArchitectureTest {
    private static final String[] DETERMINISTIC = packages(
            "datastore.internal.auth mvcc roles system internal.auth internal.mvcc internal.lease internal.command internal.system internal.membership.roles internal.statemachine");

    private static final String MIGRATION = "io.quorlite.internal.migration..";
    private static final String[] PURE = packages(
            "datastore.internal.auth mvcc roles system internal.auth internal.mvcc internal.lease internal.command internal.system internal.membership.roles internal.integrity");

    /**
     * The packages that a low-level package may import, besides {@code support} and the API's value types. A name that
     * ends in two dots includes the subpackages. Higher packages are limited only by the ban on cycles.
     */
    private static final String IMPORTS = """
            auth:              lease system
            command:
            integrity:
            lease:             mvcc
            metrics:
            mvcc:
            support:
            system:
            statemachine:      auth command lease mvcc system
            watch:             mvcc
            membership:        membership.roles
            membership.roles:
            storage.bundle:
            storage.files:
            storage.sqlite:    storage.files
            storage.disk:      storage.files storage.sqlite
            storage.directory: auth command kvstore.. membership migration.checksum mvcc raft.. sql.storage storage.. system
            kvstore..:         auth lease mvcc statemachine storage.bundle storage.files storage.sqlite system
            raft..:            membership.roles metrics storage.files
            raft.jraft:        raft.transport
            raft.transport:    metrics
            etcdformat.bolt:
            etcdformat:        auth backup.checksum etcdformat.bolt kvstore.. lease mvcc storage.sqlite system
            backup:            auth backup.checksum command etcdformat.. kvstore.. migration.. mvcc raft sql.storage storage.. system
            sql.changes:
            sql.common:        command storage.sqlite
            sql.function:      command sql.common
            sql.statement:     command sql.common sql.function storage.sqlite
            sql.pages:         sql.common storage.files storage.sqlite
            migration.sql:     command sql.common sql.function sql.pages sql.statement storage.sqlite
            sql.write:         command storage.files sql.common sql.function migration.sql sql.pages sql.statement storage.sqlite
            sql.session:       command sql.changes sql.common sql.statement sql.write storage.sqlite
            sql.storage:       command sql.changes sql.common sql.function migration.sql sql.pages sql.session sql.statement sql.write storage.sqlite storage.files
            """;

    private static final DescribedPredicate<JavaClass> MAP_OR_SET =
            equivalentTo(Map.class).or(equivalentTo(Set.class));

    private static final DescribedPredicate<JavaClass> HAS_NULL_MARKED_PACKAGE = DescribedPredicate.describe(
            "a package-info with @NullMarked", c -> c.getPackage().isAnnotatedWith(NullMarked.class));

    /**
     * Excludes the repackaged SOFAJRaft classes, which are third-party code, and the JDBC driver, which has its own
     * rules.
     */
    static final class ThisModule implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/io/quorlite/sofajraft/") && !location.contains("/io/quorlite/jdbc/");
        }
    }

    @ArchTest
    static final ArchRule purePackagesDoNoInputOrOutput = noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "java.io..",
                    "java.net..",
                    "java.nio.file..",
                    "java.nio.channels..",
                    "java.sql..",
                    "java.util.concurrent..",
                    "org.slf4j..");

    @ArchTest
    static final ArchRule deterministicPackagesUseNoClockOrRandomness = noClasses()
            .that()
            .resideInAnyPackage(DETERMINISTIC)
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .dependOnClassesThat()
            .resideInAnyPackage("java.time..", "java.security..")
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching("java\\.util\\.(Random|UUID|concurrent\\.ThreadLocalRandom)");

    @ArchTest
    static final ArchRule deterministicPackagesUseNoHashOrderedCollections = noClasses()
            .that()
            .resideInAnyPackage(DETERMINISTIC)
            .should()
            .dependOnClassesThat()
            .haveNameMatching("java\\.util\\.(Linked|Identity|Weak)?Hash(Map|Set|table)")
            .orShould()
            .callMethodWhere(target(nameMatching("of|ofEntries|copyOf")).and(target(owner(MAP_OR_SET))));

    @ArchTest
    static void lowLevelPackagesImportOnlyWhatTheTableAllows(JavaClasses classes) {
        IMPORTS.lines().forEach(line -> {
            String[] names = Stream.of((line + " support").split("[: ]+"))
                    .map(name -> "io.quorlite.internal." + name)
                    .toArray(String[]::new);
            noClasses()
                    .that()
                    .resideInAPackage(names[0])
                    .should()
                    .dependOnClassesThat(resideInAnyPackage("io.quorlite.internal..", "io.quorlite.datastore")
                            .and(resideOutsideOfPackages(names)))
                    .check(classes);
        });
    }

    @ArchTest
    static final ArchRule internalPackagesAreFreeOfCycles = slices().matching("io.quorlite.internal.(**)")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(DescribedPredicate.alwaysTrue(), resideInAPackage(MIGRATION));

    /** The classes that pass the data of an earlier release to the code that reads it. */
    private static final String MIGRATION_HOOKS = """
            BackupHeader PackedBackup CommitGroupApplier GroupBuilder PageApplier WritableReplica
            SqlParts PeriodicMemberTasks Salvage SingleNodeRecovery
            """;

    @ArchTest
    static final ArchRule onlyTheHooksImportTheMigration = noClasses()
            .that()
            .resideOutsideOfPackage(MIGRATION)
            .and()
            .haveNameNotMatching(".*\\.(" + MIGRATION_HOOKS.strip().replaceAll("\\s+", "|") + ")(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(MIGRATION);

    /** Internal classes use the API's value types and interfaces. Its entry points are built on top of them. */
    @ArchTest
    static final ArchRule internalPackagesDoNotCallTheEntryPoints = noClasses()
            .that()
            .resideInAPackage("io.quorlite.internal..")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                    "io\\.quorlite\\.datastore\\.(Databases|Datastore|MemberOrders|internal\\.(Accounts|DatastoreCounts|Logins|MemberDatabases|MembershipRequests|MemberStore|StoreClient))");

    /** Locks and elections are a client of the store, as they are in etcd. */
    @ArchTest
    static final ArchRule locksAreAClientOfTheStore = noClasses()
            .that()
            .resideInAPackage("io.quorlite.locks..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.quorlite.internal..")
                    .and(resideOutsideOfPackages("io.quorlite.internal.support")));

    @ArchTest
    static final ArchRule theStoreDoesNotUseLocks = noClasses()
            .that()
            .resideOutsideOfPackage("io.quorlite.locks..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.quorlite.locks..");

    @ArchTest
    static final ArchRule onlyTheRaftPackagesUseTheRaftLibrary = noClasses()
            .that()
            .resideOutsideOfPackages(packages("internal.raft.. internal.etcdformat"))
            .or()
            .resideInAPackage("io.quorlite.internal.raft.transport")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.quorlite.sofajraft..");

    @ArchTest
    static final ArchRule etcdFormatUsesOnlyTheRaftLibrarysProtobuf = noClasses()
            .that()
            .resideInAPackage("io.quorlite.internal.etcdformat")
            .should()
            .dependOnClassesThat()
            .haveNameMatching("io\\.quorlite\\.sofajraft\\.(?!protobuf\\.).*");

    /**
     * Each assumption about SOFAJRaft's internals has its own test; see the package description of {@code raft.jraft}.
     */
    @ArchTest
    static final ArchRule onlyTwoPackagesUseTheRaftLibrarysInternals = noClasses()
            .that()
            .resideOutsideOfPackages(packages("internal.raft.jraft internal.raft.log"))
            .should()
            .dependOnClassesThat()
            .haveNameMatching("io\\.quorlite\\.sofajraft\\.(core|storage\\.impl|rpc\\.impl)\\.(?!State$).*");

    @ArchTest
    static final ArchRule onlyOneRaftClassUsesReflection = noClasses()
            .that()
            .resideInAPackage("io.quorlite.internal.raft..")
            .and()
            .doNotHaveSimpleName("EngineInternals")
            .should()
            .callMethodWhere(target(nameMatching("privateLookupIn|setAccessible|getDeclared.*")));

    @ArchTest
    static final ArchRule onlyTheLeadershipLoopTransfersLeadership = noClasses()
            .that()
            .resideOutsideOfPackage("io.quorlite.internal.raft.leadership")
            .should()
            .accessTargetWhere(
                    JavaAccess.Predicates.target(nameMatching("transferLeadershipTo|requestElection|pauseProposals")));

    /** These classes pass on a request of the application or an operator. Other components publish their fitness. */
    @ArchTest
    static final ArchRule componentsDoNotRequestTransfers = noClasses()
            .that()
            .haveNameNotMatching(".*\\.(MemberStore|MembershipRequestHandler|Handover|RaftReplication|RaftMember)")
            .should()
            .accessTargetWhere(JavaAccess.Predicates.target(nameMatching("transferLeadership")));

    @ArchTest
    static final ArchRule logsOnlyThroughTheQueue = noClasses()
            .that()
            .haveNameNotMatching(".*\\.(Loggers|LogQueue)")
            .should()
            .dependOnClassesThat()
            .haveFullyQualifiedName("org.slf4j.LoggerFactory");

    @ArchTest
    static final ArchRule onlyTheStoresUseSqlite = noClasses()
            .that()
            .resideOutsideOfPackages(
                    packages("internal.storage.sqlite internal.kvstore.. internal.sql.. internal.migration.sql"))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.sql..", "org.sqlite..");

    /** Classes that write only temporary files, caches or output for the user. */
    private static final String WRITE_NO_STATE = """
            BareEtcdDatabase EncryptedBackup ChangeReplay SavedIndex BlockFile SnapshotStagingFile FileUpload
            DirectoryLock NativeLibraries StoppedDatabase DatabaseImage WalFrames SyncedEnd PinnedSnapshot OfferedSnapshot
            CommitGroupFile SpaceReserve SqlFile
            """;

    /** Classes with their own order of syncs, mostly for files that are too large to replace as a whole. */
    private static final String SYNC_THEMSELVES = """
            DurableFile BackupFiles StagedBackup LocalDisk PageStore PositionalFile RollbackCopy DatabaseFiles
            DatabaseCopies SqliteDatabase ChecksumTrailer EtcdHash PageOutput Bundle BundleWriter IncrementalSync
            """;

    /** Other code changes files through {@code DurableFile}, so that a power cut cannot leave them empty or missing. */
    @ArchTest
    static final ArchRule stateIsWrittenOnlyThroughDurableFile = noClasses()
            .that()
            .resideOutsideOfPackage("io.quorlite.testing..")
            .and()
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
    static final ArchRule everyPackageIsNullMarked = classes().should(have(HAS_NULL_MARKED_PACKAGE));

    @ArchTest
    static final ArchRule classNamesHaveNoGenericSuffix =
            noClasses().should().haveNameMatching(".*(Impl|Manager|Utils?|Helper)(\\$.*)?");

    private static String[] packages(String names) {
        return Stream.of(names.split(" ")).map(name -> "io.quorlite." + name).toArray(String[]::new);
    }
}
