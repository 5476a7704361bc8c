package io.quorlite.agent.cli.backup;

import io.quorlite.backup.Backup;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.data.backup.VerifiedFile;
import io.quorlite.node.internal.support.http.Inlined;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON that describes a backup in the results of {@code backup create}, {@code verify} and {@code list}. */
final class BackupJson {
    private BackupJson() {}

    /** The metadata of a file, which depends on its format. */
    sealed interface Contents extends Inlined {}

    /** @param databasesLeftOut null if the backup includes every SQL database */
    record Quorlite(
            String format,
            String clusterId,
            String clusterName,
            String member,
            long revision,
            long compactRevision,
            String hash,
            String version,
            String created,
            List<String> databases,
            @Nullable List<String> databasesLeftOut)
            implements Contents {
        static Quorlite of(Backup backup) {
            return new Quorlite(
                    BackupFormat.QUORLITE.lowerCaseName(),
                    LeafIdentity.hex(backup.clusterId()),
                    backup.clusterName(),
                    backup.member(),
                    backup.revision(),
                    backup.compactRevision(),
                    Integer.toUnsignedString(backup.hash()),
                    backup.version(),
                    backup.created().toString(),
                    backup.databases(),
                    backup.leftOut().isEmpty() ? null : backup.leftOut());
        }
    }

    record Etcd(String format, long revision, long compactRevision) implements Contents {}

    /** @param storedBytes the size after compression and encryption; null except for a new backup */
    record Verified(
            String file,
            Contents contents,
            long bytes,
            String sha256,
            @Nullable Long storedBytes,
            boolean includesCa) {
        static Verified of(String location, VerifiedFile file, @Nullable Long storedBytes, boolean includesCa) {
            Contents contents = file.backup() == null
                    ? new Etcd(BackupFormat.ETCD.lowerCaseName(), file.revision(), file.compactRevision())
                    : Quorlite.of(file.backup());
            return new Verified(location, contents, file.bytes(), file.sha256(), storedBytes, includesCa);
        }
    }

    /** A file in a list of backups. */
    sealed interface Listed {}

    /**
     * @param contents the backup's metadata; null for an uncompressed backup in S3, which would have to be downloaded
     *     to read the metadata
     */
    record Usable(String file, @Nullable Contents contents, boolean encrypted, long storedBytes, boolean includesCa)
            implements Listed {}

    record Unusable(String file, String problem) implements Listed {}
}
