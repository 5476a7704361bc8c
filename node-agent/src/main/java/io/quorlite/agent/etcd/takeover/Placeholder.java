package io.quorlite.agent.etcd.takeover;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.directory.PreparedDirectory;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The text file that stands in the place of etcd's database, {@code member/snap/db}. etcd cannot open it, and so
 * refuses to start in the directory. k0s takes the file to mean that the member has joined. Until it is closed, a
 * {@code Placeholder} recreates the file if the file is deleted.
 */
public final class Placeholder implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Placeholder.class);
    private static final String FILE = "member/snap/db";
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final String TEXT = """
            This is not etcd's database, and not a backup. Quorlite keeps the data in the directory above 'member'.
            This file keeps etcd from starting there with old data or none. To go back to etcd, stop Quorlite and
            run 'node-agent recover to-etcd'.
            """;

    private final Path root;
    private final Thread thread = DaemonThreads.create("placeholder", this::watch);
    private volatile boolean closed;

    private Placeholder(Path root) {
        this.root = root;
    }

    /** Creates the file unless it exists, and starts watching it. The caller holds the lock of {@code root}. */
    public static Placeholder keep(Path root) {
        Placeholder placeholder = new Placeholder(root);
        try {
            create(root);
        } catch (IOException e) {
            log.warn(
                    "cannot create {}, so etcd could start in {}; retrying: {}",
                    FILE,
                    root,
                    ErrorTranslator.describe(e));
        }
        placeholder.thread.start();
        return placeholder;
    }

    /** Returns whether there is neither a placeholder nor a database. */
    public static boolean isMissing(Path root) {
        return Files.notExists(root.resolve(FILE));
    }

    /**
     * Logs that the {@code member} directory was deleted or moved, but that Quorlite's data is stored elsewhere and is
     * kept. The operator may have meant to wipe that data.
     */
    public static void warnOfDeletion(Path root) {
        log.warn(
                "{} was deleted or moved, but Quorlite's data is not in there and is kept. To wipe this member, stop it"
                        + " and run: {}",
                DataFile.ETCD_MEMBER.in(root),
                Step.of("reset").in(root));
    }

    /** Atomically creates the file, unless a file exists there. */
    static void create(Path root) throws IOException {
        if (isMissing(root)) {
            place(prepare(root), root);
        }
    }

    /** Writes the text to a temporary file beside its final place, and returns that file. */
    static Path prepare(Path root) throws IOException {
        Path prepared = root.resolve(FILE + ".placeholder");
        DurableFile.makePrivateDirectory(prepared.resolveSibling(""));
        DurableFile.replace(prepared, TEXT);
        return prepared;
    }

    /**
     * Renames the temporary file from {@code prepare} to {@code member/snap/db}. Never replaces an existing database.
     */
    static void place(Path prepared, Path root) throws IOException {
        DurableFile.syncDirectoryOf(Files.move(prepared, root.resolve(FILE)));
    }

    private void watch() {
        for (boolean last = false; !last; ) {
            LockSupport.parkNanos(closed ? 0 : CHECK_NANOS);
            last = closed;
            try {
                // Recreate the placeholder only if the identity file exists. If it does not, the whole data directory
                // was moved or emptied, and a restore may be filling it.
                if (isMissing(root) && PreparedDirectory.isCommitted(root)) {
                    create(root);
                    warnOfDeletion(root);
                }
            } catch (IOException e) {
                log.debug("cannot create {} in {}", FILE, root, e);
            }
        }
    }

    /** Checks the file a last time, and stops watching it. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
        try {
            thread.join(TimeUnit.NANOSECONDS.toMillis(CHECK_NANOS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
