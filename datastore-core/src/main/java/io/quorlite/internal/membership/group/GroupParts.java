package io.quorlite.internal.membership.group;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.health.HealthParts;
import io.quorlite.internal.kv.proposal.SystemCalls;
import io.quorlite.internal.kv.read.LeaderRetries;
import io.quorlite.internal.membership.ExpectedMembers;
import io.quorlite.internal.membership.FormerMembers;
import io.quorlite.internal.membership.Handover;
import io.quorlite.internal.membership.MemberRecords;
import io.quorlite.internal.membership.RoleKeeper;
import io.quorlite.internal.membership.RoleView;
import io.quorlite.internal.membership.VersionKeeper;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/**
 * The components that manage cluster membership and voter roles.
 *
 * @param retries retries membership changes
 */
public record GroupParts(
        LeaderRetries retries,
        RoleView roleView,
        RoleKeeper roleKeeper,
        Handover handover,
        LeaderPreference preference,
        FormerMembers former,
        GroupMembers membership,
        ExpectedMembers expected,
        MembershipRequestHandler changes) {
    /** Creates and connects the components that manage membership and roles. */
    public static GroupParts of(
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
        former.addCleanup(health.voterSpace());
        former.addCleanup(health.alarms());
        former.addCleanup(versionKeeper);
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
        Handover handover = new Handover(
                config.name(), replication, records, () -> roleKeeper.targets().isPresent(), timer, nanoClock);
        LeaderPreference preference = new LeaderPreference(replication, records);
        GroupMembers membership = new GroupMembers(replication, retries, roleView, former, preference);
        return new GroupParts(
                retries,
                roleView,
                roleKeeper,
                handover,
                preference,
                former,
                membership,
                expected,
                new MembershipRequestHandler(replication, membership, attributes, nanoClock));
    }

    public void tick(boolean leaderKnown) {
        if (leaderKnown) {
            handover.clearStopping();
        }
        retries.tick();
        changes.tick();
    }

    public void poll() {
        roleKeeper.poll();
        former.tick();
        expected.tick();
    }

    public void stop(DatastoreException reason) {
        retries.stop(reason);
        changes.stop(reason);
    }
}
