package io.quorlite.datastore;

import io.quorlite.directory.DataDirectory;
import io.quorlite.members.ClusterVersion;
import io.quorlite.sql.SqlDatabase;
import io.quorlite.sql.SqlDatabases;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The components for a member's SQL databases.
 *
 * @param replicas applies the Raft log to the databases
 * @param catalog creates, drops and looks up databases by name
 * @param sessions opens clients' sessions
 * @param leaderSessions hosts, on the leader, the sessions that followers forward
 * @param exports exports databases as SQLite files
 * @param snapshots creates and installs snapshots of the SQL databases together with the key-value database
 * @param rebuild repairs corrupt or diverged databases, and resumes those paused for lack of disk space
 */
record SqlParts(
        SqlReplicas replicas,
        DatabaseCatalog catalog,
        DatabaseSessions sessions,
        ExportCheck exportCheck,
        LeaderSessions leaderSessions,
        SqlExports exports,
        StoreSnapshots snapshots,
        SqlRebuild rebuild) {
    /**
     * The time limit for an SQL write statement on the leader. Every other member must run the statement again to apply
     * it, which takes about as long.
     */
    private static final Duration STATEMENT_MAX = Duration.ofSeconds(30);

    static SqlParts of(
            DatastoreConfig config,
            DataDirectory directory,
            StoreState state,
            LogParts log,
            SystemCalls records,
            ClusterVersion version,
            HealthParts health,
            NodeThreads threads,
            MemberEnvironment environment,
            NodeFailure failure) {
        long timeoutNanos = config.requestTimeout().toNanos();
        LongSupplier seeds = environment.random();
        SqlDatabases all = new SqlDatabases(
                directory.sqlDatabases(),
                new SqlDatabase.Environment(
                        new CommitGroupProposer(log.proposer(), threads.sql(), threads.timer()),
                        timeoutNanos,
                        STATEMENT_MAX.toNanos(),
                        System::currentTimeMillis,
                        seeds,
                        health::sqlWriteRejection,
                        threads.sql(),
                        failure::stop,
                        health.applySpace()));
        all.quota().set(config.sqlQuotaBytes());
        SqlExports exports = new SqlExports(health.disk(), directory.staging(), environment.nanoClock());
        DatabaseCatalog catalog = new DatabaseCatalog(
                records, version, new SerialChanges("SQL databases", timeoutNanos, environment.nanoClock()), all);
        DatabaseSessions sessions = new DatabaseSessions(
                config.name(),
                catalog,
                all,
                log.barriers(),
                threads.timer(),
                () -> log.status().isLeader(),
                () -> log.replication().status().isLeader(),
                () -> new LeaderSqlTransport(
                        log.replication(), directory.identity().memberId(), config.requestTimeout()));
        return new SqlParts(
                new SqlReplicas(state, all),
                catalog,
                sessions,
                new ExportCheck(catalog, sessions, log.replication()::canFetchDatabase),
                new LeaderSessions(log.replication(), (id, create) -> sessions.leaderSource(id)),
                exports,
                new StoreSnapshots(state, all, log.replication()::canFetchDatabase),
                new SqlRebuild(
                        config.name(),
                        state,
                        log.applied(),
                        log.replication(),
                        all,
                        new DivergenceVotes(log.replication(), records, all),
                        threads.sql()));
    }
}
