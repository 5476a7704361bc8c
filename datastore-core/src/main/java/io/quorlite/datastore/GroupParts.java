package io.quorlite.datastore;

import io.quorlite.members.ExpectedMembers;
import io.quorlite.members.FormerMembers;
import io.quorlite.members.Handover;
import io.quorlite.members.MemberRecords;
import io.quorlite.members.RoleKeeper;
import io.quorlite.members.RoleView;
import io.quorlite.members.VersionKeeper;
import io.quorlite.replication.Replication;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/**
 * The components that manage cluster membership and voter roles.
 *
 * @param retries retries membership changes
 */
record GroupParts(
        LeaderRetries retries,
        RoleView roleView,
        RoleKeeper roleKeeper,
        Handover handover,
        FormerMembers former,
        GroupMembers membership,
        ExpectedMembers expected,
        MembershipRequestHandler changes) {
    /** Creates and connects the components that manage membership and roles. */
    static GroupParts of(
            DatastoreConfig config,
            Replication replication,
            SystemCalls records,
            HealthParts health,
            VersionKeeper versionKeeper,
            ScheduledExecutorService timer,
            LongSupplier nanoClock) {
        LeaderRetries retries = new LeaderRetries(GroupMembers.TIMEOUT.toNanos(), nanoClock);
        MemberRecords attributes = new MemberRecords(records);
        RoleView roleView =
                new RoleView(replication, attributes, config.electionTimeout().toMillis());
        FormerMembers former = new FormerMembers(replication, records, timer);
        former.addCleanup(health.fullDisks());
        former.addCleanup(health.alarms());
        former.addCleanup(versionKeeper);
        GroupMembers membership = new GroupMembers(replication, retries, roleView, former);
        RoleKeeper roleKeeper = new RoleKeeper(
                config.name(),
                replication,
                roleView,
                attributes,
                records,
                config.roleTargets(),
                failure -> ExceptionMapper.of(failure).kind() == DatastoreException.Kind.OVERLOADED,
                timer,
                nanoClock);
        ExpectedMembers expected = new ExpectedMembers(
                replication, records, () -> roleKeeper.targets().isPresent());
        return new GroupParts(
                retries,
                roleView,
                roleKeeper,
                new Handover(
                        config.name(),
                        replication,
                        records,
                        () -> roleKeeper.targets().isPresent(),
                        timer,
                        nanoClock),
                former,
                membership,
                expected,
                new MembershipRequestHandler(replication, membership, attributes, nanoClock));
    }

    void tick(boolean leaderKnown) {
        if (leaderKnown) {
            handover.clearStopping();
        }
        retries.tick();
        changes.tick();
    }

    void poll() {
        roleKeeper.poll();
        former.tick();
        expected.tick();
    }

    void stop(DatastoreException reason) {
        retries.stop(reason);
        changes.stop(reason);
    }
}
