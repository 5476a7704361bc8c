package io.quorlite;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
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
import io.quorlite.testing.SingleJdk;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Enforces the dependency rules between packages, and the APIs that pure and deterministic packages may use. */
@AnalyzeClasses(
        packages = "io.quorlite",
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.ThisModule.class})
@SingleJdk
class ArchitectureTest {
    private static final String[] PURE = {
        "io.quorlite.auth..",
        "io.quorlite.mvcc..",
        "io.quorlite.lease..",
        "io.quorlite.command..",
        "io.quorlite.system..",
        "io.quorlite.roles..",
        "io.quorlite.integrity.."
    };

    private static final String[] DETERMINISTIC = {
        "io.quorlite.auth..",
        "io.quorlite.mvcc..",
        "io.quorlite.lease..",
        "io.quorlite.command..",
        "io.quorlite.system..",
        "io.quorlite.roles..",
        "io.quorlite.statemachine.."
    };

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
    static final ArchRule mvccHasNoDependencies = ourPackagesOf("io.quorlite.mvcc..", "io.quorlite.mvcc..");

    @ArchTest
    static final ArchRule leaseKnowsOnlyMvcc =
            ourPackagesOf("io.quorlite.lease..", "io.quorlite.lease..", "io.quorlite.mvcc..");

    @ArchTest
    static final ArchRule systemKnowsOnlyMvcc =
            ourPackagesOf("io.quorlite.system..", "io.quorlite.system..", "io.quorlite.mvcc..");

    @ArchTest
    static final ArchRule rolesKnowOnlyMvcc =
            ourPackagesOf("io.quorlite.roles..", "io.quorlite.roles..", "io.quorlite.mvcc..");

    @ArchTest
    static final ArchRule authDependsOnlyOnLeaseMvccAndSystem = ourPackagesOf(
            "io.quorlite.auth..",
            "io.quorlite.auth..",
            "io.quorlite.lease..",
            "io.quorlite.mvcc..",
            "io.quorlite.system..");

    @ArchTest
    static final ArchRule commandKnowsOnlyPurePackages = ourPackagesOf("io.quorlite.command..", PURE);

    @ArchTest
    static final ArchRule stateMachineKnowsNoAdapter = ourPackagesOf(
            "io.quorlite.statemachine..",
            "io.quorlite.statemachine..",
            "io.quorlite.auth..",
            "io.quorlite.mvcc..",
            "io.quorlite.lease..",
            "io.quorlite.command..",
            "io.quorlite.system..");

    @ArchTest
    static final ArchRule sqliteKnowsNoStateMachine = ourPackagesOf("io.quorlite.sqlite..", "io.quorlite.sqlite..");

    @ArchTest
    static final ArchRule sqlKnowsNeitherKeysNorReplication = ourPackagesOf(
            "io.quorlite.sql..",
            "io.quorlite.sql..",
            "io.quorlite.command..",
            "io.quorlite.jdbc.session..",
            "io.quorlite.mvcc..",
            "io.quorlite.sqlite..");

    @ArchTest
    static final ArchRule historyKnowsNoReplication = ourPackagesOf(
            "io.quorlite.history..",
            "io.quorlite.history..",
            "io.quorlite.auth..",
            "io.quorlite.bundle..",
            "io.quorlite.sqlite..",
            "io.quorlite.statemachine..",
            "io.quorlite.mvcc..",
            "io.quorlite.lease..",
            "io.quorlite.system..");

    @ArchTest
    static final ArchRule watchKnowsOnlyMvcc =
            ourPackagesOf("io.quorlite.watch..", "io.quorlite.watch..", "io.quorlite.mvcc..");

    @ArchTest
    static final ArchRule replicationPortKnowsOnlyCounts =
            ourPackagesOf("io.quorlite.replication..", "io.quorlite.replication..", "io.quorlite.counts..");

    @ArchTest
    static final ArchRule countsHasNoDependencies = ourPackagesOf("io.quorlite.counts..", "io.quorlite.counts..");

    @ArchTest
    static final ArchRule diskDependsOnlyOnReplicationAndSqlite = ourPackagesOf(
            "io.quorlite.disk..", "io.quorlite.disk..", "io.quorlite.replication..", "io.quorlite.sqlite..");

    @ArchTest
    static final ArchRule directoryDoesNotDependOnDatastore = ourPackagesOf(
            "io.quorlite.directory..",
            "io.quorlite.directory..",
            "io.quorlite.system..",
            "io.quorlite.disk..",
            "io.quorlite.history..",
            "io.quorlite.files..",
            "io.quorlite.raft..",
            "io.quorlite.replication..",
            "io.quorlite.sql..",
            "io.quorlite.sqlite..");

    @ArchTest
    static final ArchRule backupDoesNotDependOnDatastore = ourPackagesOf(
            "io.quorlite.backup..",
            "io.quorlite.backup..",
            "io.quorlite.auth..",
            "io.quorlite.bolt..",
            "io.quorlite.bundle..",
            "io.quorlite.directory..",
            "io.quorlite.files..",
            "io.quorlite.history..",
            "io.quorlite.lease..",
            "io.quorlite.mvcc..",
            "io.quorlite.sql..",
            "io.quorlite.sqlite..",
            "io.quorlite.system..");

