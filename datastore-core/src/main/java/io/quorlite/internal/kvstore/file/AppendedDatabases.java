package io.quorlite.internal.kvstore.file;

import io.quorlite.internal.storage.bundle.Bundle;
import io.quorlite.internal.storage.bundle.CorruptBundleException;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.system.DatabaseBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads the SQL databases in a backup or snapshot file. Such a file holds the key-value store's SQLite database,
 * followed by a {@link Bundle} with one part per SQL database, named by the database id in hex. Stateless.
 */
public final class AppendedDatabases {
    private AppendedDatabases() {}

    /**
     * Locates the SQL databases that follow the key-value database in {@code file}. Checks that they are exactly the
     * SQL databases listed in the key-value database's system records.
     *
     * @param end the file offset at which the appended databases end
     * @throws CorruptBundleException if a database is missing or unexpected
     */
    public static Bundle in(Path file, long end) throws IOException {
        Bundle bundle = Bundle.read(file, DatabaseCopies.length(file), end);
        Set<String> named = new TreeSet<>();
        DatabaseBackup.names(StoreFile.records(file)).keySet().forEach(id -> named.add(Long.toHexString(id)));
        if (!named.equals(new TreeSet<>(bundle.names()))) {
            throw new CorruptBundleException(
                    "the file should contain the SQL databases " + named + ", but contains " + bundle.names());
        }
        return bundle;
    }

    /**
     * Durably extracts the SQL databases that follow the key-value database in {@code file} into separate files.
     * Afterwards {@code file} contains only the key-value database.
     *
     * @param directory the target directory, created if missing
     * @param shift an offset added to each database's id; the extracted file is named after the sum
     * @return false if there are no appended databases
     * @throws CorruptBundleException if the databases are incomplete or corrupt
     */
    static boolean extract(Path file, Path directory, long shift) throws IOException {
        Bundle bundle = in(file, Files.size(file));
        if (bundle.parts().isEmpty()) {
            return false;
        }
        DurableFile.createDirectories(directory);
        DatabaseFiles.syncDirectory(directory);
        Path any = DatabaseFiles.sqlFile(directory, 0);
        bundle.unpack(file, id -> DatabaseFiles.sqlFile(directory, Long.parseUnsignedLong(id, 16) + shift), () -> {});
        DatabaseFiles.syncDirectory(any);
        return true;
    }
}
