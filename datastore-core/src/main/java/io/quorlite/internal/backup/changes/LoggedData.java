package io.quorlite.internal.backup.changes;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.kvstore.saved.SavedIndex;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Exports a stopped member's keys as they are after its whole Raft log, without changing the member. Stateless. */
public final class LoggedData {
    private LoggedData() {}

    /**
     * Writes an etcd snapshot that includes the log entries that the member has not applied, committed or not. Needs
     * the heap for the key index, and space for a copy of the database beside {@code file}.
     */
    public static void writeEtcdSnapshot(StoppedDirectory member, Path file) throws IOException {
        Path copy = file.resolveSibling(file.getFileName() + ".sqlite");
        writeDatabase(member, copy);
        EtcdSnapshot.write(copy, file);
        Files.delete(copy);
    }

    /**
     * Writes a key-value database that includes the log entries that the member has not applied, committed or not.
     * Needs the heap for the key index.
     */
    public static void writeDatabase(StoppedDirectory member, Path copy) throws IOException {
        member.copyDatabase(copy);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        try (StoreState state =
                new StoreState(SqliteStores.FACTORY, copy, member.identity().clusterId(), 1, failure::set)) {
            member.readLog(state.position().appliedIndex(), (index, term, data) -> {
                var effects = new OfflineReplica.Effects(new CommittedEntry(index, term, data), Long.MAX_VALUE);
                state.write(effects);
                if (effects.restores()) {
                    state.load();
                }
            });
            OfflineReplica.sweep(state);
        }
        new SavedIndex(copy).discard();
        if (failure.get() != null) {
            throw new IOException("cannot write " + copy, failure.get());
        }
    }
}
