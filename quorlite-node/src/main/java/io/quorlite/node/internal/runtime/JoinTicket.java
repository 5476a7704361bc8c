package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.DatastoreConfig.Invitation;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.http.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The cluster ID and member ID that the cluster assigned to a joining node. They are stored in the file {@code joining}
 * from when the join request is accepted until the node is a member. Both are 16 hexadecimal digits.
 */
public record JoinTicket(String clusterId, String memberId) {
    private static final String FILE = DataFile.JOIN_TICKET.fileName();

    private static Path file(DataFolder folder) {
        return folder.root().resolve(FILE);
    }

    public static Optional<JoinTicket> read(DataFolder folder) throws IOException {
        Path file = file(folder);
        return Files.exists(file) ? Optional.of(Json.read(Files.readString(file), JoinTicket.class)) : Optional.empty();
    }

    public void write(DataFolder folder) throws IOException {
        // atomic: a partial file would block every later join attempt
        DurableFile.replace(file(folder), Json.write(this) + "\n");
    }

    /**
     * Deletes the file {@code joining}. Call this once the node is a member and no longer needs the stored IDs to
     * start.
     */
    public static void delete(DataFolder folder) throws IOException {
        Files.deleteIfExists(file(folder));
    }

    Invitation invitation() {
        return new Invitation(Long.parseUnsignedLong(clusterId, 16), Long.parseUnsignedLong(memberId, 16));
    }
}
