package io.quorlite.agent.data.keys;

import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.TemporaryDirectory;
import io.quorlite.node.internal.support.http.KeyText;
import java.io.IOException;
import java.nio.file.Path;

/** Opens the keys in files. A temporary copy is deleted as soon as it is open, so it never outlives the process. */
public final class KeyFiles {
    private KeyFiles() {}

    /** Opens the keys of a plain backup or an etcd snapshot. */
    public static FileKeys ofFile(Path file, String prefix) throws IOException {
        if (EtcdSnapshot.isEtcdSnapshot(file)) {
            return throughCopy(
                    copyDirectory -> {
                        Path backup = copyDirectory.resolve("snapshot.db");
                        var unused = EtcdSnapshot.toBackup(file, backup);
                        return backup;
                    },
                    prefix);
        }
        var unused = BackupFiles.read(file); // rejects a file that is not a backup or is truncated
        return FileKeys.open(file, KeyText.parse(prefix));
    }

    /** Copies a stopped node's key-value database and opens the copy, without printing anything. */
    public static FileKeys ofStopped(DataFolder folder) throws IOException {
        return throughCopy(
                copyDirectory -> {
                    try (StoppedDirectory stopped = StoppedDirectory.open(folder.root())) {
                        stopped.saveRollbackCopy(copyDirectory);
                    }
                    return copyDirectory.resolve("quorlite.db");
                },
                "");
    }

    /** The source of a temporary copy. */
    public interface Copy {
        /**
         * Copies or converts a key-value database into {@code directory}, and returns the path of the new file.
         *
         * @param directory an empty, private temporary directory
         */
        Path into(Path directory) throws IOException;
    }

    /** Opens the keys with a prefix in a temporary copy. */
    public static FileKeys throughCopy(Copy copy, String prefix) throws IOException {
        ScratchSpace scratchSpace = ScratchSpace.ofSqlite(System.getenv());
        scratchSpace.require();
        try (TemporaryDirectory directory = TemporaryDirectory.in(scratchSpace.directory())) {
            return FileKeys.open(copy.into(directory.path()), KeyText.parse(prefix));
        }
    }
}
