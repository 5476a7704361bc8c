package io.quorlite.datastore;

import io.quorlite.members.Alarm;
import io.quorlite.members.RoleKeeper;
import io.quorlite.members.VersionKeeper;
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
    private static final long ABANDONED_MILLIS = 1_000;

    /** The interval between checks for idle SQL databases whose files can be closed. */
    private static final long IDLE_SQL_MILLIS = 60_000;

    /** The interval between checks for backup downloads that take too long. */
    private static final long SENT_BACKUPS_MILLIS = 10_000;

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
            PeriodicFlush saves,
            ScheduledExecutorService timer,
            Consumer<Throwable> fatal) {
        PeriodicMemberTasks routine = new PeriodicMemberTasks(node, fatal);
        PeriodicTasks regular = new PeriodicTasks(routine::guarded);
        regular.every(TICK_MILLIS, routine::tick);
        regular.every(LeaseKeeper.TICK_MILLIS, routine::expireLeases);
        regular.every(RoleKeeper.TICK_MILLIS, node.group()::poll);
        regular.every(ANNOUNCE_MILLIS, routine::announce);
        regular.every(FULL_DISKS_MILLIS, node.health().fullDisks()::tick);
        regular.every(IndexQuota.TICK_MILLIS, node.health().index()::tick);
        regular.every(ALARMS_MILLIS, node.health().alarms()::tick);
        regular.every(VersionKeeper.TICK_MILLIS, node.versionKeeper()::tick);
        regular.every(HashCheck.TICK_MILLIS, node.integrity().check()::tick);
        regular.every(Scrub.TICK_MILLIS, node.integrity().scrub()::tick);
        regular.every(SENT_BACKUPS_MILLIS, node.backups().calls()::closeStalledDownloads);
        regular.every(SENT_BACKUPS_MILLIS, sql.files()::closeStalledDownloads);
        regular.every(SqlRebuild.TICK_MILLIS, sql.rebuild()::tick);
        regular.every(AuthTokens.SWEEP_MILLIS, tokens::sweep);
        regular.every(IDLE_SQL_MILLIS, sql.replicas()::closeIdle);
        regular.every(LeaderSessions.TICK_MILLIS, sql.leaderSessions()::tick);
        regular.every(ABANDONED_MILLIS, node.backups().abandoned()::tick);
        regular.every(PeriodicFlush.TICK_MILLIS, saves::tick);
        regular.start(timer);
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
