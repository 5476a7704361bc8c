package io.quorlite.internal.storage.directory;

import io.quorlite.internal.raft.StoppedMember;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A data directory that is being prepared for an initial member of a cluster whose members start with existing data. No
 * member can open the directory until {@link #commit} has stored its identity. Files that are not Quorlite's are left
 * alone. Holds the directory's lock until it is closed. Not thread-safe.
 */
public final class PreparedDirectory implements AutoCloseable {
    private final Path root;
    private final DirectoryLock lock;

    private PreparedDirectory(Path root, DirectoryLock lock) {
        this.root = root;
        this.lock = lock;
    }

    /**
     * Locks an existing directory.
     *
     * @throws IOException if the directory is locked, or already has an identity
     */
    @SuppressWarnings("resource") // the returned directory owns the lock
    public static PreparedDirectory open(Path directory) throws IOException {
        Path root = DataDirectory.checkedAbsolutePath(directory);
        DirectoryLock lock = DirectoryLock.take(root);
        if (isCommitted(root)) {
            lock.close();
            throw new IOException("the directory " + root + " already belongs to a member");
        }
        return new PreparedDirectory(root, lock);
    }

    /** Returns whether a member can open the directory. */
    public static boolean isCommitted(Path directory) {
        return DataFile.IDENTITY.existsIn(directory);
    }

    /** Returns whether the directory has Raft files or databases, complete or not. */
    public boolean hasData() throws IOException {
        return StorePresence.in(root).hasData();
    }

    /** Returns whether both the Raft files and the database exist. */
    public boolean hasLogAndDatabase() throws IOException {
        return StorePresence.hasFiles(raft()) && Files.exists(database());
    }

    /** Deletes the Raft files, the databases and the files in transit. */
    public void clear() throws IOException {
        for (Path directory : new Path[] {raft(), databases(), staging()}) {
            DataDirectory.makePrivate(directory);
            try (Stream<Path> files = Files.list(directory)) { // the directory itself may be a mount point or a link
                for (Path file : files.toList()) {
                    FileTrees.delete(file);
                }
            }
            DurableFile.syncDirectory(directory);
        }
        DataDirectory.checkFormat(root);
        DurableFile.syncDirectory(root);
    }

    /** Returns the directory for temporary files, which exists after {@link #clear}. */
    public Path staging() {
        return DataFile.STAGING.in(root);
    }

    /**
     * Creates the database, and a Raft log that starts after the database's applied index. Call {@link #clear} first.
     */
    public void fill(
            MemberIdentity identity, long appliedIndex, long appliedTerm, StoppedDirectory.DatabaseSupplier supplier)
            throws IOException {
        NativeLibraries.unpackWhereAllowed(DataFile.CACHE.in(root));
        supplier.put(database());
        DurableFile.syncDirectory(databases());
        new StoppedMember(raft(), identity.self(), identity.initialMembers()).startLogAfter(appliedIndex, appliedTerm);
        DurableFile.syncDirectory(raft());
    }

    /** Stores the identity, after which a member can open the directory. */
    public void commit(MemberIdentity identity) throws IOException {
        DataDirectory.checkFormat(root);
        DurableFile.replace(DataFile.IDENTITY.in(root), identity.encode());
    }

    private Path raft() {
        return DataFile.RAFT.in(root);
    }

    private Path databases() {
        return DataFile.DATABASES.in(root);
    }

    private Path database() {
        return DataFile.keyValueDatabase(root);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
