package io.quorlite.internal.kv.state;

import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.replication.Replication.Installation;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.kvstore.file.CopiedDatabase;
import io.quorlite.internal.kvstore.file.PinnedDatabase;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.internal.sql.storage.SqlDatabases;
import io.quorlite.internal.sql.storage.SqlFile;
import io.quorlite.internal.storage.bundle.Bundle;
import io.quorlite.internal.storage.bundle.BundleWriter;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.PinnedFile;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.system.DatabaseBackup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates and installs snapshots of all of a member's data. A snapshot is one file: the key-value database, followed by
 * the SQL databases that it lists, if any. Each SQL database is at the same log index as the key-value database, or a
 * later one. Thread-safe.
 */
public final class StoreSnapshots {
    /**
     * The limit on attempts to take a snapshot. An attempt fails if an SQL database is created or dropped during it.
     */
    private static final int ATTEMPTS_MAX = 10;

    private static final long PAUSE_MILLIS = 50;

    /**
     * The limit on attempts to pin the key-value database's file, which keeps it unchanged while it is sent as a
     * snapshot. While a long read is open, each attempt delays writes by up to 50 ms.
     */
    private static final int PIN_ATTEMPTS_MAX = 5;

    private static final long PIN_PAUSE_MILLIS = 200;

    /** The receiver of a snapshot, which determines how its SQL databases are copied. */
    private enum Purpose {
        BACKUP,
        MEMBER,
        /** The receiver is a member that verifies the snapshot itself, so the sender skips the verification. */
        VERIFYING_MEMBER
    }

    private interface PartPaths {
        Path of(long id) throws IOException;
    }

    private final StoreState state;
    private final SqlDatabases databases;
    private final BooleanSupplier replaceable;

    /**
     * Creates the component that takes and installs snapshots.
     *
     * @param replaceable whether other members exist that can replace a corrupt database
     */
    public StoreSnapshots(StoreState state, SqlDatabases databases, BooleanSupplier replaceable) {
        this.state = state;
        this.databases = databases;
        this.replaceable = replaceable;
    }

    /** Returns the approximate total size of the SQL databases in a snapshot, in bytes. */
    public long databaseBytes() {
        return databases.bytes();
    }

    /**
     * Writes a snapshot of all data, from which another member can continue with the log.
     *
     * @param target the file to create; it must not exist, and is deleted on failure
     */
    public CopiedDatabase copyTo(Path target) throws IOException {
        return copyTo(target, Set.of(), Purpose.MEMBER);
    }

    /** Writes a snapshot like {@link #copyTo(Path)}, without verifying its SQL databases. */
    public CopiedDatabase copyUnverified(Path target) throws IOException {
        return copyTo(target, Set.of(), Purpose.VERIFYING_MEMBER);
    }

