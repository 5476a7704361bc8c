package io.quorlite.internal.migration.checksum;

import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.pages.PageChecksums;
import io.quorlite.internal.sql.storage.RestoredReplica;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.internal.sql.storage.SqlDatabases;
import io.quorlite.internal.sql.write.ConversionPermit;
import io.quorlite.internal.sql.write.ConversionPermit.Kind;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.support.Futures;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.system.DatabaseBackup;
import io.quorlite.internal.system.DatabaseRecord;
import io.quorlite.members.ClusterRecords;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The vote on the content of each database that release 0.5 or earlier restored without a checksum. Every member
 * reports the checksum of its pages ({@link ChecksumReports}). An outvoted replica is corrupt, and only a replica with
 * the winning checksum may convert the database. The leader does so without waiting for a write. Thread-safe.
 */
public final class ChecksumVote {
    public static final long TICK_MILLIS = 200;

    /** How long the reports of all members are awaited. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final Logger log = Loggers.getLogger(ChecksumVote.class);

    private final SqlDatabases databases;
    private final ClusterRecords records;
    private final Replication replication;
    private final Executor threads;
    private final LongSupplier nanoClock;
    private final AtomicBoolean running = new AtomicBoolean();

    // used only while running is set
    private final Map<Long, Ballot> ballots = new HashMap<>();

    /** This member's progress with one database. */
    private static final class Ballot {
        @Nullable Long reportedNanos;

        @Nullable Long failedNanos;

        String problem = "";
    }

    /** @param threads reads the databases and waits for the log */
    public ChecksumVote(
            SqlDatabases databases,
            ClusterRecords records,
            Replication replication,
            Executor threads,
            LongSupplier nanoClock) {
        this.databases = databases;
        this.records = records;
        this.replication = replication;
        this.threads = threads;
        this.nanoClock = nanoClock;
    }

    /** Advances the votes, if there are any. Call it every {@link #TICK_MILLIS}. Does not block. */
    public void tick() {
        boolean due = !databases.lackingChecksums().isEmpty()
                || !records.list(ChecksumReports.PREFIX).isEmpty();
        if (due && running.compareAndSet(false, true)) {
            try {
                threads.execute(this::run);
            } catch (RejectedExecutionException e) {
                running.set(false); // the member is closing
            }
        }
    }

    private void run() {
        try {
            List<SqlDatabase> lacking = databases.lackingChecksums();
            ballots.keySet().retainAll(lacking.stream().map(SqlDatabase::id).collect(Collectors.toSet()));
            if (replication.status().leaderId() != 0) {
                lacking.forEach(this::advance);
            }
            if (replication.isLeader()) {
                deleteObsoleteReports();
            }
        } catch (RuntimeException e) {
            log.debug("the comparison of restored SQL databases will be retried", e);
        } finally {
            running.set(false);
        }
    }

    private void advance(SqlDatabase database) {
        Ballot ballot = ballots.computeIfAbsent(database.id(), id -> new Ballot());
        if (database.needsSnapshot() || isWithin(ballot.failedNanos, RETRY_NANOS)) {
            return;
        }
        RestoredReplica replica = database.restored();
        try {
            Long own = replica.checksum();
            if (own == null) {
                return;
            }
            report(database.id(), own, ballot);
            judge(database, own, ballot);
            if (replica.lacksChecksum() && replica.permit().isGranted() && replication.isLeader()) {
                replica.convert();
                log.info("the restored SQL database {} now has a checksum", Long.toHexString(database.id()));
            }
        } catch (CorruptDatabaseException e) {
            database.markCorrupt(e);
            replica.setPermit(ConversionPermit.UNCHECKED); // releases the waiting clients, which then fail
        } catch (IOException | SqlFailure | RuntimeException e) {
            ballot.failedNanos = nanoClock.getAsLong();
            warn(database, ballot, String.valueOf(Futures.unwrap(e).getMessage()));
        }
    }

    private void report(long id, long own, Ballot ballot) {
        long self = replication.status().memberId();
        if (!reports(id).members().contains(self)) {
            // A copy of another member's file would give that file a second vote.
            var unused = records.commit(ChecksumReports.report(id, self, databases.isFromSnapshot(id) ? null : own))
                    .join();
        }
        if (ballot.reportedNanos == null) {
            ballot.reportedNanos = nanoClock.getAsLong();
        }
    }

    /** Sets the replica's permit, or throws {@link CorruptDatabaseException} if the replica is outvoted. */
    private void judge(SqlDatabase database, long own, Ballot ballot) {
        ChecksumReports reports = reports(database.id());
        boolean starting = isWithin(ballot.reportedNanos, START_NANOS);
        List<Member> members = replication.members();
        List<Member> missing = members.stream()
                .filter(member -> !reports.members().contains(member.id()))
                .toList();
        boolean complete = missing.isEmpty();
        Long winner = reports.winner(
                members.stream().filter(member -> !member.learner()).count(), complete);
        if (winner == null ? complete && reports.votes().isEmpty() : winner == own) {
            if (starting && !missing.isEmpty()) {
                return; // the missing reports may still allow a conversion in place
            }
            // A continuous backup may start from an unconfirmed replica, and only a group of all pages repairs that
            // copy.
            boolean inPlace = reports.votes().size() <= 1 && missing.isEmpty();
            database.restored().setPermit(new ConversionPermit(inPlace ? Kind.IN_PLACE : Kind.ALL_PAGES, own, ""));
        } else if (winner != null && (reports.mostVotes() > 1 || !databases.isFromSnapshot(database.id()))) {
            PageChecksums.requireEqual(own, winner);
        } else if (complete || !starting) {
            String obstacle = obstacle(missing);
            database.restored().setPermit(new ConversionPermit(Kind.DENIED, 0, obstacle));
            warn(database, ballot, obstacle);
        }
    }

    private static String obstacle(List<Member> missing) {
        return "writes are rejected, because an earlier release restored this database without a checksum, and "
                + (missing.isEmpty()
                        ? "its replicas differ without a majority; the database has not changed since, so restore it from the same backup again"
                        : "too few nodes have confirmed its content; start "
                                + missing.stream().map(Member::name).collect(Collectors.joining(", ")));
    }

    private static void warn(SqlDatabase database, Ballot ballot, String problem) {
        if (!database.isClosed() && !problem.equals(ballot.problem)) {
            ballot.problem = problem;
            log.warn("the restored SQL database {} has no checksum yet: {}", Long.toHexString(database.id()), problem);
        }
    }

    private void deleteObsoleteReports() {
        Set<Long> existing =
                DatabaseBackup.names(records.list(DatabaseRecord.PREFIX)).keySet();
        List<SystemTxn.Change> deletions = records.list(ChecksumReports.PREFIX).stream()
                .filter(report -> {
                    long id = ChecksumReports.databaseOf(report);
                    return !existing.contains(id) || isConverted(databases.get(id));
                })
                .limit(SystemTxn.CHANGES_MAX)
                .map(report -> new SystemTxn.Change(report.name(), null))
                .toList();
        if (!deletions.isEmpty()) {
            var unused = records.commit(new SystemTxn(List.of(), deletions)).join();
        }
    }

    private static boolean isConverted(@Nullable SqlDatabase database) {
        return database != null
                && database.commitGroupCount() > 0
                && !database.restored().lacksChecksum();
    }

    private ChecksumReports reports(long id) {
        return ChecksumReports.decode(records.list(ChecksumReports.prefixOf(id)));
    }

    private boolean isWithin(@Nullable Long sinceNanos, long nanos) {
        return sinceNanos != null && nanoClock.getAsLong() - sinceNanos < nanos;
    }
}
