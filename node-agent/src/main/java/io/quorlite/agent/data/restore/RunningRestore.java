package io.quorlite.agent.data.restore;

import io.quorlite.agent.admin.client.AdminClient;
import io.quorlite.agent.admin.routes.RestoreRoute;
import io.quorlite.agent.host.config.Sizes;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ErrorTranslator;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.agent.support.http.AdminResponse;
import io.quorlite.agent.support.http.Json;
import io.quorlite.agent.support.progress.ProgressListener;
import io.quorlite.backup.RestoreOptions;
import io.quorlite.backup.RestorePlan;
import io.quorlite.backup.RestoreProgress;
import io.quorlite.backup.StoreContents;
import io.quorlite.internal.backup.BackupFiles;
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

/**
 * A restore that uploads a backup to a running cluster, whose members all load it without a restart.
 *
 * @param file a plain backup or an etcd snapshot
 */
public record RunningRestore(AdminClient node, Path file, RestoreOptions options, ProgressListener progress) {
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 500;
    private static final int BUFFER_BYTES = 1 << 16;

    /**
     * Asks the node what the restore would do. Changes nothing.
     *
     * @throws AgentException if the restore is impossible, or unsafe with these options
     */
    public RestorePlan plan(Duration timeout) throws IOException {
        String response =
                node.call("POST", RestoreRoute.PLAN + RestoreRoute.query(options), BackupFiles.facts(file), timeout);
        RestorePlan plan = Json.read(response, RestorePlan.class);
        require(plan);
        return plan;
    }

    /** Returns the sentences that describe the effects on authentication, users, roles and SQL databases. */
    public List<String> changes(RestorePlan plan) throws IOException {
        StoreContents current = plan.current();
        return current == null
                ? List.of("The node runs release 0.2 and cannot list the changes to users and SQL databases.")
                : RestoreChanges.ofRunning(current, StoreContents.of(file));
    }

    private void require(RestorePlan plan) {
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

    public static AgentException otherCluster() {
        return new AgentException(
                ExitCode.REFUSED_UNSAFE,
                "OTHER_CLUSTER",
                "Refused: the backup belongs to a different cluster, or to this cluster before it was recreated.",
                "To restore it anyway, add --other-cluster.");
    }

    /**
     * Uploads the backup and returns the cluster's new revision. The node responds only after the restore has finished,
     * so this method polls the admin API for progress meanwhile.
     */
    public long upload(Duration timeout) throws InterruptedException {
        AtomicLong sent = new AtomicLong();
        String path = RestoreRoute.PATH + RestoreRoute.query(options);
        CompletableFuture<String> response =
                CompletableFuture.supplyAsync(() -> node.upload("POST", path, new FileUpload(file, sent), timeout));
        while (true) {
            try {
                return Json.read(response.get(POLL_MILLIS, TimeUnit.MILLISECONDS), RestoreRoute.Restored.class)
                        .revision();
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
            RestoreProgress all = node.get(RestoreRoute.PATH, RestoreProgress.class, POLL_TIMEOUT);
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