    /**
     * Takes an unverified snapshot for another member, and copies only its SQL databases.
     *
     * @param rest the file to create for the SQL databases
     * @return null if a long read, or an SQL database that was being created or dropped, prevented each attempt
     */
    public @Nullable PinnedSnapshot pin(Path rest) throws IOException {
        for (int attempt = 1; attempt <= PIN_ATTEMPTS_MAX; attempt++) {
            PinnedFile keys = state.pin();
            PinnedSnapshot snapshot = keys == null ? null : withDatabases(keys, rest);
            if (snapshot != null) {
                return snapshot;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PIN_PAUSE_MILLIS));
        }
        return null;
    }

    /**
     * Builds a snapshot from the pinned key-value database and a copy of the SQL databases in the file {@code rest}.
     * Returns null if an SQL database is missing. Releases {@code keys} unless it returns a snapshot.
     */
    private @Nullable PinnedSnapshot withDatabases(PinnedFile keys, Path rest) throws IOException {
        PinnedSnapshot snapshot = null;
        try {
            long index = PinnedDatabase.position(keys).appliedIndex();
            SortedMap<Long, String> names = DatabaseBackup.names(PinnedDatabase.records(keys));
            if (names.isEmpty()) {
                snapshot = new PinnedSnapshot(keys, rest, keys.length(), index);
            } else if (addDatabases(
                    BundleWriter.ofTail(rest, keys.length()), rest, names, index, Purpose.VERIFYING_MEMBER)) {
                snapshot = new PinnedSnapshot(keys, rest, keys.length() + Files.size(rest), index);
            }
            return snapshot;
        } finally {
            if (snapshot == null) {
                keys.close();
                Files.deleteIfExists(rest);
            }
        }
    }

    /**
     * Writes a snapshot that omits some SQL databases, for a backup.
     *
     * @param without the names of the databases to omit; the snapshot's key-value database still lists them
     * @throws DatastoreException if one of the named databases does not exist
     */
    public CopiedDatabase copyTo(Path target, Set<String> without) throws IOException {
        return copyTo(target, without, Purpose.BACKUP);
    }

    private CopiedDatabase copyTo(Path target, Set<String> without, Purpose purpose) throws IOException {
        for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
            CopiedDatabase copy = state.copyTo(target);
            boolean complete = false;
            try {
                SortedMap<Long, String> names =
                        DatabaseBackup.names(state.inspector().records(target));
                requireKnown(without, names.values());
                names.values().removeAll(without);
                if (names.isEmpty()) {
                    complete = true;
                    return copy;
                }
                complete = addDatabases(
                        new BundleWriter(target), target, names, copy.position().appliedIndex(), purpose);
            } finally {
                if (!complete) {
                    Files.deleteIfExists(target);
                }
            }
            if (complete) {
                return new CopiedDatabase(copy.position(), Files.size(target));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
        }
        throw new IOException("cannot take a snapshot: SQL databases were created or dropped during each of "
                + ATTEMPTS_MAX + " attempts");
    }

    private static void requireKnown(Set<String> wanted, Collection<String> names) {
        for (String name : wanted) {
            if (!names.contains(name)) {
                throw new DatastoreException(Kind.KEY_NOT_FOUND, "there is no SQL database \"" + name + "\"");
            }
        }
    }

    /**
     * Appends the SQL databases to the file {@code copy} through {@code writer}, and closes the writer. Returns false
     * if one is missing, because it was just dropped or is being created.
     */
    private boolean addDatabases(
            BundleWriter writer, Path copy, SortedMap<Long, String> names, long index, Purpose purpose)
            throws IOException {
        Path part = DatabaseFiles.sibling(copy, ".sql");
        boolean verifying = purpose != Purpose.VERIFYING_MEMBER;
        Throttle throttle =
                verifying ? Throttle.whileWriting(() -> state.position().appliedIndex()) : Throttle.none();
        try (writer) {
            for (Map.Entry<Long, String> each : names.entrySet()) {
                Files.deleteIfExists(part);
                if (!copyDatabase(each.getKey(), each.getValue(), index, purpose != Purpose.BACKUP, part)) {
                    return false;
                }
                if (verifying) {
                    verify(part, each.getKey(), each.getValue(), throttle);
                }
                try (InputStream content = Files.newInputStream(part)) {
                    writer.add(Long.toHexString(each.getKey()), content, throttle::step);
                }
            }
            writer.finish();
            return true;
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /**
     * Verifies the copy of an SQL database that is about to be added to a snapshot. Reports corruption as an
     * {@link IOException}, because callers treat a {@link CorruptDatabaseException} as corruption of the key-value
     * database.
     */
    private void verify(Path part, long id, String name, Throttle throttle) throws IOException {
        try {
            var unusedCommitGroups = SqlFile.verify(part, throttle);
        } catch (CorruptDatabaseException e) {
            SqlDatabase database = databases.get(id);
            if (database != null && replaceable.getAsBoolean()) {
                database.markCorrupt(e);
            }
            throw new IOException("the SQL database " + name + " is corrupt on this member: " + e.getMessage(), e);
        }
    }

    private boolean copyDatabase(long id, String name, long index, boolean forMember, Path target) throws IOException {
        SqlDatabase database = databases.get(id);
        if (database == null) {
            return false;
        }
        try {
            database.awaitApplied(index);
            if (forMember) {
                database.awaitWholeGroups(index);
            }
            database.copyTo(target);
            return true;
        } catch (SqlFailure | StorageException e) {
            if (databases.get(id) != database) {
                return false;
            }
            String advice = !database.needsSnapshot()
                    ? ""
                    : "; if no other member has it, exclude it from the backup (backup create --without " + name
                            + "). To repair it, see " + Step.of("status");
            throw new IOException(
                    "the SQL database " + name + " cannot be copied on this member: " + e.getMessage() + advice, e);
        }
    }

    /**
     * Installs a snapshot: first the SQL databases, then the key-value database through {@code keys}. A crash in
     * between is harmless, because SQL databases may be ahead and skip entries that they already have.
     *
     * @throws IOException if the snapshot is truncated or corrupt; nothing has been replaced in that case
     */
    public void install(Path copy, Installation keys) throws IOException {
        install(copy, keys, Throttle.none());
    }

    /**
     * Installs a snapshot as {@link #install(Path, Installation)} does, and unpacks its SQL databases at the pace of
     * {@code throttle}.
     */
    public void install(Path copy, Installation keys, Throttle throttle) throws IOException {
        databases.replace(unpack(copy, databases::stagingPath, throttle));
        keys.install(copy);
    }

    /**
     * Verifies a received snapshot and unpacks it into files beside {@code copy}. This member's databases stay in use.
     *
     * @throws CorruptDatabaseException if a database in the snapshot is corrupt
     * @throws IOException if the snapshot is truncated or fails a checksum
     */
    public Unpacked verify(Path copy) throws IOException {
        Store.VerifiedCopy keys = state.inspector().prepare(copy);
        try {
            PartPaths beside = id -> DatabaseFiles.sibling(copy, "-" + Long.toHexString(id));
            return new Unpacked(copy, keys, unpack(copy, beside, Throttle.none()));
        } catch (IOException | RuntimeException e) {
            keys.discard();
            throw e;
        }
    }

    /** The verified databases of a received snapshot. */
    public final class Unpacked {
        private final Path copy;
        private final Store.VerifiedCopy keys;
        private final Map<Long, Path> parts;

        private Unpacked(Path copy, Store.VerifiedCopy keys, Map<Long, Path> parts) {
            this.copy = copy;
            this.keys = keys;
            this.parts = parts;
        }

        /**
         * Installs the databases in the order of {@link StoreSnapshots#install(Path, Installation)}.
         *
         * @param appliedIndex the log index that the snapshot must include if it replaces a corrupt database
         */
        public void install(long appliedIndex) throws IOException {
            databases.replace(parts);
            if (state.outOfService() != null) {
                state.replaceCorrupt(copy, appliedIndex, keys);
            } else {
                state.install(keys);
            }
        }

        /** Deletes the unpacked files that were not installed. */
        public void discard() throws IOException {
            keys.discard();
            for (Path part : parts.values()) {
                Files.deleteIfExists(part);
            }
        }
    }

    private Map<Long, Path> unpack(Path copy, PartPaths paths, Throttle throttle) throws IOException {
        Bundle bundle = state.inspector().sqlBundleOf(copy);
        Map<Long, Path> parts = new TreeMap<>();
        for (String id : bundle.names()) {
            long number = Long.parseUnsignedLong(id, 16);
            parts.put(number, paths.of(number));
        }
        if (parts.isEmpty()) {
            return parts;
        }
        boolean verified = false;
        try {
            bundle.unpack(copy, id -> parts.get(Long.parseUnsignedLong(id, 16)), throttle::step);
            for (Path part : parts.values()) {
                var unusedCommitGroups = SqlFile.verify(part, throttle);
            }
            verified = true;
            return parts;
        } finally {
            if (!verified) {
                for (Path part : parts.values()) {
                    Files.deleteIfExists(part);
                }
            }
        }
    }
}
