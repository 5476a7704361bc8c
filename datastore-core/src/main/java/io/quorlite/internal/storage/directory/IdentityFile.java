package io.quorlite.internal.storage.directory;

import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The file {@code identity}, and its spare copy among the Raft files, which share its lifetime. Stateless. */
public final class IdentityFile {
    private static final Logger log = Loggers.getLogger(IdentityFile.class);
    private static final String FILE = "identity";
    private static final String SPARE = "raft/identity";

    private IdentityFile() {}

    /** Returns the identity in a data directory, from the spare copy if needed, or null if neither file is intact. */
    public static @Nullable MemberIdentity find(Path root) throws IOException {
        MemberIdentity own = readIfIntact(root.resolve(FILE));
        return own != null ? own : readIfIntact(root.resolve(SPARE));
    }

    /** Returns whether {@link #repair} would change anything. */
    public static boolean needsRepair(Path root) throws IOException {
        return readIfIntact(root.resolve(FILE)) == null && find(root) != null;
    }

    /** Replaces a corrupt or missing identity file with its spare copy. The caller holds the directory's lock. */
    public static void repair(Path root) throws IOException {
        if (needsRepair(root)) {
            Path file = root.resolve(FILE);
            if (Files.exists(file)) {
                DurableFile.replace(root.resolve("identity.damaged"), Files.readAllBytes(file));
            }
            DurableFile.replace(file, Files.readAllBytes(root.resolve(SPARE)));
            log.warn("{} was corrupt or missing, and was restored from its spare copy; check the disk", file);
        }
    }

    /** Stores a new identity. The spare copy is deleted first, so that it is never outdated. */
    static void write(Path root, MemberIdentity identity) throws IOException {
        DurableFile.delete(root.resolve(SPARE));
        DurableFile.replace(root.resolve(FILE), identity.encode());
    }

    /** Updates the spare copy. A failure, such as a full disk, is only logged. */
    static void keepSpare(Path root, MemberIdentity identity) {
        Path spare = root.resolve(SPARE);
        try {
            if (!identity.equals(readIfIntact(spare))) {
                DurableFile.replace(spare, identity.encode());
            }
        } catch (IOException e) {
            log.warn("cannot write {}; the next start retries: {}", spare, e.toString());
        }
    }

    private static @Nullable MemberIdentity readIfIntact(Path file) throws IOException {
        byte[] content = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        return MemberIdentity.isIntact(content) ? MemberIdentity.decode(content) : null;
    }
}
