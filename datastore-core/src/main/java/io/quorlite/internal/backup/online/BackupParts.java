package io.quorlite.internal.backup.online;

import io.quorlite.internal.command.RestoreStep;
import io.quorlite.internal.concurrent.NodeThreads;
import io.quorlite.internal.health.HealthParts;
import io.quorlite.internal.kv.proposal.LogParts;
import io.quorlite.internal.kv.proposal.SystemCalls;
import io.quorlite.internal.kv.read.ReadPath;
import io.quorlite.internal.kv.state.StoreSnapshots;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.membership.RestorePreflight;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.storage.directory.DataDirectory;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * The components for creating and restoring backups.
 *
 * @param preRestoreData saves the data that an online restore replaced as a backup file
 * @param abandoned cleans up online restores whose backup upload has stalled
 */
public record BackupParts(
        BackupCalls calls, PreRestoreData preRestoreData, RestoreCalls restores, AbandonedRestore abandoned) {
    public static BackupParts of(
            DataDirectory directory,
            StoreState state,
            StoreSnapshots snapshots,
            LogParts log,
            ReadPath reads,
            SystemCalls records,
            HealthParts health,
            NodeThreads threads,
            LongSupplier nanoClock) {
        BackupCalls calls = new BackupCalls(
                directory, state, snapshots, health.disk(), reads, records, InstantSource.system(), nanoClock);
        RestorePreflight preflight = new RestorePreflight(
                log.replication(),
                records,
                backup -> restoreBlocker(backup, state, snapshots, health),
                threads.timer());
        records.listen(preflight::changed);
        return new BackupParts(
                calls,
                new PreRestoreData(directory, calls, threads.preRestoreData()),
                new RestoreCalls(
                        directory.staging(),
                        log.replication(),
                        log.proposer(),
                        state,
                        reads,
                        preflight,
                        health::diskSpaceError),
                new AbandonedRestore(
                        state::staging,
                        log.replication()::isLeader,
                        id -> {
                            var unused = log.proposer()
                                    .proposeInTerm(
                                            new RestoreStep.Drop(id),
                                            log.failover().term());
                        },
                        nanoClock));
    }

    /** Returns the reason why this member cannot restore the backup, or an empty string if it can. */
    private static String restoreBlocker(
            RestorePreflight.Request backup, StoreState state, StoreSnapshots snapshots, HealthParts health) {
        long bytes = backup.bytes();
        if (!StoreFile.knowsSchema(backup.schema())) {
            return "runs a version that cannot read this backup";
        }
        if (bytes >= health.quota().bytes()) {
            return "has a quota of " + health.quota().bytes() + " bytes, which is too small for the backup's " + bytes
                    + " bytes";
        }
        HeapLimits heap = health.index().heap();
        if (backup.indexBytes() > heap.loadableIndexBytes()) {
            return "has a heap of " + (heap.heapBytes() >> 20)
                    + " MiB, which is too small for the backup's keys; restart it with a heap of "
                    + HeapLimits.heapFor(backup.indexBytes()) + " or more";
        }
        // The backup is stored three times (Raft log, staging tables, new database), and the old data becomes a backup.
        long needed = 3 * bytes + state.size().inUseBytes() + snapshots.databaseBytes();
        return health.disk().hasTemporarySpace(needed)
                ? ""
                : "has " + health.disk().status().freeBytes()
                        + " bytes of free disk space, too little for a restore that temporarily needs " + needed
                        + " bytes";
    }
}
