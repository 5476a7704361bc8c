package io.quorlite.internal.kvstore;

import io.quorlite.internal.kvstore.file.AppendedDatabases;
import io.quorlite.internal.kvstore.file.CopiedDatabase;
import io.quorlite.internal.kvstore.file.CopyVerifier;
import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.kvstore.table.MetaTable;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.storage.bundle.Bundle;
import io.quorlite.internal.storage.sqlite.StoppedDatabase;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens, inspects and replaces the files of {@link SqliteStore}s. Stateless. */
public final class SqliteStores {
    /** The factory for stores in SQLite files. */
    public static final Store.Factory FACTORY = new Store.Factory() {
        @Override
        public Store open(Path file, int readConnections, Consumer<Throwable> fatal) throws IOException {
            return SqliteStore.open(file, readConnections, fatal);
        }

        @Override
        public void install(Path copy, Path file, Throttle throttle) throws IOException {
            SqliteStores.install(copy, file, throttle);
        }

        @Override
        public Store.VerifiedCopy prepare(Path copy) throws IOException {
            return VerifiedDatabaseFile.of(copy, Throttle.none());
        }

        @Override
        public @Nullable StorePosition position(Path file) throws IOException {
            return SqliteStores.position(file);
        }

        @Override
        public Bundle appendedDatabases(Path copy) throws IOException {
            return AppendedDatabases.in(copy, Files.size(copy));
        }

        @Override
        public List<SystemRecord> records(Path copy) {
            return StoreFile.records(copy);
        }

        @Override
        public void verify(Path copy, Throttle throttle) throws IOException {
            var unused = CopyVerifier.verify(copy, throttle);
        }
    };

    private SqliteStores() {}

    /**
     * Reads the applied index and revisions of the store in {@code file} without modifying the file.
     *
     * @return null if there is no store, or if it cannot be read without modifying it
     */
    public static @Nullable StorePosition position(Path file) throws IOException {
        return StoppedDatabase.read(file, connection -> StorePosition.of(MetaTable.read(connection)));
    }

    /** Copies the database of a stopped member; see {@link StoppedDatabase#copy}. */
    public static void copyStopped(Path file, Path target) throws IOException {
        StoppedDatabase.copy(file, target);
    }

    /**
     * Verifies {@code copy} and durably replaces {@code file} with it. A crash leaves either the old database or the
     * new one. Both paths must be on the same file system, and the store on {@code file} must be closed or abandoned.
     */
    public static CopiedDatabase install(Path copy, Path file, Throttle throttle) throws IOException {
        VerifiedDatabaseFile verified = VerifiedDatabaseFile.of(copy, throttle);
        verified.install(file);
        return verified.metadata();
    }
}
