package io.quorlite.internal.storage.directory;

import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A marker file for a database whose content has diverged from the majority of members although its checksums are
 * valid. It keeps the database from being used again, even if the member restarts before it has received a snapshot.
 * The marker is ignored after the member has formed a new cluster, in which no other member could supply a snapshot.
 */
public record DivergedMarker(Path file, String cluster) {
    public static DivergedMarker of(Path database, long clusterId) {
        return new DivergedMarker(DatabaseFiles.sibling(database, ".outvoted"), MemberIdentity.hex(clusterId));
    }

    /** Creates the exception that is thrown for a database that has diverged from the majority of members. */
    public static CorruptDatabaseException exception() {
        return new CorruptDatabaseException("the database has diverged from the majority of members");
    }

    public void set() throws IOException {
        DurableFile.replace(file, cluster);
    }

    public boolean isSet() throws IOException {
        return Files.exists(file)
                && Files.readString(file, StandardCharsets.ISO_8859_1).equals(cluster);
    }

    /** Deletes the marker after the database has been replaced. */
    public void clear() throws IOException {
        DurableFile.delete(file);
    }
}
