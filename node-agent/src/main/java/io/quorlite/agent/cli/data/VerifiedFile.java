package io.quorlite.agent.cli.data;

import io.quorlite.agent.error.AgentException;
import io.quorlite.backup.BackupFile;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.EtcdSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The description of a backup or etcd snapshot that has been read completely and verified.
 *
 * @param content a summary for display
 * @param databases the names of the SQL databases in the file
 * @param fields the summary for machine-readable output
 */
record VerifiedFile(
        long revision, String content, List<String> databases, long bytes, String sha256, Map<String, Object> fields) {

    /**
     * Reads and verifies a whole backup or etcd snapshot, and returns its description.
     *
     * @throws AgentException if the file is corrupt, or is neither a backup nor an etcd snapshot
     */
    static VerifiedFile of(Path file) throws IOException {
        return of(file, file.toString());
    }

    /**
     * Verifies a file that may be a temporary copy.
     *
     * @param source the backup as the user named it, for errors
     */
    static VerifiedFile of(Path file, String source) throws IOException {
        BackupCommand.requireFile(file);
        try {
            return EtcdSnapshot.isEtcdSnapshot(file)
                    ? of(file, EtcdSnapshot.verify(file))
                    : of(file, BackupFiles.verify(file));
        } catch (DamagedBackupException e) {
            throw KeySources.corrupt(source, e);
        }
    }

    private static VerifiedFile of(Path file, BackupFile.Verified verified) throws IOException {
        return new VerifiedFile(
                verified.backup().revision(),
                BackupCommand.describe(verified.backup()),
                verified.backup().databases(),
                verified.bytes(),
                verified.sha256(),
                BackupCommand.fields(file, verified.backup()));
    }

    private static VerifiedFile of(Path file, EtcdSnapshot.Verified verified) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("file", file.toString());
        fields.put("format", BackupFormat.ETCD.lowerCaseName());
        fields.put("revision", Long.toString(verified.revision()));
        fields.put("compactRevision", Long.toString(verified.compactRevision()));
        return new VerifiedFile(
                verified.revision(),
                BackupCommand.describeForEtcd(verified.revision()),
                List.of(),
                verified.bytes(),
                verified.sha256(),
                fields);
    }

    /**
     * Returns the backup's description as fields for JSON or YAML output.
     *
     * @param named the path to report as the backup's location; it may differ from the verified file if that is a
     *     temporary copy
     */
    Map<String, Object> fields(Path named) {
        Map<String, Object> all = new LinkedHashMap<>(fields);
        all.put("file", named.toString());
        all.put("bytes", Long.toString(bytes));
        all.put("sha256", sha256);
        return all;
    }
}
