package io.quorlite.internal.storage.directory;

import io.quorlite.internal.storage.files.DataFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The presence of a store in a data directory: the one definition of "has data". */
public enum StorePresence {
    /** No store has run in the directory. */
    NONE,
    /** The directory has a member's store, which may be new or corrupt. */
    PRESENT,
    /** The directory has Raft files or databases, but neither copy of the identity. */
    UNIDENTIFIED,
    /** A store has run in the directory, but both its Raft files and its databases are gone. */
    LOST;

    /** Inspects a directory, which need not exist. Changes nothing and takes no lock. */
    public static StorePresence in(Path root) {
        // A starting member writes its traces last, so this order never reports that member as lost.
        boolean hasRun = Stream.of(DataFile.values())
                        .anyMatch(file -> file.scope() == DataFile.Scope.TRACE && file.existsIn(root))
                || DataDirectory.hasSecondFormat(root);
        if (hasFiles(DataFile.RAFT.in(root)) || hasFiles(DataFile.DATABASES.in(root))) {
            return IdentityFile.exists(root) ? PRESENT : UNIDENTIFIED;
        }
        return hasRun ? LOST : IdentityFile.exists(root) ? PRESENT : NONE;
    }

    public boolean hasData() {
        return this == PRESENT || this == UNIDENTIFIED;
    }

    /**
     * Returns whether a directory has entries besides a mount point's own. An unreadable directory is assumed to have
     * some.
     */
    static boolean hasFiles(Path directory) {
        String[] names = directory.toFile().list((parent, name) -> !name.equals("lost+found"));
        return names == null ? Files.isDirectory(directory) : names.length > 0;
    }
}
