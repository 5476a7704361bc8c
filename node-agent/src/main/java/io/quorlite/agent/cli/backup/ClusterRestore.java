package io.quorlite.agent.cli.backup;

import io.quorlite.agent.admin.client.AdminClient;
import io.quorlite.agent.admin.routes.RestoreRoute;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.data.backup.VerifiedFile;
import io.quorlite.agent.data.restore.RestoreChanges;
import io.quorlite.agent.host.config.Sizes;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ErrorTranslator;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.agent.support.http.AdminResponse;
import io.quorlite.agent.support.http.Inlined;
import io.quorlite.agent.support.http.Json;
import io.quorlite.backup.RestoreOptions;
import io.quorlite.backup.RestorePlan;
import io.quorlite.backup.RestoreProgress;
import io.quorlite.backup.StoreContents;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.EtcdSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The {@code restore} command's online mode: uploads a backup to a running cluster, whose members all load it without a
 * restart.
 */
final class ClusterRestore {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofHours(2);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 500;
    private static final int BUFFER_BYTES = 1 << 16;

    private final AgentCommand command;
    private final AdminClient node;
    private final String source;
    private final Path file;
    private final ProgressLines progress;

    record Restored(
            boolean dryRun,
            long revision,
            long backupRevision,
            long replacedRevision,
            long replacedKeys,
            List<String> changes)
            implements Inlined {}

    /** @param keys the number of keys in the backup; null for an etcd snapshot */
    record Planned(Restored restored, @Nullable Long keys, long bytes, KeyPreview preview) {}

    /**
     * Prepares an online restore of one backup file.
     *
     * @param source the backup as the user gave it, for messages
     * @param file the file to upload: the backup itself or its decrypted copy
     */
    ClusterRestore(AgentCommand command, String source, Path file) {
        this.command = command;
        this.node = AdminClients.open(command);
        this.source = source;
        this.file = file;
        this.progress = new ProgressLines(command);
    }

    ExitCode run(boolean dryRun, RestoreOptions options) throws IOException, InterruptedException {
        VerifiedFile backup = VerifiedFile.of(file, source);
        String response = node.call(
                "POST",
                RestoreRoute.PLAN + RestoreRoute.query(options),
                BackupFiles.facts(file),
                command.timeout(CALL_TIMEOUT));
        RestorePlan plan = Json.read(response, RestorePlan.class);
        require(plan, options);
        StoreContents current = plan.current();
        List<String> changes = current == null
                ? List.of("The node runs release 0.2 and cannot list the changes to users and SQL databases.")
                : RestoreChanges.ofRunning(current, StoreContents.of(file));
        if (dryRun) {
            progress.done("backup is whole", "backup verified", BackupCommand.describe(backup));
            printDryRun(plan, backup, changes, KeyPreview.ofRunning(command, node, file, true));
            return ExitCode.OK;
        }
        KeyPreview.ofRunning(command, node, file, false).print(progress);
        changes.forEach(progress::say);
        Confirmation.ask(
                command,
                "Replace the " + KeyPreview.keys(plan.currentKeys()) + " of the running cluster with the data in "
                        + source + "?");
        long revision = Json.read(send(options), RestoreRoute.Restored.class).revision();
        progress.done("backup restored", BackupCommand.describe(backup));
        report(revision, plan, backup, changes);
        return ExitCode.OK;
    }

    private static void require(RestorePlan plan, RestoreOptions options) {
        if (plan.current() == null && options.bumpRevision() > 0) {
            throw new AgentException(
                    ExitCode.USAGE,
                    "--bump-revision: the node runs release 0.2, which would ignore it; upgrade the node first");
        }
        if (!plan.obstacles().isEmpty()) {
            throw new AgentException(
                    ExitCode.NO_SPACE, "NO_SPACE", "Refused: " + String.join("; ", plan.obstacles()) + ".", "");
        }
        if (!plan.sameCluster() && !options.otherCluster()) {
            throw otherCluster();
        }
        if (!plan.silent().isEmpty() && !options.unreachableMembers()) {
            throw new AgentException(
                    ExitCode.REFUSED_UNSAFE,
                    "NODE_SILENT",
                    "Refused: no response from " + String.join(", ", plan.silent())
                            + ". The node is down, or its version does not support restoring a running cluster.",
                    "Start or upgrade the node. If it is only stopped, add --without-unreachable: it then"
                            + " loads the restored data when it starts.");
        }
    }

