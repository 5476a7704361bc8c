package io.quorlite.internal.node;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.SqlOptions;
import io.quorlite.datastore.internal.VersionView;
import io.quorlite.internal.concurrent.NodeThreads;
import io.quorlite.internal.concurrent.SerialChanges;
import io.quorlite.internal.failure.NodeFailure;
import io.quorlite.internal.health.HealthParts;
import io.quorlite.internal.kv.proposal.LogParts;
import io.quorlite.internal.kv.proposal.SystemCalls;
import io.quorlite.internal.kv.state.StoreSnapshots;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.membership.Feature;
import io.quorlite.internal.migration.checksum.ChecksumVote;
import io.quorlite.internal.sql.function.ApplicationExtensions;
import io.quorlite.internal.sql.function.ExtensionLibrary;
import io.quorlite.internal.sql.replication.CommitGroupProposer;
import io.quorlite.internal.sql.replication.SqlExports;
import io.quorlite.internal.sql.replication.SqlLogDispatcher;
import io.quorlite.internal.sql.replication.SqlRebuild;
import io.quorlite.internal.sql.routing.DatabaseCatalog;
import io.quorlite.internal.sql.routing.DatabaseSessions;
import io.quorlite.internal.sql.routing.LeaderSessions;
import io.quorlite.internal.sql.routing.LeaderSqlTransport;
import io.quorlite.internal.sql.routing.ReplicaExportGuard;
import io.quorlite.internal.sql.routing.WriteDrain;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.internal.sql.storage.SqlDatabases;
import io.quorlite.internal.sql.storage.SqlScrub;
import io.quorlite.internal.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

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
 * @param spaceTick the periodic task of {@link SqlSpaceKeeper}
 */
public record SqlParts(
        SqlLogDispatcher replicas,
        DatabaseCatalog catalog,
        DatabaseSessions sessions,
        ReplicaExportGuard exportCheck,
        LeaderSessions leaderSessions,
        WriteDrain drain,
        SqlExports exports,
        StoreSnapshots snapshots,
        SqlRebuild rebuild,
        SqlScrub scrub,
        ChecksumVote vote,
        Runnable spaceTick,
        List<String> extensions) {
    static SqlParts of(
            DatastoreConfig config,
            DataDirectory directory,
            StoreState state,
            LogParts log,
            SystemCalls records,
            VersionView version,
            HealthParts health,
            NodeThreads threads,
            MemberEnvironment environment,
            NodeFailure failure)
            throws IOException {
        ApplicationExtensions extensions = load(config.sqlOptions());
        long timeoutNanos = config.requestTimeout().toNanos();
        LongSupplier seeds = environment.random();
        SqlDatabases all = new SqlDatabases(
                directory.sqlDatabases(),
                new SqlDatabase.Environment(
                        new CommitGroupProposer(log.proposer(), threads.sql(), threads.timer()),
                        timeoutNanos,
                        config.sqlOptions().statementTimeout().toNanos(),
                        System::currentTimeMillis,
                        seeds,
                        health::sqlWriteRejection,
                        threads.sql(),
                        failure::stop,
                        health.sqlSpace(),
                        () -> Feature.DATE_CLASS.isEnabled(version),
                        extensions));
        all.quota().set(config.sqlQuotaBytes());
        health.sqlSpace().measureWith(all.quota()::usedBytes);
        SqlExports exports = new SqlExports(health.sqlSpace().ledger(), directory.staging(), environment.nanoClock());
        DatabaseCatalog catalog = new DatabaseCatalog(
                records, version, new SerialChanges("SQL databases", timeoutNanos, environment.nanoClock()), all);
        WriteDrain drain = new WriteDrain(timeoutNanos, environment.nanoClock());
        DatabaseSessions sessions = new DatabaseSessions(
                config.name(),
                catalog,
                all,
                log.barriers(),
                threads.timer(),
                log.replication()::isLeader,
                () -> new LeaderSqlTransport(
                        log.replication(), log.failover(), directory.identity().memberId(), config.requestTimeout()),
                log.failover(),
                drain,
                timeoutNanos);
        return new SqlParts(
                new SqlLogDispatcher(state, all),
                catalog,
                sessions,
                new ReplicaExportGuard(catalog, sessions, log.replication()::canFetchDatabase),
                new LeaderSessions(log.replication(), log.failover(), sessions, drain),
                drain,
                exports,
                new StoreSnapshots(state, all, log.replication()::canFetchDatabase),
                new SqlRebuild(config.name(), state, log.applied(), log.replication(), all, threads.sql()),
                all.newScrub(),
                new ChecksumVote(all, records, log.replication(), threads.sql(), environment.nanoClock()),
                new SqlSpaceKeeper(health.sqlSpace(), all.newFreePageRelease(), catalog, log.replication(), version)
                        ::tick,
                extensions.descriptions());
    }

    private static ApplicationExtensions load(SqlOptions options) throws IOException {
        List<ExtensionLibrary> libraries = new ArrayList<>();
        for (Path file : options.extensions()) {
            libraries.add(ExtensionLibrary.inspect(file));
        }
        return new ApplicationExtensions(
                options.functions().stream()
                        .map(function -> new ApplicationExtensions.Scalar(
                                function.name(),
                                function.argumentCount(),
                                function.deterministic(),
                                function.body()::call))
                        .toList(),
                options.collations().stream()
                        .collect(Collectors.toMap(SqlOptions.Collation::name, SqlOptions.Collation::order)),
                libraries);
    }
}
