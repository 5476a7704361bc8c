package io.quorlite.agent.admin.operations;

import io.quorlite.agent.support.progress.InterruptOnExit;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.BackupRoute;
import io.quorlite.node.internal.data.backup.BackupCatalog;
import io.quorlite.node.internal.data.backup.BackupWriter;
import io.quorlite.node.internal.data.backup.VerifiedFile;
import io.quorlite.node.internal.data.backup.format.Packing;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.host.config.TemporaryDirectory;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.progress.ProgressListener;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.LongConsumer;

/**
 * Fetches a backup from a running node, verifies and packs it, and stores it.
 *
 * @param route the admin API path that creates the backup
 * @param noEncrypt whether the operator wants a plain backup even from a node that has a passphrase
 * @param stale whether the operator accepts the local data of a node without a quorum
 * @param scratch the local directory that holds the plaintext until it is encrypted
 */
public record ManualBackup(
        AdminClient node,
        String route,
        Packing packing,
        boolean noEncrypt,
        boolean stale,
        Path scratch,
        Duration timeout,
        ProgressListener progress) {
    private static final String STORED = "backup";

    /** @param bytes the size after packing */
    public record Stored(VerifiedFile verified, String location, long bytes) {}

    /** Stores the backup in a new file, which gets its name only after it is complete. */
    public Stored toFile(Path target) throws IOException, InterruptedException {
        try (TemporaryDirectory temporary = TemporaryDirectory.in(Objects.requireNonNull(target.getParent()))) {
            VerifiedFile verified = create(temporary);
            BackupFiles.requireNew(target);
            DurableFile.rename(temporary.path().resolve(STORED), target);
            return new Stored(verified, target.toString(), Files.size(target));
        }
    }

    /** Uploads the backup as a new object. */
    public Stored upload(BackupCatalog catalog, String name) throws IOException, InterruptedException {
        String url = catalog.target().location(name);
        // this also detects invalid credentials before the node does any work
        if (catalog.target().find(name).isPresent()) {
            throw new AgentException(
                    ErrorKind.CONFLICT, "FILE_EXISTS", url + " already exists and was not overwritten.", "");
        }
        try (TemporaryDirectory temporary = TemporaryDirectory.in(TemporaryDirectory.defaultParent())) {
            VerifiedFile verified = create(temporary);
            Path stored = temporary.path().resolve(STORED);
            upload(catalog, name, stored);
            return new Stored(verified, url, Files.size(stored));
        }
    }

    private void upload(BackupCatalog catalog, String name, Path stored) throws IOException {
        long bytes = Files.size(stored);
        LongConsumer shown = sent -> progress.inProgress(
                "upload", "uploading " + Sizes.format(sent) + " / " + Sizes.format(bytes), sent, bytes);
        shown.accept(0);
        InterruptOnExit abortsTheUpload = new InterruptOnExit();
        try (abortsTheUpload) {
            if (route.equals(BackupRoute.ETCD_PATH)) {
                catalog.target().put(name, stored, shown);
            } else {
                catalog.upload(name, stored, shown);
            }
        }
    }

    /** Writes the backup to a stream, and returns its size in bytes. A plain backup is not verified. */
    public long toStream(OutputStream out) throws IOException, InterruptedException {
        if (packing.isPlain()) {
            return download(out);
        }
        try (TemporaryDirectory temporary = TemporaryDirectory.in(TemporaryDirectory.defaultParent())) {
            var unused = create(temporary);
            return Files.copy(temporary.path().resolve(STORED), out);
        }
    }

    /** Writes the node's backup, verified and packed, to the file {@link #STORED} in {@code temporary}. */
    private VerifiedFile create(TemporaryDirectory temporary) throws IOException, InterruptedException {
        BackupWriter.Source source = plain -> {
            BackupFiles.createPrivate(plain);
            try (FileOutputStream out = new FileOutputStream(plain.toFile())) {
                download(out);
                out.getFD().sync();
            }
        };
        BackupWriter writer = new BackupWriter(source, packing, Throttle::none, progress::inProgress);
        Path stored = temporary.path().resolve(STORED);
        if (packing.passphrase() == null) {
            return writer.write(temporary.path(), stored);
        }
        // the destination may be a share that must never hold plaintext
        try (TemporaryDirectory local = TemporaryDirectory.in(scratch)) {
            return writer.write(local.path(), stored);
        }
    }

    private long download(OutputStream out) throws IOException {
        progress.inProgress("copy", "the node is creating the backup");
        // without the flag, a node that has a passphrase refuses the request
        boolean plaintext = noEncrypt || packing.passphrase() != null;
        String path = route + (route.contains("?") ? "&" : "?") + BackupRoute.PLAINTEXT + "=" + plaintext
                + (stale ? "&" + BackupRoute.STALE + "=true" : "");
        return Downloads.receive(node, path, out, timeout, progress);
    }
}
