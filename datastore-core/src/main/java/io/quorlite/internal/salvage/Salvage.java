package io.quorlite.internal.salvage;

import io.quorlite.datastore.internal.LogPosition;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.RestoreStep;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.ClusterReassignment;
import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.kvstore.salvage.SalvagedStore;
import io.quorlite.internal.membership.ExpectedMembers;
import io.quorlite.internal.migration.checksum.ChecksumReports;
import io.quorlite.internal.raft.RaftRemains;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.storage.OfflineApplier;
import io.quorlite.internal.sql.storage.SqlSalvage;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.directory.RestoreRevision;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.system.DatabaseBackup;
import io.quorlite.internal.system.DatabaseRecord;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a stopped member's data directory, whichever files are corrupt, and never changes it. The caller holds the
 * directory's lock. Not thread-safe.
 */
public final class Salvage {
    /**
     * The system record in which a salvage with losses keeps a copy of the continuous backup's state. The copy names
     * the history whose timeline may still have the lost data.
     */
    public static final String LOSSY_RECORD = "backup/salvaged";

    private static final String BACKUP_STATE_RECORD = "backup/continuous";

    private final Path database;
    private final MemberIdentity identity;
    private final RaftRemains raft;
    private long sqlIndex; // the newest log entry that an SQL database has applied

    /**
     * Scans the Raft files.
     *
     * @throws IOException if the directory has no intact identity
     */
    public Salvage(Path directory) throws IOException {
        MemberIdentity found = IdentityFile.find(directory);
        if (found == null) {
            throw new IOException(
                    "cannot read the member in " + directory
                            + ": its identity file is missing or corrupt, and has no spare copy. Check the path, or restore a backup");
        }
        identity = found;
        database = DataDirectory.checkedAbsolutePath(directory).resolve("db/quorlite.db");
        raft = new RaftRemains(directory.resolve("raft"), identity.self(), identity.initialMembers());
    }

    /** Returns the end of the log and the members, as far as they are readable. */
    public LogPosition position() {
        return new LogPosition(
                identity.clusterId(),
                identity.memberId(),
                identity.name(),
                raft.lastTerm(),
                raft.lastIndex(),
                0,
                Stream.concat(Stream.of(identity.self()), raft.others().stream())
                        .toList());
    }

    /**
     * Creates the directory {@code target} for the same member, as the only member of a new cluster. Revisions jump as
     * after a restore, so clients relist.
     */
    public Losses into(Path target, long newClusterId) throws IOException {
        Losses[] losses = new Losses[1];
        StoppedDirectory.createSurvivor(target, identity, newClusterId, file -> {
                    raft.copyRegistryTo(target.resolve("raft"));
                    losses[0] = build(file);
                })
                .close();
        return losses[0];
    }

    private Losses build(Path target) throws IOException {
        long[] lastRestore = {0};
        raft.read(0, (index, term, entry) -> {
            if (SalvageReplay.commands(entry).stream()
                    .map(Command::unwrapped)
                    .anyMatch(RestoreStep.class::isInstance)) {
                lastRestore[0] = index;
            }
        });
        SalvagedStore base =
                SalvagedStore.of(database, target, index -> index >= lastRestore[0] && raft.isCompleteAfter(index));
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Map<Long, Long> groupCounts = new TreeMap<>();
        Losses losses;
        try (StoreState state = new StoreState(SqliteStores.FACTORY, target, identity.clusterId(), 1, failure::set)) {
            SalvageReplay replay = new SalvageReplay(state, base);
            if (base.appliedIndex() >= 0) {
                raft.read(base.appliedIndex(), replay::apply);
            }
            boolean laterWrites = !raft.isEndCertain() || !replay.hasReached(raft.lastIndex());
            if (base.unidentified() != 0 || laterWrites) {
                nameOrphanedDatabases(state);
            }
            losses = new Losses(
                    state.revision(),
                    replay.lostValues,
                    List.copyOf(replay.outdated),
                    base.unidentified(),
                    base.gaps(),
                    laterWrites,
                    copyDatabases(state, replay, DatabaseFiles.sqlDirectory(target), groupCounts));
            for (Bytes key : losses.keys().keySet()) {
                apply(
                        state,
                        new Command.Authenticated(
                                Caller.HOST,
                                new Command.Write(Txn.of(new Op.DeleteRange(KeyRange.single(key), false)))));
            }
            if (!losses.isEmpty()) {
                for (SystemRecord backup : state.records().list(BACKUP_STATE_RECORD)) {
                    apply(state, new Command.SystemWrite(SystemTxn.put(LOSSY_RECORD, backup.value())));
                }
            }
            apply(state, new Command.SystemWrite(ExpectedMembers.clearing()));
            Instant now = Instant.now();
            apply(
                    state,
                    new Command.Authenticated(
                            Caller.HOST,
                            new Command.RaiseRevision(new RestoreRevision(now, 0)
                                    .ofNewCluster(state.revision(), now, state.revision()))));
        }
        if (failure.get() != null) {
            throw new IOException("cannot write " + target, failure.get());
        }
        ClusterReassignment.setCommitGroupCounts(target, groupCounts);
        return losses;
    }