    static AgentException otherCluster() {
        return new AgentException(
                ExitCode.REFUSED_UNSAFE,
                "OTHER_CLUSTER",
                "Refused: the backup belongs to a different cluster, or to this cluster before it was recreated.",
                "To restore it anyway, add --other-cluster.");
    }

    private void printDryRun(RestorePlan plan, VerifiedFile backup, List<String> changes, KeyPreview preview)
            throws IOException {
        boolean countable = !EtcdSnapshot.isEtcdSnapshot(file);
        long keys = countable ? BackupFiles.keys(file) : 0;
        progress.say("Would replace the " + KeyPreview.keys(plan.currentKeys())
                + " of the running cluster, at revision "
                + plan.currentRevision() + ", with " + (countable ? "the " + keys : "those") + " in the backup ("
                + Sizes.format(backup.bytes()) + "), on all nodes. Writes after revision " + backup.revision()
                + " would be lost. Revisions would continue at about " + plan.revision()
                + ", and older revisions would count as compacted.");
        preview.print(progress);
        changes.forEach(progress::say);
        progress.say("Nothing was changed.");
        Restored restored = new Restored(
                true, plan.revision(), backup.revision(), plan.currentRevision(), plan.currentKeys(), changes);
        progress.lastStep(
                "Restoration", new Planned(restored, countable ? (Long) keys : null, backup.bytes(), preview));
    }

    private void report(long revision, RestorePlan plan, VerifiedFile backup, List<String> changes) {
        progress.say("The cluster continues at revision " + revision + ".");
        progress.say("Each node saved the previous data as a backup in its data directory: db/before-" + revision
                + ".db. To undo this restore, restore that file. The last three such backups are kept.");
        progress.lastStep(
                "Restoration",
                new Restored(false, revision, backup.revision(), plan.currentRevision(), plan.currentKeys(), changes));
        if (command.global.output == OutputForm.QUIET) {
            command.out().println(revision);
        }
    }

    /**
     * Uploads the backup and returns the node's JSON response. The node responds only after the restore has finished,
     * so this method polls the admin API for progress meanwhile.
     */
    private String send(RestoreOptions options) throws InterruptedException {
        AtomicLong sent = new AtomicLong();
        String path = RestoreRoute.PATH + RestoreRoute.query(options);
        CompletableFuture<String> response = CompletableFuture.supplyAsync(
                () -> node.upload("POST", path, new FileUpload(file, sent), command.timeout(DEFAULT_TIMEOUT)));
        while (true) {
            try {
                return response.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                show(sent.get());
            } catch (ExecutionException e) {
                throw ErrorTranslator.toAgentException(e);
            }
        }
    }

    private void show(long sentBytes) {
        long bytes = file.toFile().length();
        if (sentBytes < bytes) {
            showProgress("send", "sending", sentBytes, bytes);
            return;
        }
        try {
            RestoreProgress all = node.get(RestoreRoute.PATH, RestoreProgress.class, CALL_TIMEOUT);
            if (all.bytes() == 0 || all.sentBytes() == all.bytes()) {
                progress.inProgress("load", "the nodes are verifying or loading the backup", 0, 0);
            } else {
                showProgress("distribute", "distributing the backup to the nodes", all.sentBytes(), all.bytes());
            }
        } catch (AgentException e) {
            progress.inProgress(
                    // the progress request may fail while the node loads the backup
                    "load", "the nodes are loading the backup", 0, 0);
        }
    }

    private void showProgress(String phase, String label, long done, long total) {
        progress.inProgress(phase, label + " " + Sizes.format(done) + " / " + Sizes.format(total), done, total);
    }

    private record FileUpload(Path file, AtomicLong sent) implements AdminResponse.Sender {
        @Override
        public long length() {
            return file.toFile().length();
        }

        @Override
        public void send(OutputStream out) throws IOException {
            byte[] buffer = new byte[BUFFER_BYTES];
            try (InputStream in = Files.newInputStream(file)) {
                for (int read = read(in, buffer); read >= 0; read = read(in, buffer)) {
                    out.write(buffer, 0, read);
                    sent.addAndGet(read);
                }
            }
        }

        private static int read(InputStream in, byte[] buffer) {
            try {
                return in.read(buffer);
            } catch (IOException e) {
                // unchecked, so that AdminClient does not report a local read error as a failure of the node
                throw new UncheckedIOException(e);
            }
        }
    }
}
