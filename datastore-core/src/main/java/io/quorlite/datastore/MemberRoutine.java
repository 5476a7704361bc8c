package io.quorlite.datastore;

import io.quorlite.members.Alarm;
import io.quorlite.members.RoleKeeper;
import io.quorlite.members.VersionKeeper;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/** What a running member does every so often. Belongs to its timer. */
final class MemberRoutine {
    /** How often deadlines are looked at; a request times out at most that much late. */
    private static final long TICK_MILLIS = 100;

    /** How often a member says who it is until all have heard. */
    private static final long ANNOUNCE_MILLIS = 500;

    /** How often a member looks whose disks are full. */
    private static final long FULL_DISKS_MILLIS = 1_000;

    /** How often a member tells the others what it finds wrong with itself. */
    private static final long ALARMS_MILLIS = 1_000;

    /** How often a member looks whether a backup that came in pieces still comes. */
    private static final long ABANDONED_MILLIS = 1_000;

    /** How often is looked whether files of SQL databases are open that nobody uses. */
    private static final long IDLE_SQL_MILLIS = 60_000;

    /** How often is looked whether somebody takes too long to receive a backup. */
    private static final long SENT_BACKUPS_MILLIS = 10_000;

    private final LogParts log;
    private final HealthParts health;
    private final GroupParts group;
    private final LeaseKeeper leases;
    private final Consumer<Throwable> fatal;
    private boolean announced;

    private MemberRoutine(MemberNode node, Consumer<Throwable> fatal) {
        this.log = node.log();
        this.health = node.health();
        this.group = node.group();
        this.leases = node.leaseKeeper();
        this.fatal = fatal;
    }

    /** @param fatal hears of a task that threw: better stop than go on without deadlines */
    static void begin(
            MemberNode node,
            SqlParts sql,
            Tokens tokens,
            RegularSaves saves,
            ScheduledExecutorService timer,
            Consumer<Throwable> fatal) {
        MemberRoutine routine = new MemberRoutine(node, fatal);
        RegularTasks regular = new RegularTasks(routine::guarded);
        regular.every(TICK_MILLIS, routine::tick);
        regular.every(LeaseKeeper.TICK_MILLIS, routine::endLeases);
        regular.every(RoleKeeper.TICK_MILLIS, node.group()::look);
        regular.every(ANNOUNCE_MILLIS, routine::announce);
        regular.every(FULL_DISKS_MILLIS, node.health().fullDisks()::tick);
        regular.every(IndexQuota.TICK_MILLIS, node.health().index()::tick);
        regular.every(ALARMS_MILLIS, node.health().alarms()::tick);
        regular.every(VersionKeeper.TICK_MILLIS, node.versionKeeper()::tick);
        regular.every(HashCheck.TICK_MILLIS, node.integrity().check()::tick);
        regular.every(Scrub.TICK_MILLIS, node.integrity().scrub()::tick);
        regular.every(SENT_BACKUPS_MILLIS, node.backups().calls()::lookAtSent);
        regular.every(SENT_BACKUPS_MILLIS, sql.files()::look);
        regular.every(SqlRebuild.TICK_MILLIS, sql.rebuild()::tick);
        regular.every(Tokens.SWEEP_MILLIS, tokens::sweep);
        regular.every(IDLE_SQL_MILLIS, sql.replicas()::closeIdle);
        regular.every(LeaderSessions.TICK_MILLIS, sql.leaderSessions()::tick);
        regular.every(ABANDONED_MILLIS, node.backups().abandoned()::tick);
        regular.every(RegularSaves.TICK_MILLIS, saves::tick);
        regular.start(timer);
    }

    private void tick() {
        health.disk().tick();
        log.tick();
        group.tick(log.status().leaderId() != 0);
    }

    /** Where the data is not trusted, it stays as it is. */
    private void endLeases() {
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
