package io.quorlite.agent.cli;

import io.quorlite.agent.refusal.Refusal;
import io.quorlite.backup.BackupFile;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.backup.EtcdSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a file with a cluster's data is, after all of it was read: a backup, or a snapshot of etcd.
 *
 * @param content for people
 * @param databases the names of the SQL databases in it
 *
 * @param fields the same for programs
 */
record VerifiedFile(
        long revision, String content, List<String> databases, long bytes, String sha256, Map<String, Object> fields) {

    /** @throws Refusal if it is damaged, or neither of them */
    static VerifiedFile of(Path file) throws IOException {
        BackupCommand.requireFile(file);
        try {
            return EtcdSnapshot.isOne(file) ? of(file, EtcdSnapshot.verify(file)) : of(file, BackupFile.verify(file));
        } catch (DamagedBackupException e) {
            throw BackupCommand.damaged(file, e);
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
        fields.put("format", BackupFormat.ETCD.word());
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

    /** @param named where the file is, or is about to be */
    Map<String, Object> fields(Path named) {
        Map<String, Object> all = new LinkedHashMap<>(fields);
        all.put("file", named.toString());
        all.put("bytes", Long.toString(bytes));
        all.put("sha256", sha256);
        return all;
    }
}
