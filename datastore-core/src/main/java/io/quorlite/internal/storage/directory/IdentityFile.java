package io.quorlite.internal.storage.directory;

import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The file {@code identity}, and its spare copy among the Raft files, which share its lifetime. Stateless. */
public final class IdentityFile {
    private static final Logger log = Loggers.getLogger(IdentityFile.class);

    private IdentityFile() {}

    /** Returns the identity in a data directory, from the spare copy if needed, or null if neither file is intact. */
    public static @Nullable MemberIdentity find(Path root) throws IOException {
        MemberIdentity own = readIfIntact(DataFile.IDENTITY.in(root));
        return own != null ? own : readIfIntact(spare(root));
    }

    /** Returns whether either copy exists, intact or not. */
    static boolean exists(Path root) {
        return DataFile.IDENTITY.existsIn(root) || hasSpare(root);
    }

    /** Returns the cluster ID in hexadecimal. If neither copy is intact, the value is unverified. */
    public static Optional<String> clusterId(Path root) throws IOException {
        return field(root, "cluster-id ");
    }

    /** Returns the member's name. If neither copy is intact, the value is unverified. */
    public static Optional<String> memberName(Path root) throws IOException {
        return field(root, "name ");
    }

    private static Optional<String> field(Path root, String label) throws IOException {
        MemberIdentity intact = find(root);
        return new String(intact != null ? intact.encode() : read(DataFile.IDENTITY.in(root)), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith(label))
                .map(line -> line.substring(label.length()))
                .findFirst();
    }

    /** Returns whether the spare copy exists, which proves that a member has run with these Raft files. */
    public static boolean hasSpare(Path root) {
        return Files.exists(spare(root));
    }

    private static Path spare(Path root) {
        return DataFile.IDENTITY.in(DataFile.RAFT.in(root));
    }

    /** Replaces a corrupt or missing identity file with its spare copy. The caller holds the directory's lock. */
    static void repair(Path root) throws IOException {
        if (readIfIntact(DataFile.IDENTITY.in(root)) == null && find(root) != null) {
            Path file = DataFile.IDENTITY.in(root);
            if (Files.exists(file)) {
                DurableFile.replace(DataFile.CORRUPT_IDENTITY.in(root), Files.readAllBytes(file));
            }
            DurableFile.replace(file, Files.readAllBytes(spare(root)));
            log.warn("{} was corrupt or missing, and was restored from its spare copy; check the disk", file);
        }
    }

    /** Stores a new identity. The spare copy is deleted first, so that it is never outdated. */
    static void write(Path root, MemberIdentity identity) throws IOException {
        DurableFile.delete(spare(root));
        DurableFile.replace(DataFile.IDENTITY.in(root), identity.encode());
    }

    /** Updates the spare copy. A failure, such as a full disk, is only logged. */
    static void keepSpare(Path root, MemberIdentity identity) {
        Path spare = spare(root);
        try {
            if (!identity.equals(readIfIntact(spare))) {
                DurableFile.replace(spare, identity.encode());
            }
        } catch (IOException e) {
            log.warn("cannot write {}; the next start retries: {}", spare, e.toString());
        }
    }

    private static @Nullable MemberIdentity readIfIntact(Path file) throws IOException {
        byte[] content = read(file);
        return MemberIdentity.isIntact(content) ? MemberIdentity.decode(content) : null;
    }

    private static byte[] read(Path file) throws IOException {
        return Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    }
}
