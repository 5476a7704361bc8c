package io.quorlite;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.quorlite.members.Alarm;
import io.quorlite.members.Alarms;
import io.quorlite.members.ExpectedMember;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.replication.ReplicationCounts;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.testing.SingleJdk;
import org.jspecify.annotations.NullMarked;

@AnalyzeClasses(
        packages = {
            "io.quorlite.etcd",
            "io.quorlite.json",
            "io.quorlite.jwt",
            "io.quorlite.server",
            "io.quorlite.sessions",
            "io.quorlite.turns"
        },
        importOptions = ImportOption.DoNotIncludeTests.class)
@SingleJdk
class ArchitectureTest {
    private static final String GENERATED = "io.quorlite.etcd.proto..";

    /** The types that the datastore API exposes from packages that this module must otherwise not use. */
    private static final DescribedPredicate<JavaClass> HANDED_OUT = DescribedPredicate.describe(
            "handed out by the store",
            type -> type.isEquivalentTo(Alarm.class)
                    || type.isEquivalentTo(Alarm.Type.class)
                    || type.isEquivalentTo(Alarms.class)
                    || type.isEquivalentTo(ExpectedMember.class)
                    || type.isEquivalentTo(Member.class)
                    || type.isEquivalentTo(PeerAddress.class)
                    || type.isEquivalentTo(ReplicationCounts.class)
                    || type.isEquivalentTo(ReplicationStatus.class)
                    || type.isEquivalentTo(ReplicationStatus.Role.class));

    @ArchTest
    static final ArchRule KNOWS_ONLY_THE_STORES_FACE = noClasses()
            .should()
            .dependOnClassesThat(resideInAPackage("io.quorlite..")
                    .and(DescribedPredicate.not(resideInAnyPackage(
                            "io.quorlite.etcd..",
                            "io.quorlite.json..",
                            "io.quorlite.jwt..",
                            "io.quorlite.remote..",
                            "io.quorlite.server..",
                            "io.quorlite.sessions..",
                            "io.quorlite.auth..",
                            "io.quorlite.counts..",
                            "io.quorlite.datastore..",
                            "io.quorlite.jdbc.remote..",
                            "io.quorlite.jdbc.session..",
                            "io.quorlite.mvcc..",
                            "io.quorlite.lease..",
                            "io.quorlite.tls..",
                            "io.quorlite.turns..",
                            "io.quorlite.watch..")))
                    .and(DescribedPredicate.not(HANDED_OUT)));

    /** The port also serves non-etcd services, so the server must not depend on any particular service. */
    @ArchTest
    static final ArchRule THE_SERVER_KNOWS_NO_SERVICES = noClasses()
            .that()
            .resideInAPackage("io.quorlite.server..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "io.quorlite.etcd..",
                    "io.quorlite.json..",
                    "io.quorlite.mvcc..",
                    "io.quorlite.lease..",
                    "io.quorlite.remote..",
                    "io.quorlite.sessions..",
                    "io.quorlite.watch.."))
            .orShould()
            .dependOnClassesThat(resideInAPackage("com.google.protobuf.."));

    @ArchTest
    static final ArchRule SQL_SESSIONS_KNOW_NO_STORE = noClasses()
            .that()
            .resideInAPackage("io.quorlite.sessions..")
            .should()
            .dependOnClassesThat(resideInAPackage("io.quorlite..")
                    .and(DescribedPredicate.not(resideInAnyPackage(
                            "io.quorlite.sessions..",
                            "io.quorlite.remote..",
                            "io.quorlite.server..",
                            "io.quorlite.jdbc.."))));

    @ArchTest
    static final ArchRule JSON_KNOWS_THE_SERVER_ALONE = noClasses()
            .that()
            .resideInAPackage("io.quorlite.json..")
            .should()
            .dependOnClassesThat(resideInAPackage("io.quorlite..")
                    .and(DescribedPredicate.not(resideInAnyPackage("io.quorlite.json..", "io.quorlite.server.."))));

    @ArchTest
    static final ArchRule JWT_KNOWS_NOBODY = noClasses()
            .that()
            .resideInAPackage("io.quorlite.jwt..")
            .should()
            .dependOnClassesThat(resideInAPackage("io.quorlite..")
                    .and(DescribedPredicate.not(resideInAPackage("io.quorlite.jwt.."))));

    @ArchTest
    static final ArchRule TURNS_KNOW_NO_PROTOCOL = noClasses()
            .that()
            .resideInAPackage("io.quorlite.turns..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "io.quorlite.etcd..", "io.quorlite.server..", "com.google.protobuf..", "io.grpc.."));

    @ArchTest
    static final ArchRule STORES_NOTHING = noClasses()
            .should()
            .dependOnClassesThat(resideInAnyPackage("java.sql..", "org.sqlite..", "io.quorlite.sofajraft.."));

    /** Only the mapper and the services translate protobuf messages. WatchCall counts as part of the watch service. */
    @ArchTest
    static final ArchRule GENERATED_TYPES_STAY_IN_THE_MAPPER_AND_THE_SERVICES = noClasses()
            .that()
            .resideInAPackage("io.quorlite.etcd")
            .and()
            .haveSimpleNameNotEndingWith("Service")
            .and()
            .doNotHaveSimpleName("ProtoMapper")
            .and()
            .doNotHaveSimpleName("WatchCall")
            .and(DescribedPredicate.not(
                    DescribedPredicate.describe("inside such a class", ArchitectureTest::isInsideServiceOrMapper)))
            .should()
            .dependOnClassesThat(resideInAPackage(GENERATED));

    @ArchTest
    static final ArchRule SERVICES_ARE_PACKAGE_PRIVATE = classes()
            .that()
            .resideInAPackage("io.quorlite.etcd")
            .and()
            .haveSimpleNameEndingWith("Service")
            .should()
            .bePackagePrivate();

    @ArchTest
    static final ArchRule NAMES_SAY_WHAT_A_CLASS_IS = noClasses()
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
    static final ArchRule PACKAGES_ARE_NULL_MARKED = classes()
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
                        || isInsideServiceOrMapper(outer))
                .orElse(false);
    }
}
