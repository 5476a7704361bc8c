package io.quorlite.agent.data.restore;

import io.quorlite.backup.RestoreOptions;
import io.quorlite.datastore.internal.RestorePlan;
import io.quorlite.datastore.internal.RestoreProgress;
import io.quorlite.datastore.internal.StoreContents;
import io.quorlite.internal.auth.AccessState;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.StoredAccess;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.RestoreRoute;
import io.quorlite.node.internal.admin.routes.RestoredPolicy;
import io.quorlite.node.internal.cluster.settings.Inventory;
import io.quorlite.node.internal.data.backup.continuous.ContinuousStatus;
import io.quorlite.node.internal.data.backup.continuous.Recovery;
import io.quorlite.node.internal.data.restore.BackupContinuation;
import io.quorlite.node.internal.data.restore.DecryptedFile;
import io.quorlite.node.internal.data.restore.LaterAccess;
import io.quorlite.node.internal.data.restore.RecoverySequence;
import io.quorlite.node.internal.data.restore.RestoreChanges;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.http.AdminResponse;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.node.internal.support.progress.ProgressListener;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A restore that uploads a backup to a running cluster, whose members all load it without a restart. The cluster keeps
 * its own policy and settings; with another cluster's data, it also gets those that it lacks. Not thread-safe.
 */
public final class RunningRestore implements RecoverySequence.Way {
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 500;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final Duration UPLOAD_TIMEOUT = Duration.ofHours(2);

    private final AdminClient node;
    private final DecryptedFile opened;
    private final Path file;
    private final BackupContinuation.@Nullable Source source;
    private final RestoreOptions options;
    private final UnaryOperator<Duration> timeouts;
    private final ProgressListener progress;
    private @Nullable RestorePlan plan;
    private @Nullable Inventory current; // null before the preview
    private List<Inventory.Item> added = List.of();
    private Recovery.@Nullable Replacement replacement; // null if the cluster stays in its timeline
    private final List<String> accessChanges = new ArrayList<>();
    private boolean keepsUsers;
    private boolean recreated;
    private long revision;
    private boolean salvageable;

    /** @param timeouts returns the timeout to use in place of a default */
    public RunningRestore(
            AdminClient node,
            DecryptedFile backup,
            RestoreOptions options,
            UnaryOperator<Duration> timeouts,
            ProgressListener progress) {
        this.node = node;
        this.opened = backup;
        this.file = backup.file();
        this.source = backup.source();
        this.options = options;
        this.timeouts = timeouts;
        this.progress = progress;
    }

    @Override
    public Inventory validate() throws IOException {
        Duration timeout = timeouts.apply(POLL_TIMEOUT);
        plan = Json.read(
                node.call("POST", RestoreRoute.PLAN + RestoreRoute.query(options), BackupFiles.facts(file), timeout),
                RestorePlan.class);
        require(plan);
        NodeStatus status = node.nodeStatus(timeout);
        salvageable = status.resources().corruption() != null
                && status.leads()
                && status.progress().stream().allMatch(member -> member.id().equals(status.id()));
        RestoredPolicy.Current policy = RestoredPolicy.request(node, timeout);
        Inventory inventory = policy.inventory();
        current = inventory;
        boolean knowsTokens = compareAccess(policy.access());
        Inventory backup = Inventory.ofBackup(file);
        ContinuousStatus own =
                source == null ? null : node.clusterStatus(timeout).continuousBackup();
        if (source != null && own != null && own.target().equals(source.target())) {
            // the etcd command gives a recreated cluster its former ID, but such a cluster has no timeline
            recreated = !node.nodeStatus(timeout)
                    .clusterId()
                    .equals(source.replacement().clusters().get(own.timeline()));
            boolean chosen = source.replacement().named() || source.result().timeline() > own.timeline();
            replacement = recreated || (own.fork() != null && chosen) ? source.replacement() : null;
        }
        added = !plan().sameCluster() || replacement != null
                ? backup.missingIn(inventory, replacement != null, !knowsTokens)
                : List.of();
        return backup;
    }

    /**
     * Determines the effects on users and tokens, which the node enforces. Returns whether the cluster knows of all
     * revocations since the backup. If it does not, the end of the continuous backup decides what is uploaded.
     *
     * @param own null if the node runs release 0.6 or older
     */
    private boolean compareAccess(@Nullable AccessState own) throws IOException {
        AccessState backup = StoredAccess.ofBackup(file);
        if (own == null) {
            requireAuthenticationStays();
            return false;
        }
        boolean knows = own.knows(backup);
        if (!knows) {
            LaterAccess later = new LaterAccess(backup);
            later.addSource(opened);
            accessChanges.addAll(later.problems());
            AccessState newest = later.newest();
            if (!newest.equals(backup)) {
                AccessState original = backup;
                accessChanges.addAll(RestoreChanges.ofAccess(newest, original, options.revertUsers()));
                // a file that was rebuilt from a continuous backup is temporary
                StoredAccess.change(file, records -> newest.carryInto(records, original, options.revertUsers()));
                backup = StoredAccess.ofBackup(file);
            }
        }
        keepsUsers = !options.revertUsers() && own.keepsUsers(backup);
        // a backup without users leaves the cluster's own, whichever options are given
        boolean hasUsers = StoreContents.of(backup.records()).authRecorded();
        accessChanges.addAll(RestoreChanges.ofAccess(own, backup, options.revertUsers() || !hasUsers));
        return knows;
    }