    @ArchTest
    static final ArchRule integrityHasNoDependencies =
            ourPackagesOf("io.quorlite.integrity..", "io.quorlite.integrity..");

    @ArchTest
    static final ArchRule bundleHasNoDependencies = ourPackagesOf("io.quorlite.bundle..", "io.quorlite.bundle..");

    @ArchTest
    static final ArchRule boltHasNoDependencies = ourPackagesOf("io.quorlite.bolt..", "io.quorlite.bolt..");

    @ArchTest
    static final ArchRule membersDoesNotDependOnStorage = ourPackagesOf(
            "io.quorlite.members..",
            "io.quorlite.members..",
            "io.quorlite.mvcc..",
            "io.quorlite.replication..",
            "io.quorlite.roles..",
            "io.quorlite.system..");

    @ArchTest
    static final ArchRule onlyTheRaftAdapterKnowsTheEngine = noClasses()
            .that()
            .resideOutsideOfPackage("io.quorlite.raft..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.quorlite.sofajraft..");

    @ArchTest
    static final ArchRule raftKnowsNoStateMachine = ourPackagesOf(
            "io.quorlite.raft..",
            "io.quorlite.raft..",
            "io.quorlite.counts..",
            "io.quorlite.files..",
            "io.quorlite.replication..",
            "io.quorlite.tls..",
            "io.quorlite.sofajraft..");

    @ArchTest
    static final ArchRule tlsHasNoDependencies = ourPackagesOf("io.quorlite.tls..", "io.quorlite.tls..");

    @ArchTest
    static final ArchRule filesHasNoDependencies = ourPackagesOf("io.quorlite.files..", "io.quorlite.files..");

    /**
     * Each assumption about SOFAJRaft's internals has its own test; see the package description of {@code raft.engine}.
     */
    @ArchTest
    static final ArchRule onlyEngineAndLogPackagesUseRaftLibraryInternals = noClasses()
            .that()
            .resideOutsideOfPackages("io.quorlite.raft.engine..", "io.quorlite.raft.log..")
            .should()
            .dependOnClassesThat()
            .haveNameMatching("io\\.quorlite\\.sofajraft\\.(core|storage\\.impl|rpc\\.impl)\\.(?!State$).*");

    @ArchTest
    static final ArchRule peerTransportKnowsNoEngine = noClasses()
            .that()
            .resideInAPackage("io.quorlite.raft.transport..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.quorlite.sofajraft..");

    @ArchTest
    static final ArchRule peerTransportKnowsOnlyItsPorts = ourPackagesOf(
            "io.quorlite.raft.transport..",
            "io.quorlite.raft.transport..",
            "io.quorlite.counts..",
            "io.quorlite.replication..",
            "io.quorlite.tls..");

    @ArchTest
    static final ArchRule raftEngineDependsOnlyOnTransportAndReplication = ourPackagesOf(
            "io.quorlite.raft.engine..",
            "io.quorlite.raft.engine..",
            "io.quorlite.raft.transport..",
            "io.quorlite.replication..",
            "io.quorlite.sofajraft..");

    @ArchTest
    static final ArchRule onlyStoresKnowTheDatabase = noClasses()
            .that()
            .resideOutsideOfPackages("io.quorlite.sqlite..", "io.quorlite.history..", "io.quorlite.sql..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.sql..", "org.sqlite..");

    /**
     * Public types in the {@code datastore} package are released API and can never be removed, so each must be listed
     * here deliberately.
     */
    @ArchTest
    static final ArchRule datastorePackageExposesOnlyReleasedTypes = noClasses()
            .that()
            .resideInAPackage("io.quorlite.datastore")
            .and()
            .areTopLevelClasses()
            .and()
            .haveNameNotMatching(
                    ".*\\.(Accounts|ClusterMembers|Datastore|DatastoreConfig|Databases|DatabaseStatus|DatastoreCounts|DatastoreException|DatastoreStatus"
                            + "|DefragmentResult|HashResult|HeapLimits|IndexMemory|LeaseStatus|Logins|LogPosition|MemberOrders|MemberOutcome|QuorumLoss|ReadLevel|StoreClient|SystemRecords"
                            + "|package-info)")
            .should()
            .bePublic();

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("io.quorlite.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule everyPackageIsNullMarked = classes().should(have(HAS_NULL_MARKED_PACKAGE));

    @ArchTest
    static final ArchRule classNamesHaveNoGenericSuffix =
            noClasses().should().haveNameMatching(".*(Impl|Manager|Utils?|Helper)(\\$.*)?");

    /** Returns a rule that classes in {@code from} depend on no Quorlite packages other than {@code to}. */
    private static ArchRule ourPackagesOf(String from, String... to) {
        return noClasses()
                .that()
                .resideInAPackage(from)
                .should()
                .dependOnClassesThat(resideInAPackage("io.quorlite..").and(resideOutsideOfPackages(to)));
    }
}