    /** Applies a command after the end of the old log. */
    private void apply(StoreState state, Command command) {
        state.write((store, machine) -> {
            store.begin();
            var unused = machine.apply(command);
            store.commit(
                    Math.max(store.position().appliedIndex(), Math.max(raft.lastIndex(), sqlIndex)) + 1,
                    Math.max(1, raft.lastTerm()),
                    machine.stateHash());
        });
    }

    /** Lists the SQL database files whose system record is lost, because the next start would delete them. */
    private void nameOrphanedDatabases(StoreState state) throws IOException {
        for (long id : SqlSalvage.idsIn(DatabaseFiles.sqlDirectory(database))) {
            if (!state.sqlCommitGroups().containsKey(id)) {
                apply(
                        state,
                        new Command.SystemWrite(SystemTxn.put(
                                DatabaseRecord.recordOf("salvaged-" + Long.toHexString(id)),
                                DatabaseRecord.encodeId(id))));
            }
        }
        SortedMap<Long, Long> all = state.sqlCommitGroups();
        if (!all.isEmpty()
                && all.lastKey() > DatabaseBackup.idOffset(state.records().list(""))) {
            apply(
                    state,
                    new Command.SystemWrite(
                            SystemTxn.put(DatabaseRecord.LAST_ID, DatabaseRecord.encodeId(all.lastKey()))));
        }
    }

    /**
     * Copies the SQL databases, applies the log to them, and puts the number of commit groups that each has into
     * {@code kept}.
     */
    private List<Losses.Database> copyDatabases(
            StoreState state, SalvageReplay replay, Path directory, Map<Long, Long> kept) throws IOException {
        SortedMap<Long, Long> counted = state.sqlCommitGroups();
        LongUnaryOperator committed =
                id -> Math.max(counted.getOrDefault(id, 0L), replay.loggedGroups.getOrDefault(id, 0L));
        Map<Long, List<String>> tables = new HashMap<>();
        DurableFile.createDirectories(directory);
        for (long id : counted.keySet()) {
            Long reported = ChecksumReports.decode(state.records().list(ChecksumReports.prefixOf(id)))
                    .leading();
            Path from = DatabaseFiles.sqlDirectory(database);
            tables.put(id, List.copyOf(SqlSalvage.copy(from, directory, id, reported, committed.applyAsLong(id))));
        }
        List<Losses.Database> lost = new ArrayList<>();
        try (OfflineApplier applier = new OfflineApplier(directory, counted, Math.max(1, raft.lastIndex()))) {
            raft.read(0, applier::apply);
            DatabaseBackup.names(state.records().list("")).forEach((id, name) -> {
                CommitGroupPosition reached = applier.position(id);
                List<String> named = tables.getOrDefault(id, List.of());
                long expected = Math.max(committed.applyAsLong(id), named.isEmpty() ? 0 : 1);
                sqlIndex = Math.max(sqlIndex, reached.appliedIndex());
                if (reached.sequence() < expected) {
                    lost.add(new Losses.Database(name, reached.sequence(), expected - reached.sequence(), named));
                }
                if (reached.sequence() > 0) {
                    kept.put(id, reached.sequence());
                } else if (expected > 0) {
                    apply(
                            state,
                            new Command.SystemWrite(new SystemTxn(
                                    List.of(), List.of(new SystemTxn.Change(DatabaseRecord.recordOf(name), null)))));
                }
            });
        }
        return lost;
    }
}
