package io.quorlite.internal.node;

import io.quorlite.internal.concurrent.PeriodicTasks;
import io.quorlite.internal.health.HealthParts;
import io.quorlite.internal.health.IndexQuota;
import io.quorlite.internal.integrity.repair.HashCheck;
import io.quorlite.internal.integrity.repair.Scrub;
import io.quorlite.internal.kv.lease.LeaseKeeper;
import io.quorlite.internal.kv.proposal.LogParts;
import io.quorlite.internal.kv.state.AuthTokens;
import io.quorlite.internal.kv.state.PeriodicFlush;
import io.quorlite.internal.kv.write.AutoCompaction;
import io.quorlite.internal.membership.RoleKeeper;
import io.quorlite.internal.membership.VersionKeeper;
import io.quorlite.internal.membership.group.GroupParts;
import io.quorlite.internal.migration.checksum.ChecksumVote;
import io.quorlite.internal.sql.replication.SqlRebuild;
import io.quorlite.internal.sql.routing.LeaderSessions;
import io.quorlite.internal.sql.storage.SqlScrub;
import io.quorlite.members.Alarm;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/** Schedules a running member's periodic tasks. They run on the timer thread. */
final class PeriodicMemberTasks {
    /**
     * The interval between checks for requests that have timed out, and thus the most by which a timeout fires late.
     */
    private static final long TICK_MILLIS = 100;

    /**
     * The interval at which a member retries announcing its attributes, such as its addresses, until the cluster has
     * recorded them.
     */
    private static final long ANNOUNCE_MILLIS = 500;

    /** The interval between checks of which members' disks are full. */
    private static final long FULL_DISKS_MILLIS = 1_000;

    /** The interval at which a member publishes its own alarms to the cluster. */
    private static final long ALARMS_MILLIS = 1_000;

    /** The interval between checks for an online restore whose backup upload has stalled. */
    private static final long ABANDONED_RESTORE_MILLIS = 1_000;

    /** The interval between checks for idle SQL databases whose files can be closed. */
    private static final long IDLE_SQL_MILLIS = 60_000;

    /** The interval between checks for SQL databases whose WAL needs a checkpoint without a write. */
    private static final long SQL_CHECKPOINTS_MILLIS = 1_000;

    /** The interval between checks for backup downloads that have stalled. */
    private static final long STALLED_DOWNLOADS_MILLIS = 10_000;

    private final LogParts log;
    private final HealthParts health;
    private final GroupParts group;
    private final LeaseKeeper leases;
    private final Consumer<Throwable> fatal;
    private boolean announced;

    private PeriodicMemberTasks(MemberNode node, Consumer<Throwable> fatal) {
        this.log = node.log();
        this.health = node.health();
        this.group = node.group();
        this.leases = node.leaseKeeper();
        this.fatal = fatal;
    }

    /**
     * Starts the periodic tasks.
     *
     * @param fatal receives any exception from a task and stops the member, which is safer than running on with
     *     requests that never time out
     */
    static void begin(
            MemberNode node,
            SqlParts sql,
            AuthTokens tokens,
            PeriodicFlush flush,
            MemberCandidacy candidacy,
            ScheduledExecutorService timer,
            Consumer<Throwable> fatal) {
        PeriodicMemberTasks tasks = new PeriodicMemberTasks(node, fatal);
        PeriodicTasks schedule = new PeriodicTasks(tasks::guarded);
        schedule.every(TICK_MILLIS, tasks::tick);
        schedule.every(LeaseKeeper.TICK_MILLIS, tasks::expireLeases);
        schedule.every(RoleKeeper.TICK_MILLIS, node.group()::poll);
        schedule.every(MemberCandidacy.TICK_MILLIS, candidacy::tick);
        schedule.every(ANNOUNCE_MILLIS, tasks::announce);
        schedule.every(FULL_DISKS_MILLIS, node.health().fullDisks()::tick);
        schedule.every(IndexQuota.TICK_MILLIS, node.health().index()::tick);
        schedule.every(ALARMS_MILLIS, node.health().alarms()::tick);
        schedule.every(VersionKeeper.TICK_MILLIS, node.versionKeeper()::tick);
        schedule.every(HashCheck.TICK_MILLIS, node.integrity().check()::tick);
        schedule.every(Scrub.TICK_MILLIS, node.integrity().scrub()::tick);
        schedule.every(STALLED_DOWNLOADS_MILLIS, node.backups().calls()::closeStalledDownloads);
        schedule.every(STALLED_DOWNLOADS_MILLIS, sql.exports()::closeStalledDownloads);
        schedule.every(SqlScrub.TICK_MILLIS, sql.scrub()::tick);
        schedule.every(ChecksumVote.TICK_MILLIS, sql.vote()::tick);
        schedule.every(SqlSpaceKeeper.TICK_MILLIS, sql.spaceTick());
        schedule.every(SqlRebuild.TICK_MILLIS, sql.rebuild()::tick);
        schedule.every(AuthTokens.SWEEP_MILLIS, tokens::sweep);
        schedule.every(IDLE_SQL_MILLIS, sql.replicas()::closeIdle);
        schedule.every(SQL_CHECKPOINTS_MILLIS, sql.replicas()::retryCheckpoints);
        schedule.every(TICK_MILLIS, sql.leaderSessions()::closeSessionsOfFormerTerms);
        schedule.every(LeaderSessions.TICK_MILLIS, sql.leaderSessions()::tick);
        schedule.every(ABANDONED_RESTORE_MILLIS, node.backups().abandoned()::tick);
        schedule.every(PeriodicFlush.TICK_MILLIS, flush::tick);
        schedule.every(AutoCompaction.TICK_MILLIS, node.autoCompaction()::tick);
        schedule.start(timer);
    }

    private void tick() {
        health.disk().tick();
        log.tick();
        group.tick(log.status().leaderId() != 0);
    }

    /** Expires leases, unless the CORRUPT alarm forbids changes to the data. */
    private void expireLeases() {
        if (!health.alarms().isRaised(Alarm.Type.CORRUPT)) {
            leases.tick();
        }
    }

    private void announce() {
        if (!announced && log.status().leaderId() != 0) {
            announced = log.replication().announce();
        }
    }

    private void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            fatal.accept(e);
        }
    }
}
