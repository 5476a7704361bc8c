package io.quorlite;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import org.jspecify.annotations.NullMarked;

@AnalyzeClasses(
        packages = {"io.quorlite.etcd", "io.quorlite.server"},
        importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String GENERATED = "io.quorlite.etcd.proto..";

    /** The internal classes of {@code datastore-core} that this module may use. */
    private static final String SHARED =
            ".*\\.(support\\..*|WaitQueue|Waiter|QueueEntry|HolderObserver|HeapLimits|Histogram|MvccException|DatabaseRecord)(\\$.*)?";

    @ArchTest
    static final ArchRule usesOnlyTheApiOfTheStore = noClasses()
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.quorlite.internal..", "io.quorlite.locks.internal")
                    .and(DescribedPredicate.not(nameMatching(SHARED))));

    @ArchTest
    static final ArchRule doesNotUseTheClient =
            noClasses().should().dependOnClassesThat(resideInAPackage("io.quorlite.remote.."));

    @ArchTest
    static final ArchRule logsOnlyThroughTheQueue =
            noClasses().should().dependOnClassesThat().haveFullyQualifiedName("org.slf4j.LoggerFactory");

    @ArchTest
    static final ArchRule storesNothing = noClasses()
            .should()
            .dependOnClassesThat(resideInAnyPackage("java.sql..", "org.sqlite..", "io.quorlite.sofajraft.."));

    /** The node agent ships without {@code proto-google-common-protos}, which gRPC's {@code StatusProto} needs too. */
    @ArchTest
    static final ArchRule doesNotUseGooglesCommonProtos = noClasses()
            .should()
            .dependOnClassesThat(resideInAnyPackage("com.google.api..", "com.google.rpc..", "com.google.type..")
                    .or(nameMatching("io\\.grpc\\.protobuf\\.StatusProto")));

    /** The port also serves SQL sessions, so the server must not depend on etcd's services. */
    @ArchTest
    static final ArchRule theServerDoesNotDependOnEtcd = noClasses()
            .that()
            .resideInAPackage("io.quorlite.server..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.quorlite.etcd..", "io.quorlite.mvcc..", "io.quorlite.watch.."));

    @ArchTest
    static final ArchRule onlyJsonEncodingAndTheSizeScanUseProtobufInTheServer = noClasses()
            .that()
            .resideInAPackage("io.quorlite.server..")
            .and()
            .resideOutsideOfPackage("..internal.json")
            .and()
            .doNotHaveSimpleName("ParsedSize")
            .should()
            .dependOnClassesThat(resideInAPackage("com.google.protobuf.."));

    @ArchTest
    static final ArchRule sqlSessionsDoNotDependOnTheStore = noClasses()
            .that()
            .resideInAnyPackage("io.quorlite.server.internal.sql", "io.quorlite.server.internal.hrana")
            .should()
            .dependOnClassesThat(resideInAPackage("io.quorlite..")
                    .and(DescribedPredicate.not(resideInAnyPackage(
                            "io.quorlite.server..",
                            "io.quorlite.jdbc..",
                            "io.quorlite.common..",
                            "io.quorlite.internal.support"))));

    @ArchTest
    static final ArchRule internalPackagesAreFreeOfCycles =
            slices().matching("io.quorlite.(*).internal.(*)").should().beFreeOfCycles();

    /**
     * Only the mapper and the services translate protobuf messages. WatchCall and KeepAliveStream count as parts of
     * their services.
     */
    @ArchTest
    static final ArchRule onlyTheMapperAndTheServicesUseGeneratedTypes = noClasses()
            .that()
            .resideInAnyPackage("io.quorlite.etcd", "io.quorlite.etcd.internal..")
            .and()
            .haveSimpleNameNotEndingWith("Service")
            .and()
            .doNotHaveSimpleName("ProtoMapper")
            .and()
            .doNotHaveSimpleName("WatchCall")
            .and()
            .doNotHaveSimpleName("KeepAliveStream")
            .and()
            .doNotHaveSimpleName("ServerLibraries")
            .and(DescribedPredicate.not(
                    DescribedPredicate.describe("inside such a class", ArchitectureTest::isInsideServiceOrMapper)))
            .should()
            .dependOnClassesThat(resideInAPackage(GENERATED));

    @ArchTest
    static final ArchRule classNamesHaveNoGenericSuffix = noClasses()
            .that()
            .resideOutsideOfPackage(GENERATED)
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
            .that()
            .resideOutsideOfPackage(GENERATED)
            .should(new ArchCondition<>("be in a package that is @NullMarked") {
                @Override
                public void check(JavaClass type, ConditionEvents events) {
                    boolean marked = type.getPackage().isAnnotatedWith(NullMarked.class);
                    events.add(new SimpleConditionEvent(
                            type, marked, type.getPackageName() + " is " + (marked ? "" : "not ") + "@NullMarked"));
                }
            });

    private static boolean isInsideServiceOrMapper(JavaClass type) {
        return type.getEnclosingClass()
                .map(outer -> outer.getSimpleName().endsWith("Service")
                        || outer.getSimpleName().equals("ProtoMapper")
                        || outer.getSimpleName().equals("WatchCall")
                        || outer.getSimpleName().equals("KeepAliveStream")
                        || isInsideServiceOrMapper(outer))
                .orElse(false);
    }
}