    private void requireAuthenticationStays() throws IOException {
        StoreContents own = plan().current();
        StoreContents backup = StoreContents.of(file);
        if (own.authEnabled() && backup.authRecorded() && !backup.authEnabled() && !options.revertUsers()) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "RESTORE_REFUSED",
                    "Refused: the backup would turn authentication off, and the node's release cannot keep it on.",
                    "Upgrade the node. To turn authentication off, add --revert-users.");
        }
    }

    /** Returns whether the restore replaces the users, after {@link #validate}. */
    public boolean replacesUsers() throws IOException {
        return !keepsUsers && StoreContents.of(file).authRecorded();
    }

    private boolean isOfOtherCluster() {
        return !plan().sameCluster() || recreated;
    }

    @Override
    public boolean keeps(Inventory.Item item) {
        boolean ofNodes = item instanceof Inventory.Kind
                || (item instanceof Inventory.Value value && !value.node().isEmpty());
        return (!isOfOtherCluster() && ofNodes)
                || added.contains(item)
                || (current != null
                        && !(item instanceof Inventory.Kind)
                        && current.items().contains(item));
    }

    @Override
    public void apply() throws InterruptedException {
        revision = upload(timeouts.apply(UPLOAD_TIMEOUT));
    }

    /** Returns the node's preview, after {@link #validate}. */
    public RestorePlan plan() {
        return Objects.requireNonNull(plan);
    }

    /** Returns the cluster's new revision, after {@link #apply}. */
    public long revision() {
        return revision;
    }

    /** Returns the sentences that describe the effects on authentication, users, SQL databases, policy and settings. */
    public List<String> changes() throws IOException {
        StoreContents contents = plan().current();
        StoreContents backup = StoreContents.of(file);
        List<String> changes = new ArrayList<>(
                keepsUsers && backup.authRecorded()
                        ? RestoreChanges.ofRunning(
                                RestoreChanges.databasesOf(contents), RestoreChanges.databasesOf(backup))
                        : RestoreChanges.ofRunning(contents, backup));
        changes.addAll(accessChanges);
        if (salvageable) {
            changes.add(
                    "This node has corrupt data. Unlike this restore, a salvage keeps the newest writes; the status command shows the steps.");
        }
        RecoverySequence.describe(added).forEach(line -> changes.add("Added from the backup: " + line));
        if (replacement != null) {
            changes.addAll(replacement.losses());
            changes.add(
                    "The continuous backup will continue in the same target, with the restored data as its latest state.");
        }
        return changes;
    }

    private void require(RestorePlan plan) {
        if (!plan.obstacles().isEmpty()) {
            throw new AgentException(
                    ErrorKind.NO_SPACE, "NO_SPACE", "Refused: " + String.join("; ", plan.obstacles()) + ".", "");
        }
        if (!plan.sameCluster() && !options.otherCluster()) {
            throw otherCluster();
        }
        if (!plan.silent().isEmpty() && !options.unreachableMembers()) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "NODE_SILENT",
                    "Refused: no response from " + String.join(", ", plan.silent())
                            + ". The node is down, or its version does not support restoring a running cluster.",
                    "Start or upgrade the node. If it is only stopped, add --without-unreachable: it then"
                            + " loads the restored data when it starts.");
        }
    }

    public static AgentException otherCluster() {
        return new AgentException(
                ErrorKind.REFUSED_UNSAFE,
                "OTHER_CLUSTER",
                "Refused: the backup belongs to a different cluster, or to this cluster before it was recreated.",
                "To restore it anyway, add --other-cluster.");
    }

    /**
     * Uploads the backup and returns the cluster's new revision. The node responds only after the restore has finished,
     * so this method polls the admin API for progress meanwhile.
     */
    private long upload(Duration timeout) throws InterruptedException {
        AtomicLong sent = new AtomicLong();
        String path = RestoreRoute.PATH
                + RestoreRoute.query(options)
                + (replacement == null
                        ? ""
                        : "&continues="
                                + URLEncoder.encode(replacement.continues().history(), StandardCharsets.UTF_8)
                                + "&covers=" + replacement.continues().suffix());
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
